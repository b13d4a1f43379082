// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

final class GcWatchdogTest {
    @Test
    void onlyAWholeWindowOfPausesIsAStall() {
        var watchdog = new GcWatchdog(Duration.ofSeconds(10));

        assertThat(watchdog.isStalled(0, 0)).isFalse();
        assertThat(watchdog.isStalled(5_000, 5_000)).as("one long pause").isFalse();
        assertThat(watchdog.isStalled(10_000, 5_100)).isFalse();
        assertThat(watchdog.isStalled(15_000, 10_000)).isFalse();
        assertThat(watchdog.isStalled(20_000, 14_900)).isTrue();
        assertThat(watchdog.isStalled(30_000, 15_000)).isFalse();
    }

    @Test
    @Timeout(120)
    void aThrashingJvmExits() throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xms48m",
                                "-Xmx48m",
                                "-Xmn2m",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Thrasher.class.getName())
                        .redirectErrorStream(true)
                        .start();
        try {
            assertThat(process.waitFor()).isEqualTo(GcWatchdog.EXIT_CODE);
            assertThat(process.inputReader().lines()).anyMatch(it -> it.contains("Raise -Xmx"));
        } finally {
            process.destroyForcibly();
        }
    }

    /** Keeps the heap so full that every collection is a full one that frees almost nothing. */
    static final class Thrasher {
        private Thrasher() {}

        public static void main(String[] arguments) {
            GcWatchdog.start(Duration.ofSeconds(1));
            List<long[]> live = new ArrayList<>(1_000_000);
            while (JvmMemory.liveHeapFraction() < 0.99) {
                for (int i = 0; i < 5_000; i++) {
                    live.add(new long[8]);
                }
            }
            for (int i = 0; ; i = (i + 1) % live.size()) {
                live.set(i, new long[8]);
            }
        }
    }
}
