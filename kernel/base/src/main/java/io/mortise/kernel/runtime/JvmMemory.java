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
import java.util.List;

/** Reads how full the memory of this JVM is. */
public final class JvmMemory {
    /** The heap of this JVM. */
    public static final Heap HEAP = new OldGeneration();

    private JvmMemory() {}

    /**
     * Returns how full the old generation was after its last collection, from 0 to 1. Unlike the
     * current use, that excludes garbage.
     */
    public static double liveHeapFraction() {
        return (double) HEAP.liveBytes() / OldGeneration.maxBytes();
    }

    /** Returns how much direct memory this JVM may allocate. */
    public static long maxDirectBytes() {
        return PlatformDependent.maxDirectMemory();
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

    private static final class OldGeneration implements Heap {
        /** Only the pools of old generations support a usage threshold. */
        private static final List<MemoryPoolMXBean> POOLS =
                ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(it -> it.getType() == MemoryType.HEAP)
                        .filter(MemoryPoolMXBean::isUsageThresholdSupported)
                        .toList();

        static long maxBytes() {
            return POOLS.stream()
                    .mapToLong(pool -> pool.getUsage().getMax())
                    .filter(max -> max > 0)
                    .max()
                    .orElse(Runtime.getRuntime().maxMemory());
        }

        /** The old generation of G1 and ZGC may span the heap, but they need free room to work. */
        @Override
        public long capacityBytes() {
            return Math.min(maxBytes(), Runtime.getRuntime().maxMemory() / 10 * 7);
        }

        @Override
        public long occupiedBytes() {
            long bytes = 0;
            for (MemoryPoolMXBean pool : POOLS) {
                bytes += pool.getUsage().getUsed();
            }
            return bytes;
        }

        @Override
        public long liveBytes() {
            long bytes = 0;
            for (MemoryPoolMXBean pool : POOLS) {
                MemoryUsage collected = pool.getCollectionUsage();
                if (collected != null) {
                    bytes += Math.min(collected.getUsed(), pool.getUsage().getUsed());
                }
            }
            return bytes;
        }

        @Override
        public void collect() {
            System.gc();
        }
    }
}
