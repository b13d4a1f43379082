// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.offset;

import io.netty.buffer.ByteBuf;

import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * A map from offsets of one partition to numbers, at 16 bytes per entry. Offsets are mostly added
 * in ascending order and are found by binary search; removed entries are compacted occasionally.
 * Not thread-safe.
 */
public final class OffsetTable {
    /** The value returned for an absent offset. */
    public static final long NONE = -1;

    private static final long REMOVED = Long.MIN_VALUE;
    private static final int LEAST = 8;
    private static final long[] NOTHING = {};

    private long[] offsets = NOTHING;
    private long[] numbers = NOTHING;
    private int first;
    private int end;
    private int size;

    /** Receives the entries of a table. */
    public interface Visitor {
        void row(long offset, long number);
    }

    public int size() {
        return size;
    }

    /** Adds or replaces an entry. */
    public void put(long offset, long number) {
        int at = end == first || offset > offsets[end - 1] ? -1 - end : find(offset);
        if (at < 0) {
            at = insert(offset, -1 - at);
        }
        size += numbers[at] == REMOVED ? 1 : 0;
        numbers[at] = number;
    }

    private int find(long offset) {
        return Arrays.binarySearch(offsets, first, end, offset);
    }

    private int insert(long offset, int where) {
        int at = where;
        if (end == offsets.length) {
            resize(2 * size < offsets.length ? offsets.length : Math.max(LEAST, 2 * end));
            at = -1 - find(offset);
        }
        System.arraycopy(offsets, at, offsets, at + 1, end - at);
        System.arraycopy(numbers, at, numbers, at + 1, end - at);
        end++;
        offsets[at] = offset;
        numbers[at] = REMOVED;
        return at;
    }

    private void resize(int length) {
        long[] keptOffsets = new long[length];
        long[] keptNumbers = new long[length];
        int kept = 0;
        for (int i = first; i < end; i++) {
            if (numbers[i] != REMOVED) {
                keptOffsets[kept] = offsets[i];
                keptNumbers[kept++] = numbers[i];
            }
        }
        offsets = keptOffsets;
        numbers = keptNumbers;
        first = 0;
        end = kept;
    }

    /** Returns the value for an offset, or {@link #NONE}. */
    public long get(long offset) {
        int at = size == 0 ? -1 : find(offset);
        return at < 0 || numbers[at] == REMOVED ? NONE : numbers[at];
    }

    /** Returns the first offset at or after {@code from}, or -1. */
    public long next(long from) {
        int at = find(from);
        at = at < 0 ? -1 - at : at;
        while (at < end && numbers[at] == REMOVED) {
            at++;
        }
        return at < end ? offsets[at] : -1;
    }

    /** Removes an entry and returns its value, or {@link #NONE}. */
    public long remove(long offset) {
        int at = size == 0 ? -1 : find(offset);
        if (at < 0 || numbers[at] == REMOVED) {
            return NONE;
        }
        long number = numbers[at];
        numbers[at] = REMOVED;
        size--;
        if (size == 0) {
            first = 0;
            end = 0;
        } else {
            while (numbers[first] == REMOVED) {
                first++;
            }
        }
        if (offsets.length > LEAST && size < offsets.length / 8) {
            resize(Math.max(LEAST, 2 * size));
        }
        return number;
    }

    void clear() {
        offsets = NOTHING;
        numbers = NOTHING;
        first = 0;
        end = 0;
        size = 0;
    }

    /**
     * Visits all entries in offset order. The visitor may change the values of existing entries.
     */
    public void each(Visitor visitor) {
        for (int i = first; i < end; i++) {
            if (numbers[i] != REMOVED) {
                visitor.row(offsets[i], numbers[i]);
            }
        }
    }

    /** Returns the estimated heap usage in bytes. */
    public long sizeBytes() {
        return 2L * Long.BYTES * offsets.length;
    }

    // Serialized form: the entry count (4 bytes), then each entry's offset and value as deltas from
    // the previous entry. Deltas are varints, lowest 7 bits first; value deltas are zigzag-encoded.

    /**
     * Writes all entries.
     *
     * @param written maps each value to the number that is written
     */
    public void write(ByteBuf out, LongUnaryOperator written) {
        out.writeInt(size);
        long[] before = new long[2];
        each(
                (offset, number) -> {
                    long value = written.applyAsLong(number);
                    long more = value - before[1];
                    writeVarint(out, offset - before[0]);
                    writeVarint(out, more << 1 ^ more >> 63);
                    before[0] = offset;
                    before[1] = value;
                });
    }

    private static void writeVarint(ByteBuf out, long value) {
        long left = value;
        while ((left & ~0x7FL) != 0) {
            out.writeByte((int) (left & 0x7F | 0x80));
            left >>>= 7;
        }
        out.writeByte((int) left);
    }

    /** Reads the output of {@link #write} and passes each entry to the visitor. */
    public static void read(ByteBuf in, Visitor visitor) {
        long offset = 0;
        long value = 0;
        for (int i = in.readInt(); i > 0; i--) {
            offset += readVarint(in);
            long more = readVarint(in);
            value += more >>> 1 ^ -(more & 1);
            visitor.row(offset, value);
        }
    }

    private static long readVarint(ByteBuf in) {
        long value = 0;
        int shift = 0;
        byte next = in.readByte();
        while (next < 0) {
            value |= (next & 0x7FL) << shift;
            shift += 7;
            next = in.readByte();
        }
        return value | (long) next << shift;
    }
}
