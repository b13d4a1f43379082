// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

final class DiskWatchTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final DiskWatch watch = new DiskWatch(SECOND / 4);

    private void force(int seconds) {
        for (long nanos = 0; nanos < seconds * SECOND; nanos += SECOND / 4) {
            watch.sample(nanos, List.of());
        }
    }

    @Test
    void slowForcesRaiseAnAlarmAndThenWarrantAHandover() {
        force(3);
        assertThat(watch.problem()).isNull();
        force(3);
        assertThat(watch.problem()).contains("Raft log");
        assertThat(watch.warrantsHandover()).isFalse();

        IntStream.range(0, 4).forEach(_ -> force(3));
        assertThat(watch.warrantsHandover()).isTrue();

        IntStream.range(0, 30).forEach(_ -> force(1));
        assertThat(watch.problem()).isNull();
    }

    @Test
    void aPauseOfTheProcessIsNotASlowDisk() {
        watch.sample(60 * SECOND, List.of());

        assertThat(watch.problem()).isNull();
    }
}
