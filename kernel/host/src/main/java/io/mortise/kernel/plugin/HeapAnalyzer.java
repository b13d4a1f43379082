// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.plugin.HeapDump.Strength;
import io.mortise.kernel.runtime.HeapDumps;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Analyzes a heap dump of this process to find the references that keep leaked objects alive. */
final class HeapAnalyzer {
    private HeapAnalyzer() {}

    /**
     * The reference path that keeps an object alive.
     *
     * @param strength the weakest reference on the strongest path; WEAK if the object is
     *     unreachable
     * @param path the path from a GC root to the object, or empty if there is none
     */
    record Holder(Strength strength, String path) {}

    /** Marks the target objects in the dump. Only one instance is reachable at a time. */
    private record Sought(WeakReference<?>[] objects) {
        private static final String FIELD = "objects";
    }

    /**
     * Returns the holder of each object. The process is paused while the heap is dumped.
     *
     * @param file the path for the dump, which must not exist
     */
    static List<Holder> holders(List<? extends WeakReference<?>> objects, Path file)
            throws IOException {
        synchronized (HeapAnalyzer.class) {
            var sought = new Sought(objects.toArray(WeakReference<?>[]::new));
            List<Holder> holders =
                    HeapDumps.analyze(file, bytes -> holders(new HeapDump(bytes), objects.size()));
            return holders.subList(0, sought.objects.length);
        }
    }

    private static List<Holder> holders(HeapDump dump, int count) throws IOException {
        var holders = new ArrayList<Holder>();
        for (long target : targets(dump, count)) {
            holders.add(holder(dump, target));
        }
        return holders;
    }

    private static Holder holder(HeapDump dump, long target) throws IOException {
        for (Strength strength : List.of(Strength.STRONG, Strength.SOFT)) {
            String path = target == 0 ? null : HeapPath.to(target, dump, strength);
            if (path != null) {
                return new Holder(strength, path);
            }
        }
        return new Holder(Strength.WEAK, "");
    }

    /**
     * Finds the targets' identifiers by following the marker record, its array and the referents.
     */
    private static long[] targets(HeapDump dump, int count) throws IOException {
        long sought = dump.classOf(Sought.class.getName());
        long[] array = new long[1];
        dump.pass(type -> type == sought, (from, to, strength, by) -> keep(array, to, by));
        var references = new LongIntMap();
        dump.pass(
                (from, to, strength, by) -> {
                    if (from == array[0] && by.equals("[]")) {
                        references.put(to, references.size());
                    }
                });
        long[] targets = new long[count];
        dump.pass(
                (from, to, strength, by) -> {
                    if (strength == Strength.WEAK && references.contains(from)) {
                        targets[references.get(from)] = to;
                    }
                });
        return targets;
    }

    private static void keep(long[] array, long to, String by) {
        if (by.equals(Sought.FIELD)) {
            array[0] = to;
        }
    }
}
