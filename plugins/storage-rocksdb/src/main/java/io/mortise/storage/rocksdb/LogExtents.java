// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.storage.LogExtent;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The in-memory list of a log's extents: the sealed ones, followed by the active one unless it is
 * empty. An instance is modified only before it is published; copying is cheap.
 */
final class LogExtents {
    private List<LogExtent> sealed;
    private long base;
    private long end;
    private long bytes;
    private long maxTimestampMillis = -1;

    /**
     * Creates a list with an empty active extent.
     *
     * @param offset the base offset of the active extent if there are no sealed extents
     */
    LogExtents(long offset, List<LogExtent> sealed) {
        this.sealed = List.copyOf(sealed);
        base = sealed.isEmpty() ? offset : sealed.getLast().endOffset();
        end = base;
    }

    LogExtents copy() {
        var copy = new LogExtents(base, sealed);
        copy.base = base;
        copy.end = end;
        copy.bytes = bytes;
        copy.maxTimestampMillis = maxTimestampMillis;
        return copy;
    }

    /**
     * Returns true if adding {@code length} bytes would make a non-empty active extent exceed
     * {@code extentBytes}.
     */
    boolean full(int length, int extentBytes) {
        return bytes > 0 && bytes + length > extentBytes;
    }

    /** Adds a batch to the active extent, which then ends at {@code newEnd}. */
    void add(int length, long newEnd, long timestampMillis) {
        bytes += length;
        end = newEnd;
        maxTimestampMillis = Math.max(maxTimestampMillis, timestampMillis);
    }

    /** Sets the end offset, which may leave a gap after the last batch. */
    void end(long offset) {
        end = offset;
    }

    /** Seals the active extent and returns it. */
    LogExtent seal() {
        var done = new LogExtent(base, end, bytes, maxTimestampMillis);
        var more = new ArrayList<>(sealed);
        more.add(done);
        sealed = List.copyOf(more);
        base = end;
        bytes = 0;
        maxTimestampMillis = -1;
        return done;
    }

    /**
     * Removes the extents that end at or before {@code offset}. Removes all of them if it is the
     * log's end offset.
     */
    void dropBelow(long offset) {
        sealed = sealed.stream().filter(extent -> extent.endOffset() > offset).toList();
        if (offset >= end) {
            base = end;
            bytes = 0;
            maxTimestampMillis = -1;
        }
    }

    /**
     * Removes the extents that end after {@code offset}, and starts an empty active extent after
     * the remaining ones.
     */
    void cut(long offset) {
        for (LogExtent extent : sealed) {
            if (extent.endOffset() > offset) {
                base = Math.min(base, extent.baseOffset());
            }
        }
        base = Math.min(base, offset);
        sealed = sealed.stream().filter(extent -> extent.endOffset() <= offset).toList();
        end = base;
        bytes = 0;
        maxTimestampMillis = -1;
    }

    /** Returns the sealed extents that overlap a range. */
    List<LogExtent> within(long from, long to) {
        return sealed.stream()
                .filter(extent -> extent.endOffset() > from && extent.baseOffset() < to)
                .toList();
    }

    /**
     * Replaces the sealed extents {@code old} with {@code fresh}. Returns false if the old ones are
     * no longer present.
     */
    boolean swap(List<LogExtent> old, List<LogExtent> fresh) {
        int at = sealed.indexOf(old.getFirst());
        boolean same =
                at >= 0
                        && at + old.size() <= sealed.size()
                        && sealed.subList(at, at + old.size()).equals(old);
        if (same) {
            var swapped = new ArrayList<>(sealed);
            swapped.subList(at, at + old.size()).clear();
            swapped.addAll(at, fresh);
            sealed = List.copyOf(swapped);
        }
        return same;
    }

    /** Returns the base offset of the first extent. */
    long firstBase() {
        return sealed.isEmpty() ? base : sealed.getFirst().baseOffset();
    }

    /** Returns the base offset of the active extent. */
    long growingBase() {
        return base;
    }

    /** Returns true if the active extent is not empty and starts below {@code offset}. */
    boolean growsBelow(long offset) {
        return base < end && base < offset;
    }

    List<LogExtent> list() {
        var all = new ArrayList<>(sealed);
        if (base < end) {
            all.add(new LogExtent(base, end, bytes, maxTimestampMillis));
        }
        return all;
    }

    static byte[] encode(LogExtent extent) {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(extent.endOffset())
                .putLong(extent.sizeBytes())
                .putLong(extent.maxTimestampMillis())
                .array();
    }

    static LogExtent decode(long base, byte[] value) {
        ByteBuffer from = ByteBuffer.wrap(value);
        return new LogExtent(base, from.getLong(), from.getLong(), from.getLong());
    }
}
