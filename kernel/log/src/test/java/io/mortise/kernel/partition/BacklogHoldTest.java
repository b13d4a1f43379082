// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.partition.core.BacklogReaders;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tests how far the default retention spares a backlog, in a log of 30 expired records. */
final class BacklogHoldTest implements BacklogReaders {
    private final HandDriven world = new HandDriven().withEngine();
    private final List<String> overtaken = new ArrayList<>();
    private final PartitionLog log;
    private long firstPending = 5;
    private long limitBytes = 1 << 30;
    private boolean fails;
    private boolean nearLimit;

    BacklogHoldTest() {
        world.topic.with("retention.ms", "1000").defaulted.add("retention.ms");
        world.host.spareBacklogsOf(this);
        log = world.open(0);
        for (int i = 0; i < 30; i++) {
            world.append(log, CompactionTest.keyed(world.clock.wallMillis(), "k=v"));
        }
        world.settle();
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Override
    public long limitBytes(Topic topic) {
        return limitBytes;
    }

    @Override
    public List<Need> survey(List<Request> requests) {
        if (fails) {
            throw new IllegalStateException("no answer");
        }
        return requests.stream()
                .map(
                        it ->
                                new Need(
                                        Math.clamp(firstPending, it.from(), it.end()),
                                        firstPending < it.end()))
                .toList();
    }

    @Override
    public void overtaken(Partition partition, long from, long end) {
        overtaken.add(from + "-" + end);
    }

    @Override
    public void nearLimit(Partition partition) {
        nearLimit = true;
    }

    private long startAfterACheck() {
        world.scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(31));
        world.settle();
        return log.logStartOffset();
    }

    @Test
    void retentionFollowsTheFirstPendingRecord() {
        assertThat(startAfterACheck()).isEqualTo(5);
        firstPending = Long.MAX_VALUE;
        assertThat(startAfterACheck()).isEqualTo(30);
        assertThat(overtaken).isEmpty();
    }

    @Test
    void aBacklogAboveHalfOfTheLimitIsReportedBeforeAnyLoss() {
        assertThat(startAfterACheck()).isEqualTo(5);
        assertThat(nearLimit).isFalse();

        limitBytes = log.sizeInBytes() * world.topic.partitionCount();

        assertThat(startAfterACheck()).isEqualTo(5);
        assertThat(nearLimit).isTrue();
        assertThat(overtaken).isEmpty();
    }

    @Test
    void theOldestRecordsBeyondTheLimitAreGivenUp() {
        limitBytes = log.sizeInBytes() / 3 * world.topic.partitionCount();
        assertThat(startAfterACheck()).isEqualTo(20);
        assertThat(startAfterACheck()).isEqualTo(20);
        assertThat(overtaken).containsExactly("5-20");
    }

    @Test
    void theHoldEndsBeforeTheDiskRefusesWrites() {
        assertThat(startAfterACheck()).isEqualTo(5);
        world.engine.freeBytes = 32 << 20;
        world.host.checkDiskSpace();
        assertThat(log.fullDisk()).isNull();
        assertThat(startAfterACheck()).isEqualTo(30);
        assertThat(overtaken).containsExactly("5-30");
    }

    @Test
    void aFailedSurveyDeletesNothing() {
        fails = true;
        assertThat(startAfterACheck()).isZero();
    }

    @Test
    void aChosenLimitSparesNothing() {
        world.topic.with("retention.records", "12");
        world.settle(world.host.reconfigure(world.id(0)));
        assertThat(startAfterACheck()).isEqualTo(18);
        world.topic.defaulted.clear();
        world.settle(world.host.reconfigure(world.id(0)));
        assertThat(startAfterACheck()).isEqualTo(30);
        assertThat(overtaken).isEmpty();
    }
}
