// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;

import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps ZGC's heap near what the broker needs. ZGC collects only as often as it must to stay below
 * its soft limit, which is the whole heap by default. A fixed low limit would make it collect all
 * the time once the state has outgrown it. This limit is the long-lived objects and a quarter more,
 * plus room for garbage, which doubles while collections are frequent and shrinks while they are
 * rare.
 */
public final class SoftHeapLimit {
    private static final long SAMPLE_MILLIS = 250;
    private static final long MIN_ROOM_BYTES = 48L << 20;
    private static final long MAX_ROOM_BYTES = 384L << 20;

    /** The room doubles if collections take more of a sample's time than this. */
    private static final double BUSY_FRACTION = 0.1;

    /**
     * The room halves after this many samples in which collections took less than a quarter of
     * that.
     */
    private static final int CALM_SAMPLES = 40;

    /** The room while the broker loads its state, and the samples for which that lasts. */
    private static final long RECOVERY_ROOM_BYTES = 1L << 30;

    private static final int RECOVERY_SAMPLES = 120;

    private static final SoftHeapLimit OF_PROCESS =
            new SoftHeapLimit(Runtime.getRuntime().maxMemory());

    private final long maxBytes;
    private final AtomicInteger recoverySamples = new AtomicInteger();
    private long roomBytes = MIN_ROOM_BYTES;
    private long recentMillis;
    private int samples;

    SoftHeapLimit(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adjusts the limit for the rest of the process's life, if the launcher has asked for that. */
    public static void start() {
        if (Boolean.getBoolean("mortise.heap.adaptive")) {
            Thread.ofPlatform().daemon().name("mortise-heap-limit").start(OF_PROCESS::adjust);
        }
    }

    /**
     * Raises the limit for half a minute. Collections during a recovery free little, and take the
     * CPU time that clients are waiting for.
     */
    public static void expectRecovery() {
        OF_PROCESS.beginRecovery();
    }

    void beginRecovery() {
        recoverySamples.set(RECOVERY_SAMPLES);
    }

    private void adjust() {
        var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long collectedMillis = JvmMemory.youngCycleMillis();
        long current = 0;
        try {
            while (true) {
                long before = collectedMillis;
                collectedMillis = JvmMemory.youngCycleMillis();
                long next = next(JvmMemory.HEAP.occupiedBytes(), collectedMillis - before);
                if (next != current) {
                    current = next;
                    options.setVMOption("SoftMaxHeapSize", Long.toString(next));
                }
                Thread.sleep(SAMPLE_MILLIS);
            }
        } catch (InterruptedException _) {
            // The process is ending.
        }
    }

    /**
     * Adds a sample, and returns the limit in bytes.
     *
     * @param collectingMillis the time of the young collections that have ended since the last
     *     sample
     */
    long next(long longLivedBytes, long collectingMillis) {
        recentMillis += collectingMillis;
        samples++;
        double busyMillis = BUSY_FRACTION * SAMPLE_MILLIS * Math.max(samples, 4);
        if (recentMillis > busyMillis) {
            resize(2 * roomBytes);
        } else if (samples == CALM_SAMPLES) {
            resize(recentMillis < busyMillis / 4 ? roomBytes / 2 : roomBytes);
        }
        boolean recovering = recoverySamples.getAndUpdate(it -> Math.max(0, it - 1)) > 0;
        return Math.min(
                maxBytes,
                longLivedBytes
                        + longLivedBytes / 4
                        + (recovering ? RECOVERY_ROOM_BYTES : roomBytes));
    }

    private void resize(long bytes) {
        roomBytes = Math.clamp(bytes, MIN_ROOM_BYTES, MAX_ROOM_BYTES);
        recentMillis = 0;
        samples = 0;
    }
}
