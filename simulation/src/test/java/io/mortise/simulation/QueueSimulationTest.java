// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.stream.LongStream;

/**
 * Simulates a queue with the seeds 0, 1, 2, ...: 100 runs, or 20 000 with {@code
 * -Dmortise.deep=true}. {@code -Dqueue.seed=N} runs only that seed and prints its full trace.
 */
@Tag("no-rerun")
final class QueueSimulationTest {
    /** Each broke a promise once. */
    private static final long[] FOUND = {5389};

    @Test
    void missesNothingAndRepeatsNothingThatIsDone() {
        Long only = Long.getLong("queue.seed");
        LongStream seeds =
                only != null
                        ? LongStream.of(only)
                        : LongStream.concat(
                                LongStream.of(FOUND),
                                LongStream.range(
                                        0, Boolean.getBoolean("mortise.deep") ? 20_000 : 100));
        LogWatch.over(
                watch ->
                        assertThat(seeds.mapToInt(seed -> live(seed, only != null)).sum())
                                .isPositive());
    }

    private static int live(long seed, boolean shown) {
        var history = new QueueHistory(seed, shown);
        try {
            history.run();
            if (shown) {
                System.out.println(history.trace().text());
            }
            return history.published();
        } catch (RuntimeException | Error e) {
            throw new AssertionError(
                    "seed %d (-Dqueue.seed=%d shows all): %s%n%s"
                            .formatted(seed, seed, e, history.trace().text()),
                    e);
        }
    }
}
