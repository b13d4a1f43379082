// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.offset;

import io.netty.buffer.ByteBuf;

import java.util.Arrays;

/**
 * Disjoint sets of offsets of one partition, keyed by a small positive number called the level.
 * Intended for few levels. Not thread-safe.
 */
public final class OffsetsByLevel {
    private static final Offsets[] NONE = {};

    /** The sets, indexed by level - 1. */
    private Offsets[] sets = NONE;

    private int size;

    /** Receives offsets with their levels. */
    public interface Visitor {
        void offset(int level, long offset);
    }

    public boolean isEmpty() {
        return size == 0;
    }

    private Offsets set(int level) {
        int before = sets.length;
        if (before < level) {
            sets = Arrays.copyOf(sets, level);
            for (int i = before; i < level; i++) {
                sets[i] = new Offsets();
            }
        }
        return sets[level - 1];
    }

    /** Adds an offset that has no level yet. */
    public void add(int level, long offset) {
        size += set(level).add(offset) ? 1 : 0;
    }

    /** Returns an offset's level, or 0 if it is absent. */
    public int of(long offset) {
        for (int i = 0; i < sets.length && size > 0; i++) {
            if (sets[i].contains(offset)) {
                return i + 1;
            }
        }
        return 0;
    }

    /** Returns the first offset at or after {@code from}, or -1. */
    public long next(long from) {
        long first = -1;
        for (Offsets each : sets) {
            long next = each.next(from);
            first = first < 0 || next >= 0 && next < first ? next : first;
        }
        return first;
    }

    /** Removes an offset; returns its level, or 0. */
    public int remove(long offset) {
        int level = of(offset);
        if (level > 0) {
            sets[level - 1].remove(offset);
            size--;
        }
        return level;
    }

    /** Removes the offsets from {@code from} (inclusive) to {@code to} (exclusive). */
    public void remove(long from, long to) {
        for (Offsets each : sets) {
            size -= (int) each.remove(from, to);
        }
    }

    void clear() {
        sets = NONE;
        size = 0;
    }

    /** Visits all offsets, level by level. */
    public void each(Visitor visitor) {
        for (int i = 0; i < sets.length; i++) {
            int level = i + 1;
            sets[i].each(offset -> visitor.offset(level, offset));
        }
    }

    /** Returns the estimated heap usage in bytes. */
    public long sizeBytes() {
        long bytes = 0;
        for (Offsets each : sets) {
            bytes += each.sizeBytes();
        }
        return bytes;
    }

    // Serialized form: the number of sets (1 byte), then each set.

    public void write(ByteBuf out) {
        out.writeByte(size == 0 ? 0 : sets.length);
        for (int i = 0; i < sets.length && size > 0; i++) {
            sets[i].write(out);
        }
    }

    public static OffsetsByLevel read(ByteBuf in) {
        OffsetsByLevel read = new OffsetsByLevel();
        int count = in.readUnsignedByte();
        for (int level = 1; level <= count; level++) {
            Offsets set = Offsets.read(in);
            read.set(level);
            read.sets[level - 1] = set;
            read.size += (int) set.size();
        }
        return read;
    }
}
