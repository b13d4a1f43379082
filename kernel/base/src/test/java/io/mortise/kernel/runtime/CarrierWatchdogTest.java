// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

final class CarrierWatchdogTest {
    @Test
    @Timeout(60)
    void virtualThreadsRunAlthoughALibraryHoldsEveryCarrier() throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx32m",
                                "-Djdk.virtualThreadScheduler.parallelism=2",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Starved.class.getName())
                        .redirectErrorStream(true)
                        .start();
        try {
            assertThat(process.waitFor()).isZero();
            assertThat(process.inputReader(UTF_8).lines()).contains("starved: true", "answered");
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Starved {
        private Starved() {}

        public static void main(String[] arguments) throws InterruptedException {
            var entered = new CountDownLatch(5);
            for (int i = 0; i < 5; i++) {
                Thread.startVirtualThread(
                        () -> {
                            entered.countDown();
                            Library.call();
                        });
            }
            System.out.println("starved: " + !entered.await(200, TimeUnit.MILLISECONDS));
            CarrierWatchdog.start(Duration.ofMillis(20));
            entered.await();
            Thread.startVirtualThread(() -> System.out.println("answered")).join();
        }
    }

    private static final class Library {
        static {
            new Semaphore(0).acquireUninterruptibly();
        }

        static void call() {}
    }
}
