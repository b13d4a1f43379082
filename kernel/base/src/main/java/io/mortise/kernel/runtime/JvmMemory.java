// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import io.netty.util.internal.PlatformDependent;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/** Reads how full the memory of this JVM is. */
public final class JvmMemory {
    private JvmMemory() {}

    /**
     * Returns how full the old generation was after its last collection, from 0 to 1. Unlike the
     * current use, that excludes garbage.
     */
    public static double liveHeapFraction() {
        double fraction = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            // Only the pool of the old generation supports a usage threshold.
            if (pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()) {
                MemoryUsage collected = pool.getCollectionUsage();
                if (collected != null && collected.getMax() > 0) {
                    long used = Math.min(collected.getUsed(), pool.getUsage().getUsed());
                    fraction = Math.max(fraction, (double) used / collected.getMax());
                }
            }
        }
        return fraction;
    }

    /** Returns how much of the direct memory is allocated, from 0 to 1. */
    public static double directFraction() {
        long used = Math.max(0, PlatformDependent.usedDirectMemory());
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            if (pool.getName().equals("direct")) {
                used = Math.max(used, pool.getMemoryUsed());
            }
        }
        return (double) used / PlatformDependent.maxDirectMemory();
    }

    /** Returns how long collections have stopped the application since the JVM started. */
    public static long pausedMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(it -> !it.getName().matches(".*(Cycles|Concurrent).*"))
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }
}
