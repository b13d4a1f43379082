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
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads how full the memory of this JVM is. */
public final class JvmMemory {
    private static final String ZGC_MINOR = "ZGC Minor Cycles";

    /** The heap of this JVM. */
    public static final Heap HEAP = new OldGeneration();

    private static final List<BufferPoolMXBean> BUFFER_POOLS =
            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);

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
        for (BufferPoolMXBean pool : BUFFER_POOLS) {
            if (pool.getName().equals("direct")) {
                used = Math.max(used, pool.getMemoryUsed());
            }
        }
        return (double) used / PlatformDependent.maxDirectMemory();
    }

    /**
     * Returns how long collections have stopped the application since the JVM started. ZGC stops
     * only the threads that find no memory, so the time of its full collections counts instead.
     */
    public static long pausedMillis() {
        return collectionMillis(
                name ->
                        name.equals("ZGC Major Cycles")
                                || !name.matches(".*(Cycles|Concurrent).*"));
    }

    /** Returns how long ZGC has collected the young generation alone since the JVM started. */
    static long youngCycleMillis() {
        return collectionMillis(ZGC_MINOR::equals);
    }

    /** Returns how often ZGC has collected the young generation alone since the JVM started. */
    static long youngCycles() {
        return collectors(ZGC_MINOR::equals)
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    private static long collectionMillis(Predicate<String> name) {
        return collectors(name).mapToLong(GarbageCollectorMXBean::getCollectionTime).sum();
    }

    private static Stream<GarbageCollectorMXBean> collectors(Predicate<String> name) {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(it -> name.test(it.getName()));
    }

    private static final class OldGeneration implements Heap {
        private static final String ZGC_YOUNG = "ZGC Young Generation";

        /** Of the other young generations, none supports a usage threshold. */
        private static final List<MemoryPoolMXBean> POOLS =
                pools(it -> it.isUsageThresholdSupported() && !it.getName().equals(ZGC_YOUNG));

        /** ZGC may keep survivors there for many collections, and has no limit on their size. */
        private static final List<MemoryPoolMXBean> SURVIVORS =
                pools(it -> it.getName().equals(ZGC_YOUNG));

        private static List<MemoryPoolMXBean> pools(Predicate<MemoryPoolMXBean> wanted) {
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(it -> it.getType() == MemoryType.HEAP)
                    .filter(wanted)
                    .toList();
        }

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
            long bytes = collectedBytes(SURVIVORS);
            for (MemoryPoolMXBean pool : POOLS) {
                bytes += pool.getUsage().getUsed();
            }
            return bytes;
        }

        @Override
        public long liveBytes() {
            return collectedBytes(POOLS);
        }

        private static long collectedBytes(List<MemoryPoolMXBean> pools) {
            long bytes = 0;
            for (MemoryPoolMXBean pool : pools) {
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
