// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** An open log. See {@link StorageEngine} for the rules on threading and failures. */
@ConsumerType
public interface LogStorage extends AutoCloseable {
    /**
     * Appends complete batches whose offsets and leader epoch are already set. Called only on the
     * engine's writer thread.
     *
     * @param leaderEpoch the epoch of the leader that assigned the offsets
     * @param baseOffset the base offset of the first batch. It must equal {@link #endOffset}, and
     *     the engine must check this and refuse a gap
     * @param endOffset the offset after the last record of the last batch
     * @param batches one or more consecutive v2 record batches. The buffer is borrowed, so the
     *     engine must copy or write it before returning
     */
    void append(int leaderEpoch, long baseOffset, long endOffset, ByteBuffer batches)
            throws IOException;

    /**
     * Reads complete batches, starting with the batch that contains {@code offset}. If that offset
     * is in a gap (see {@link #replace}), the slice starts with the next batch. If there is no such
     * batch below {@code min(limit, endOffset)}, the slice is empty and has that value as its next
     * offset.
     *
     * @param limit no batch whose base offset is at or above this offset is returned
     * @param maxBytes the maximum size of the slice, except that the first batch is returned
     *     regardless of its size
     * @return a slice that the caller must close
     * @throws OffsetOutOfRangeException if the offset is below {@link #startOffset} or above {@link
     *     #endOffset}
     * @throws CorruptLogException if the data at the offset fails its integrity check. Corrupt data
     *     is never returned
     * @throws LogFailedException if the log has failed earlier and must be reopened
     */
    LogSlice read(long offset, long limit, int maxBytes) throws IOException;

    /** Returns the first offset that can be read. */
    long startOffset();

    /** Returns the offset after the last appended record. */
    long endOffset();

    /**
     * Returns the ranges that the engine can delete as units, in offset order and with the active
     * range last. They are used for retention and as the first step of a search by timestamp.
     */
    List<LogExtent> extents();

    /**
     * Changes the durability and the extent size of the open log. The durability applies from the
     * next append on.
     */
    void configure(LogConfig config) throws IOException;

    /**
     * Deletes every batch whose last offset is at or above {@code offset}. The change is durable
     * when this method returns.
     */
    void truncate(long offset) throws IOException;

    /**
     * Advances the start offset to {@code offset} and frees the storage that is entirely below it.
     * The change is durable when this method returns.
     */
    void advanceStart(long offset) throws IOException;

    /**
     * Replaces all batches in a range with other batches, for key compaction. The start and end
     * offsets of the log do not change, and open slices keep the old data. This may be called from
     * any thread, concurrently with appends and reads, but by only one caller per log at a time.
     *
     * <p>The replacement is atomic: after a crash, the range contains either all old or all new
     * batches. The new batches are durable when this method returns. After an {@link IOException},
     * either the old batches remain, or the log has failed and contains the old or the new batches
     * when it is reopened.
     *
     * <p>The engine may rewrite other data in the extents that the range touches, so callers should
     * choose ranges of whole {@link #extents} where possible.
     *
     * @param from the first offset of the range. It must be a batch boundary at or above the base
     *     offset of the first extent
     * @param to the offset after the range. It must be a batch boundary at or below the last forced
     *     end offset, or the last flushed end offset if the log's durability is lower than {@code
     *     DISK}
     * @param batches borrowed buffers, each with one or more complete, consecutive v2 record
     *     batches. All batches are within the range and in ascending order, with gaps where offsets
     *     were removed. An empty list deletes all batches in the range
     * @throws IllegalArgumentException if the batches or the range violate these rules. The log is
     *     then unchanged
     */
    void replace(long from, long to, List<ByteBuffer> batches) throws IOException;

    @Override
    void close() throws IOException;
}
