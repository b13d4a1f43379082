// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LagTrackerTest {
    private final LagTracker tracker = new LagTracker();

    @Test
    void theTimeAdvancesOnlyWithTheEntriesThatTheNodeHas() {
        tracker.observe(10, 1_000);
        tracker.observe(20, 2_000);
        tracker.observe(20, 3_000);

        assertThat(tracker.completeMillis(9)).isZero();
        assertThat(tracker.completeMillis(19)).isEqualTo(1_000);
        assertThat(tracker.completeMillis(20)).isEqualTo(3_000);
        assertThat(tracker.completeMillis(-1)).isEqualTo(3_000);
    }

    @Test
    void aLongOutageMakesTheTimeCoarserButNeverLater() {
        for (int index = 1; index <= 100_000; index++) {
            tracker.observe(index, 10L * index);
        }

        for (int index = 1; index < 100_000; index += 997) {
            assertThat(tracker.completeMillis(index)).isBetween(10L, 10L * index);
        }
        assertThat(tracker.completeMillis(100_000)).isEqualTo(1_000_000);
    }
}
