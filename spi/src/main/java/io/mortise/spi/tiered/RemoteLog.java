// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

import io.mortise.spi.storage.LogExtent;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * An immutable version of a log in an object store. A change writes new objects, each with an
 * {@link ObjectName}, and deletes none. Thread-safe; all methods may block.
 */
public interface RemoteLog {
    /**
     * A new version, and the keys of this one that it no longer needs.
     *
     * @param dropsMore true if there are more such keys, which only a listing finds
     */
    record Revision(Manifest manifest, List<String> droppedKeys, boolean dropsMore) {}

    /**
     * Returns batches from the first that ends after {@code offset}, which may exceed {@code
     * maxBytes}. The result is empty if none of those begins below {@code limit}. It must not be
     * modified.
     *
     * @throws io.mortise.spi.storage.CorruptLogException if the batches repeatedly fail their
     *     checksum
     */
    ByteBuffer read(long offset, long limit, int maxBytes) throws IOException;

    /**
     * Like {@link #read}, but the result is empty unless the block is cached and fits into {@code
     * maxBytes}.
     */
    default ByteBuffer readCached(long offset, long limit, int maxBytes) throws IOException {
        return ByteBuffer.allocate(0);
    }

    /** Returns the first block that ends after an offset and reaches a timestamp, or null. */
    @Nullable LogExtent findBlock(long offset, long timestampMillis) throws IOException;

    /** Returns the end of the first object that ends after an offset, or {@link Long#MAX_VALUE}. */
    long objectEnd(long offset) throws IOException;

    /**
     * Returns the end of the leading objects that are older than a time or fit into a number of
     * bytes, or -1 if there are none.
     */
    long endOfExpired(long beforeMillis, long excessBytes) throws IOException;

    /**
     * Replaces the batches of a range, or appends if the log has none from {@code from} on.
     *
     * @param batches a borrowed heap buffer with batches of that range in order; may be empty
     */
    Revision replace(long from, long to, ByteBuffer batches, long epoch) throws IOException;

    /** Drops the objects that end at or below an offset. */
    Revision trim(long offset, long epoch) throws IOException;

    /** Returns the first object of a range that the store lacks in whole or in part, or null. */
    @Nullable LogExtent findMissing(long from, long to) throws IOException;

    /** Visits the keys of the manifest, its pages and its data objects. */
    void forEachKey(Consumer<String> visitor) throws IOException;

    /**
     * Reads all objects without the caches, reports those that are missing or damaged, and returns
     * their number.
     */
    long check(Consumer<String> problems) throws IOException;
}
