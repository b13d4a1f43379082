// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.storage.LogExtent;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/** A partition whose records can be deleted before its retention ends. */
public interface ReclaimablePartition extends Partition {
    /**
     * Sets a callback that runs on the reader's thread for each {@link #read} and {@link
     * #readCached}.
     *
     * @param watcher the callback, or null to remove it
     */
    void watchReads(@Nullable Runnable watcher);

    /** Returns the extents that are no longer appended to, oldest first. */
    List<LogExtent> closedExtents();

    /** Returns all extents, oldest first. The last one receives the appends. */
    List<LogExtent> extents();

    /**
     * Applies the topic's size limit and frees deleted records now, without waiting for their
     * extent to fill. It may copy up to one extent, and may block.
     */
    void shrink() throws IOException;

    /** Deletes the records below an offset, as far as no hold or backup needs them. May block. */
    void reclaimBelow(long offset);

    /**
     * Deletes the batches of an extent that contain none of the given offsets, if that frees at
     * least half of it. The other records keep their offsets. May block.
     *
     * @param extent an extent whose records are all stable. The active one is closed by the rewrite
     * @param needed in ascending order
     * @return false if a hold or a backup prevents it for now
     */
    boolean reclaimWithin(LogExtent extent, long[] needed) throws IOException;
}
