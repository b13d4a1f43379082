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
     * The room also doubles after more collections than this within {@link #CALM_SAMPLES}. They
     * would promote short-lived objects, such as Raft entries, which only a major collection frees.
     */
    private static final int MAX_COLLECTIONS = 3;

    /** The room halves after this many samples with at most one collection, if that was short. */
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
    private long recentCollections;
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
        long collections = JvmMemory.youngCycles();
        long current = 0;
        try {
            while (true) {
                long earlierMillis = collectedMillis;
                long earlierCollections = collections;
                collectedMillis = JvmMemory.youngCycleMillis();
                collections = JvmMemory.youngCycles();
                long next =
                        next(
                                JvmMemory.HEAP.occupiedBytes(),
                                collections - earlierCollections,
                                collectedMillis - earlierMillis);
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
     * @param collections the young collections that have ended since the last sample
     * @param collectingMillis their time
     */
    long next(long longLivedBytes, long collections, long collectingMillis) {
        recentCollections += collections;
        recentMillis += collectingMillis;
        samples++;
        double busyMillis = BUSY_FRACTION * SAMPLE_MILLIS * Math.max(samples, 4);
        if (recentMillis > busyMillis || recentCollections > MAX_COLLECTIONS) {
            resize(2 * roomBytes);
        } else if (samples == CALM_SAMPLES) {
            boolean calm = recentCollections <= 1 && recentMillis < busyMillis / 4;
            resize(calm ? roomBytes / 2 : roomBytes);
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
        recentCollections = 0;
        recentMillis = 0;
        samples = 0;
    }
}
