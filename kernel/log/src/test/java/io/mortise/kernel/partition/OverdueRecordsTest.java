// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

/** Tests time-based retention with invalid timestamps and with slowly arriving records. */
final class OverdueRecordsTest {
    private static final long DAY = TimeUnit.DAYS.toMillis(1);

    /** Whoever counts in microseconds. */
    private static final long FUTURE = 1_700_000_000_000_000L;

    private final HandDriven world = new HandDriven().withEngine();
    private final PartitionLog log;

    OverdueRecordsTest() {
        world.topic.with("retention.ms", Long.toString(7 * DAY));
        world.topic.with("segment.ms", Long.toString(DAY));
        log = world.open(0);
    }

    @AfterEach
    void giveMemoryBack() {
        world.close();
    }

    private void append(long timestamp) {
        world.append(log, Batches.at(timestamp, "v"));
        world.settle();
    }

    private void days(int count) {
        for (int i = 0; i < count; i++) {
            world.scheduler.advanceNanos(TimeUnit.DAYS.toNanos(1));
            world.settle();
        }
    }

    private long now() {
        return world.clock.wallMillis();
    }

    @Test
    void aTrickleKeepsNothingForEver() {
        for (int i = 0; i < 20; i++) {
            append(now());
            days(1);
        }
        assertThat(log.logStartOffset()).isBetween(20L - 9, 20L - 7);
    }

    @Test
    void oneRecordOfTheFutureDoesNotKeepTheOthers() {
        append(now());
        append(FUTURE);
        append(now());
        days(9);
        assertThat(log.logStartOffset()).isEqualTo(3);
    }

    @Test
    void recordsOfTheFutureGoOnceTheyHaveBeenThereForLongEnough() {
        append(FUTURE);
        append(FUTURE);
        days(6);
        assertThat(log.logStartOffset()).isZero();
        days(4);
        assertThat(log.logStartOffset()).isEqualTo(2);
    }

    @Test
    void youngRecordsBehindThemStay() {
        append(FUTURE);
        days(6);
        append(now());
        days(6);
        assertThat(log.logStartOffset()).isLessThan(2);
        assertThat(log.logEndOffset()).isEqualTo(2);
        days(3);
        assertThat(log.logStartOffset()).isEqualTo(2);
    }

    @Test
    void aFutureThatTheTopicAllowsIsBelieved() {
        world.topic.with("message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));
        PartitionLog believing = world.open(1);
        world.append(believing, Batches.at(FUTURE, "v"));
        days(20);
        assertThat(believing.logStartOffset()).isZero();
    }
}
