// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.partition.settings.Generation;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The generations that make up a partition.
 *
 * @param live the generations in use, oldest first and never empty; the last receives appends
 * @param doomed the generations that are no longer needed and await deletion
 * @param reserved offsets below this one may have been assigned to records that a restart loses, or
 *     -1 if the engine is persistent
 */
record GenerationList(List<Generation> live, List<Generation> doomed, long reserved) {
    GenerationList {
        live = List.copyOf(live);
        doomed = List.copyOf(doomed);
    }

    static GenerationList of(Generation only) {
        return new GenerationList(List.of(only), List.of(), -1);
    }

    Generation active() {
        return live.getLast();
    }

    /** Returns true if any live or doomed generation is stored by {@code engine}. */
    boolean uses(String engine) {
        return all().stream().anyMatch(it -> it.engine().equals(engine));
    }

    List<Generation> all() {
        List<Generation> all = new ArrayList<>(live);
        all.addAll(doomed);
        return all;
    }

    /** Returns a copy in which {@code next} is the new active generation. */
    GenerationList with(Generation next) {
        List<Generation> longer = new ArrayList<>(live);
        longer.add(next);
        List<Generation> left = new ArrayList<>(doomed);
        left.removeIf(it -> it.number() == next.number());
        return new GenerationList(longer, left, -1);
    }

    /**
     * Returns a copy in which the active generation, having lost all its data, starts at {@code
     * offset}.
     */
    GenerationList restartedAt(long offset) {
        List<Generation> changed = new ArrayList<>(live);
        Generation last = changed.removeLast();
        changed.add(new Generation(last.number(), last.engine(), offset));
        return new GenerationList(changed, doomed, reserved);
    }

    GenerationList withReserved(long offset) {
        return new GenerationList(live, doomed, offset);
    }

    /** Returns a copy in which the generations in {@code gone} are marked for deletion. */
    GenerationList without(List<Generation> gone) {
        List<Generation> left = new ArrayList<>(live);
        left.removeAll(gone);
        List<Generation> more = new ArrayList<>(doomed);
        more.addAll(gone);
        return new GenerationList(left, more, reserved);
    }

    /** Returns a copy in which {@code copy}, which is incomplete, is marked for deletion. */
    GenerationList copying(Generation copy) {
        List<Generation> more = new ArrayList<>(doomed);
        more.remove(copy);
        more.add(copy);
        return withDoomed(more);
    }

    /** Returns a copy in which a generation and its {@code copy} have changed places. */
    GenerationList moved(Generation original, Generation copy) {
        List<Generation> changed = new ArrayList<>(live);
        changed.set(live.indexOf(original), copy);
        List<Generation> left = new ArrayList<>(doomed);
        left.remove(copy);
        left.add(original);
        return new GenerationList(changed, left, reserved);
    }

    /** Returns true if a generation is both live and, in another engine, doomed. */
    boolean hasDoomedTwin() {
        return doomed.stream()
                .anyMatch(twin -> live.stream().anyMatch(it -> it.number() == twin.number()));
    }

    GenerationList withDoomed(List<Generation> left) {
        return new GenerationList(live, left, reserved);
    }

    byte[] encode() {
        var target = ByteBuffer.allocate(16 + size(live) + size(doomed));
        target.putLong(reserved);
        put(target, live);
        put(target, doomed);
        return target.array();
    }

    private static int size(List<Generation> generations) {
        int size = 0;
        for (Generation one : generations) {
            size += 14 + one.engine().getBytes(UTF_8).length;
        }
        return size;
    }

    private static void put(ByteBuffer target, List<Generation> generations) {
        target.putInt(generations.size());
        for (Generation one : generations) {
            byte[] engine = one.engine().getBytes(UTF_8);
            target.putInt(one.number()).putLong(one.startOffset());
            target.putShort((short) engine.length).put(engine);
        }
    }

    static GenerationList decode(ByteBuffer source) {
        long reserved = source.getLong();
        List<Generation> live = generations(source);
        return new GenerationList(live, generations(source), reserved);
    }

    private static List<Generation> generations(ByteBuffer source) {
        List<Generation> found = new ArrayList<>();
        for (int left = source.getInt(); left > 0; left--) {
            int number = source.getInt();
            long start = source.getLong();
            byte[] engine = new byte[source.getShort()];
            source.get(engine);
            found.add(new Generation(number, new String(engine, UTF_8), start));
        }
        return found;
    }
}
