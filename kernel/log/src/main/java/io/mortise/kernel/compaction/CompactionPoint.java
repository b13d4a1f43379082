// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.compaction;

import java.nio.ByteBuffer;

/**
 * The progress of a log's compaction.
 *
 * @param start the log start offset at the time of the compaction
 * @param end the end of the compacted range, in which each key occurs once
 * @param bytes the size of the compacted range
 * @param lastHorizonMillis the time at which all tombstones and markers in the range can be
 *     removed, or -1 if there are none
 */
public record CompactionPoint(long start, long end, long bytes, long lastHorizonMillis) {
    private static final int ENCODED_BYTES = 4 * Long.BYTES;

    /** Returns the point of a log that starts at {@code start} and has not been compacted. */
    public static CompactionPoint none(long start) {
        return new CompactionPoint(start, start, 0, -1);
    }

    public byte[] encode() {
        return ByteBuffer.allocate(ENCODED_BYTES)
                .putLong(start)
                .putLong(end)
                .putLong(bytes)
                .putLong(lastHorizonMillis)
                .array();
    }

    public static CompactionPoint decode(ByteBuffer source) {
        return new CompactionPoint(
                source.getLong(), source.getLong(), source.getLong(), source.getLong());
    }

    /** Returns this point adjusted to a log that now starts at {@code logStart}. */
    public CompactionPoint after(long logStart) {
        if (logStart <= start) {
            return this;
        }
        if (logStart >= end) {
            return none(logStart);
        }
        long left = (long) (bytes * ((double) (end - logStart) / (end - start)));
        return new CompactionPoint(logStart, end, left, lastHorizonMillis);
    }
}
