// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.offset;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** A compressed set of offsets of one partition. Not thread-safe. */
public final class Offsets {
    /** Sets up to this size are serialized as a plain list. */
    private static final int FEW = 8;

    private static final long PART = 1L << 32;

    /** Bitmaps of the low 32 bits, keyed by the high 32 bits. Allocated on first use. */
    private SortedMap<Integer, RoaringBitmap> parts = Collections.emptySortedMap();

    private int lastHigh = -1;
    private @Nullable RoaringBitmap last;
    private long size;

    private static int high(long offset) {
        return (int) (offset >>> 32);
    }

    private static long offset(int high, int low) {
        return (long) high << 32 | Integer.toUnsignedLong(low);
    }

    private @Nullable RoaringBitmap part(long offset) {
        int high = high(offset);
        if (high != lastHigh) {
            last = parts.get(high);
            lastHigh = high;
        }
        return last;
    }

    public long size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public boolean contains(long offset) {
        RoaringBitmap part = size == 0 ? null : part(offset);
        return part != null && part.contains((int) offset);
    }

    /** Adds an offset and returns true if it was absent. */
    public boolean add(long offset) {
        RoaringBitmap part = part(offset);
        if (part == null) {
            part = new RoaringBitmap();
            put(high(offset), part);
            last = part;
        }
        boolean added = part.checkedAdd((int) offset);
        size += added ? 1 : 0;
        return added;
    }

    private void put(int high, RoaringBitmap part) {
        if (parts.isEmpty()) {
            parts = new TreeMap<>();
        }
        parts.put(high, part);
    }

    /** Removes an offset and returns true if it was present. */
    public boolean remove(long offset) {
        RoaringBitmap part = size == 0 ? null : part(offset);
        boolean removed = part != null && part.checkedRemove((int) offset);
        size -= removed ? 1 : 0;
        return removed;
    }

    /**
     * Removes the offsets from {@code from} (inclusive) to {@code to} (exclusive) and returns their
     * number.
     */
    public long remove(long from, long to) {
        long before = size;
        Iterator<Map.Entry<Integer, RoaringBitmap>> each = parts.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<Integer, RoaringBitmap> part = each.next();
            long base = offset(part.getKey(), 0);
            long first = Math.max(from - base, 0);
            long end = Math.min(to - base, PART);
            if (first < end) {
                RoaringBitmap of = part.getValue();
                size -= of.rangeCardinality(first, end);
                of.remove(first, end);
            }
        }
        return before - size;
    }

    /** Returns the number of offsets from {@code from} (inclusive) to {@code to} (exclusive). */
    public long count(long from, long to) {
        long count = 0;
        for (Map.Entry<Integer, RoaringBitmap> part : parts.entrySet()) {
            long base = offset(part.getKey(), 0);
            long first = Math.max(from - base, 0);
            long end = Math.min(to - base, PART);
            count += first < end ? part.getValue().rangeCardinality(first, end) : 0;
        }
        return count;
    }

    /** Returns the offset after the highest one, or 0 if the set is empty. */
    public long end() {
        long end = 0;
        for (Map.Entry<Integer, RoaringBitmap> part : parts.entrySet()) {
            end =
                    part.getValue().isEmpty()
                            ? end
                            : offset(part.getKey(), part.getValue().last()) + 1;
        }
        return end;
    }

    public void clear() {
        parts = Collections.emptySortedMap();
        last = null;
        lastHigh = -1;
        size = 0;
    }

    /** Adds all offsets of another set, which must be disjoint from this one. */
    public void addAll(Offsets others) {
        others.parts.forEach(
                (high, part) -> {
                    RoaringBitmap known = parts.get(high);
                    if (known == null) {
                        put(high, part.clone());
                    } else {
                        known.or(part);
                    }
                });
        lastHigh = -1;
        size += others.size;
    }

    /** Frees the bitmaps if the set is empty. */
    public void trim() {
        if (size == 0) {
            clear();
        }
    }

    /** Returns the first offset at or after {@code from}, or -1. */
    public long next(long from) {
        if (size == 0) {
            return -1;
        }
        for (Map.Entry<Integer, RoaringBitmap> part : parts.tailMap(high(from)).entrySet()) {
            int low = part.getKey() == high(from) ? (int) from : 0;
            long next = part.getValue().nextValue(low);
            if (next >= 0) {
                return offset(part.getKey(), (int) next);
            }
        }
        return -1;
    }

    /** Returns the first offset at or after {@code from} that matches the predicate, or -1. */
    public long next(long from, LongPredicate passes) {
        long next = next(from);
        while (next >= 0 && !passes.test(next)) {
            next = next(next + 1);
        }
        return next;
    }

    /** Receives the offsets of a set. */
    public interface Visitor {
        void offset(long offset);
    }

    /** Visits all offsets in ascending order. */
    public void each(Visitor visitor) {
        parts.forEach((high, part) -> part.forEach((int low) -> visitor.offset(offset(high, low))));
    }

    /** Returns the estimated heap usage in bytes. */
    public long sizeBytes() {
        long bytes = 0;
        for (RoaringBitmap part : parts.values()) {
            bytes += part.getLongSizeInBytes();
        }
        return bytes;
    }

    // Serialized form: for up to eight offsets, their count (4 bytes) and the offsets (8 bytes
    // each). Otherwise -1 minus the bitmap count (4 bytes), then for each bitmap its high 32 bits
    // (4 bytes), its length (4 bytes) and its content in the portable Roaring format.

    public void write(ByteBuf out) {
        if (size <= FEW) {
            out.writeInt((int) size);
            each(out::writeLong);
            return;
        }
        out.writeInt(-1 - parts.size());
        parts.forEach(
                (high, part) -> {
                    part.runOptimize();
                    ByteBuffer bytes = ByteBuffer.allocate(part.serializedSizeInBytes());
                    part.serialize(bytes);
                    out.writeInt(high).writeInt(bytes.capacity()).writeBytes(bytes.flip());
                });
    }

    public static Offsets read(ByteBuf in) {
        Offsets read = new Offsets();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            read.add(in.readLong());
        }
        for (int i = -1 - count; i > 0; i--) {
            int high = in.readInt();
            byte[] bytes = new byte[in.readInt()];
            in.readBytes(bytes);
            RoaringBitmap part = new RoaringBitmap();
            try {
                part.deserialize(ByteBuffer.wrap(bytes));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            read.put(high, part);
            read.size += part.getLongCardinality();
        }
        return read;
    }
}
