// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Collections.nCopies;

import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;

class BatchingDelayTest {
    private static final long TURN_NANOS = 300_000;
    private static final long REST_NANOS = 1_000_000;
    private static final int MAX_TIMES = 4;
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final FakeClock clock = new FakeClock();
    private final BatchingDelay rest = new BatchingDelay(clock, REST_NANOS, MAX_TIMES);

    /** What there is for a turn that begins so long after the one before. */
    @FunctionalInterface
    private interface Senders {
        int send(long nanos);
    }

    /** The part of a minute that passes in turns which a rest follows. */
    private double rests(Senders senders) {
        long resting = 0;
        long nanos = TURN_NANOS;
        for (long end = clock.nanoTime() + MINUTE_NANOS; clock.nanoTime() < end; ) {
            boolean rested = rest.shouldPause(senders.send(nanos));
            nanos = TURN_NANOS + (rested ? rest.nanos() : 0);
            clock.advanceNanos(nanos);
            resting += rested ? nanos : 0;
        }
        return (double) resting / MINUTE_NANOS;
    }

    @Test
    void thereAreRestsWhereMessagesStreamIn() {
        assertThat(rests(nanos -> (int) (nanos / 20_000))).isGreaterThan(0.85);
    }

    @Test
    void aStreamOfOneMessagePerTurnDoesNotPause() {
        assertThat(rests(_ -> 1)).isZero();
    }

    @Test
    void thereAreHardlyAnyWhereSendersWaitForAnswers() {
        assertThat(rests(nanos -> 64)).isBetween(0.001, 0.02);
        assertThat(rests(nanos -> nanos > TURN_NANOS ? 64 : 30))
                .as("half of them come too late for the next turn")
                .isBetween(0.001, 0.02);
    }

    /** As when transactions commit: the broker writes more for each message a little later. */
    @ParameterizedTest
    @ValueSource(longs = {5, 10, 15})
    void thereAreHardlyAnyWhereWaitingSendersCauseLaterWork(long laterMillis) {
        var due = new ArrayDeque<Long>();
        Senders senders =
                nanos -> {
                    int count = nanos > TURN_NANOS ? 16 : 8;
                    due.addAll(nCopies(2 * count, clock.nanoTime() + laterMillis * 1_000_000));
                    while (due.element() <= clock.nanoTime()) {
                        due.remove();
                        count++;
                    }
                    return count;
                };
        assertThat(rests(senders)).isBetween(0.001, 0.02);
    }

    @Test
    void aSlightlyLowerRateNeitherBeginsNorEndsThem() {
        Senders slowed = nanos -> (int) (nanos / (nanos > TURN_NANOS ? 23_500 : 20_000));
        assertThat(rests(slowed)).isBetween(0.001, 0.02);
        rests(nanos -> (int) (nanos / 20_000));
        assertThat(rests(slowed)).isGreaterThan(0.85);
    }

    @Test
    void thereAreNoneForSingleMessagesNorForFullTurns() {
        assertThat(rests(nanos -> 1)).isZero();
        assertThat(rests(nanos -> MAX_TIMES * 256)).isZero();
    }

    @Test
    void thereAreNoneForSomeThousandMessagesASecond() {
        for (int turn = 0; turn < 30_000; turn++) { // 2 000 a second beside a disk that takes 2 ms
            clock.advanceNanos(2_000_000);
            assertThat(rest.shouldPause(4)).isFalse();
        }
    }

    @Test
    void theyAreLongerWhereMoreComes() {
        rests(nanos -> (int) (nanos / 100_000));
        assertThat(rest.nanos()).isEqualTo(REST_NANOS);
        rests(nanos -> (int) (nanos / 10_000));
        assertThat(rest.nanos()).isEqualTo(MAX_TIMES * REST_NANOS);
    }

    @Test
    void theyBeginSoonAfterSendersStopWaiting() {
        rests(nanos -> 64);
        assertThat(rests(nanos -> (int) (nanos / 20_000))).isGreaterThan(0.5);
    }
}
