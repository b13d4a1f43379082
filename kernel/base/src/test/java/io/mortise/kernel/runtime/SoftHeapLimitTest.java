// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SoftHeapLimitTest {
    private static final long MB = 1 << 20;

    private final SoftHeapLimit limit = new SoftHeapLimit(4_000 * MB);

    private long after(int samples, long longLivedMegabytes, long collectingMillis) {
        long bytes = 0;
        for (int i = 0; i < samples; i++) {
            bytes = limit.next(longLivedMegabytes * MB, /* collections= */ 0, collectingMillis);
        }
        return bytes / MB;
    }

    @Test
    void theLimitFollowsTheStateUpToTheHeap() {
        assertThat(after(1, 40, 0)).isEqualTo(50 + 48);
        assertThat(after(1, 2_000, 0)).isEqualTo(2_500 + 48);
        assertThat(after(1, 3_500, 0)).isEqualTo(4_000);
    }

    @Test
    void theRoomForGarbageGrowsWithTheCollectionsAndShrinksAfterwards() {
        assertThat(after(1, 0, 80)).as("one collection").isEqualTo(48);
        assertThat(after(100, 0, 80)).isEqualTo(384);
        assertThat(after(200, 0, 10)).as("a steady load").isEqualTo(384);
        assertThat(after(200, 0, 0)).isEqualTo(48);
    }

    /** Returns the room after a minute in which a short collection ends at the given interval. */
    private long afterCollectionsEvery(int seconds) {
        long bytes = 0;
        for (int sample = 0; sample < 240; sample++) {
            bytes = limit.next(0, sample % (4 * seconds) == 0 ? 1 : 0, /* collectingMillis= */ 0);
        }
        return bytes / MB;
    }

    @Test
    void frequentCollectionsGetMoreRoomEvenIfTheyAreShort() {
        assertThat(afterCollectionsEvery(4)).isEqualTo(48);
        assertThat(afterCollectionsEvery(2)).isEqualTo(384);
        assertThat(afterCollectionsEvery(4)).as("a steady load").isEqualTo(384);
        assertThat(afterCollectionsEvery(10)).as("an idle broker").isEqualTo(48);
    }

    @Test
    void aRecoveryGetsMoreRoomForHalfAMinute() {
        limit.beginRecovery();
        assertThat(after(120, 40, 0)).isEqualTo(50 + 1_024);
        assertThat(after(1, 40, 0)).isEqualTo(50 + 48);
    }
}
