// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.plugin.HeapDump.Strength;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the shortest reference path that keeps an object alive, by searching backwards from it to
 * the GC roots. Each step takes one pass over the dump, and memory is needed only for the objects
 * that lead to the target. Single-use and not thread-safe.
 */
final class HeapPath {
    /** The maximum number of objects to visit before the search gives up. */
    private static final int MAX_OBJECTS = 1 << 20;

    private final HeapDump dump;
    private final Strength weakest;
    private final LongIntMap found = new LongIntMap();
    private final List<Step> steps = new ArrayList<>();

    /** An object, the index of the next step towards the target, and the field that leads there. */
    private record Step(long object, int next, String by) {}

    private HeapPath(HeapDump dump, Strength weakest) {
        this.dump = dump;
        this.weakest = weakest;
    }

    /** Returns a path from a GC root with no reference weaker than {@code weakest}, or null. */
    static @Nullable String to(long target, HeapDump dump, Strength weakest) throws IOException {
        return new HeapPath(dump, weakest).search(target);
    }

    private @Nullable String search(long target) throws IOException {
        add(target, -1, "");
        for (int begin = 0; begin < steps.size(); ) {
            int end = steps.size();
            for (int i = begin; i < end; i++) {
                if (dump.root(steps.get(i).object) != null) {
                    return formatPath(i);
                }
            }
            if (end > MAX_OBJECTS) {
                return "more than " + MAX_OBJECTS + " objects lead there";
            }
            int first = begin;
            dump.pass((from, to, strength, by) -> step(from, to, strength, by, first, end));
            begin = end;
        }
        return null;
    }

    private void step(long from, long to, Strength strength, String by, int first, int end) {
        int next = found.get(to);
        if (strength.compareTo(weakest) <= 0
                && next >= first
                && next < end
                && !found.contains(from)) {
            add(from, next, by);
        }
    }

    private void add(long object, int next, String by) {
        found.put(object, steps.size());
        steps.add(new Step(object, next, by));
    }

    private String formatPath(int first) throws IOException {
        Map<Long, Long> types = new HashMap<>();
        for (int i = first; i >= 0; i = steps.get(i).next) {
            types.put(steps.get(i).object, 0L);
        }
        dump.pass(
                (from, to, strength, by) -> {
                    if (by.equals("class")) {
                        types.computeIfPresent(from, (object, unknown) -> to);
                    }
                });
        var text = new StringBuilder(String.valueOf(dump.root(steps.get(first).object)));
        for (int i = first; i >= 0; i = steps.get(i).next) {
            Step step = steps.get(i);
            text.append(i == first ? " " : " -> ").append(name(step.object, types));
            text.append(step.by.isEmpty() ? "" : " (" + step.by + ")");
        }
        return text.toString();
    }

    private String name(long object, Map<Long, Long> types) {
        return dump.isClass(object)
                ? "class " + dump.className(object)
                : dump.className(types.getOrDefault(object, 0L));
    }
}
