// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.storage.LogExtent;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class ActiveExtentWatchTest {
    private static final LogExtent ACTIVE = new LogExtent(100, 200, 2 << 20, 0);

    private final ActiveExtentWatch watch = new ActiveExtentWatch();
    private Duration segmentTime = Duration.ofDays(7);

    private boolean isDue(int minute, long start, LogExtent... extents) {
        return watch.isDue(
                List.of(extents),
                start,
                segmentTime.toMillis(),
                Duration.ofMinutes(minute).toNanos());
    }

    @Test
    void extentThatFillsQuicklyIsNotRewritten() {
        assertThat(isDue(0, 150, ACTIVE)).isFalse();
        assertThat(isDue(9, 150, ACTIVE)).isFalse();
        var next = new LogExtent(200, 300, 2 << 20, 0);
        assertThat(isDue(10, 250, next)).isFalse();
        assertThat(isDue(20, 250, next)).isTrue();
    }

    @Test
    void shorterSegmentTimeShortensTheWait() {
        segmentTime = Duration.ofMinutes(1);
        assertThat(isDue(0, 150, ACTIVE)).isFalse();
        assertThat(isDue(1, 150, ACTIVE)).isTrue();
    }

    @Test
    void eachStartOffsetWithinTheExtentIsExaminedOnce() {
        assertThat(isDue(0, 100, ACTIVE)).isFalse();
        assertThat(isDue(10, 100, ACTIVE)).isFalse();
        assertThat(isDue(11, 150, ACTIVE)).isTrue();
        assertThat(isDue(12, 150, ACTIVE)).as("after a deferred rewrite").isTrue();
        watch.examined(150);
        assertThat(isDue(13, 150, ACTIVE)).isFalse();
        assertThat(isDue(14, 160, ACTIVE)).isTrue();
    }

    @Test
    void closedAndSmallExtentsAreLeftAlone() {
        var closed = new LogExtent(0, 100, 2 << 20, 0);
        assertThat(isDue(0, 50, closed, ACTIVE)).isFalse();
        assertThat(isDue(10, 50, closed, ACTIVE)).isFalse();
        assertThat(isDue(11, 150, new LogExtent(100, 200, 1000, 0))).isFalse();
    }
}
