// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Ends a process whose garbage collector thrashes. Such a JVM can run for many minutes without an
 * {@link OutOfMemoryError}. It answers no requests, but its supervisor does not restart it, because
 * the process is still alive.
 */
public final class GcWatchdog {
    /** The exit code of {@code -XX:+ExitOnOutOfMemoryError}. */
    public static final int EXIT_CODE = 3;

    private static final Duration WINDOW = Duration.ofSeconds(15);
    private static final int SAMPLES_PER_WINDOW = 15;
    private static final double MAX_PAUSED_FRACTION = 0.8;
    private static final double FULL_HEAP_FRACTION = 0.9;

    private final long windowMillis;
    private final Deque<Sample> samples = new ArrayDeque<>();

    private record Sample(long millis, long pausedMillis) {}

    GcWatchdog(Duration window) {
        this.windowMillis = window.toMillis();
    }

    /** Starts the watchdog for the rest of the process's life. */
    public static void start() {
        start(WINDOW);
    }

    static void start(Duration window) {
        Thread.ofPlatform()
                .daemon()
                .name("mortise-gc-watchdog")
                .start(new GcWatchdog(window)::watch);
    }

    private void watch() {
        try {
            do {
                Thread.sleep(windowMillis / SAMPLES_PER_WINDOW);
            } while (!(isStalled(System.nanoTime() / 1_000_000, JvmMemory.pausedMillis())
                    && JvmMemory.liveHeapFraction() >= FULL_HEAP_FRACTION));
        } catch (InterruptedException e) {
            return;
        }
        // Neither the logger nor a clean stop can work without memory.
        System.err.println(
                "mortise: the heap is full and the broker does little but collect garbage, so it"
                        + " exits. Raise -Xmx in MORTISE_JAVA_OPTS and start it again.");
        Runtime.getRuntime().halt(EXIT_CODE);
    }

    /** Adds a sample, and returns true if pauses took most of the last window. */
    boolean isStalled(long nowMillis, long pausedMillis) {
        samples.add(new Sample(nowMillis, pausedMillis));
        Sample begin = null;
        while (nowMillis - samples.getFirst().millis >= windowMillis) {
            begin = samples.removeFirst();
        }
        if (begin == null) {
            return false;
        }
        samples.addFirst(begin);
        return pausedMillis - begin.pausedMillis
                >= MAX_PAUSED_FRACTION * (nowMillis - begin.millis);
    }
}
