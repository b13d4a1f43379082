// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.LogId;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.storage.segment.file.BatchSearch;
import io.mortise.storage.segment.file.BatchWalk;
import io.mortise.storage.segment.file.Checkpoint.Cut;
import io.mortise.storage.segment.file.EpochRuns;
import io.mortise.storage.segment.file.FrameFile;
import io.mortise.storage.segment.file.PackFile;

import java.io.IOException;
import java.util.List;
import java.util.TreeMap;

/**
 * The state of a log according to the checkpoint and the commit log, before recovery reads its
 * extent files.
 */
final class LogSeed {
    /**
     * A data frame.
     *
     * @param epoch the leader epoch of the last append in the frame
     * @param batchEpoch the leader epoch that all its batches share, or {@link EpochRuns#UNKNOWN}
     */
    record DataFrame(
            FrameFile file,
            long filePosition,
            int length,
            long base,
            long end,
            int epoch,
            int batchEpoch,
            long maxTimestamp) {}

    final long number;
    final LogId id;
    long startOffset;
    int leaderEpoch;

    /**
     * The point up to which extent files are trusted. Reset if a later truncation below it may have
     * changed them.
     */
    Cut cut;

    /**
     * The offset of a truncation that is not known to have completed, or {@link Long#MAX_VALUE}.
     * Data missing from this offset on does not count as damage.
     */
    long voidFrom = Long.MAX_VALUE;

    /** The log's data frames by base offset. */
    final TreeMap<Long, DataFrame> frames = new TreeMap<>();

    LogSeed(long number, LogId id, long startOffset, Cut cut) {
        this.number = number;
        this.id = id;
        this.startOffset = startOffset;
        this.cut = cut;
    }

    /** Adds a data frame, unless a pack holds a longer range with the same base offset. */
    void data(DataFrame found) {
        DataFrame old = frames.put(found.base, found);
        if (old != null && old.file instanceof PackFile && old.end > found.end) {
            frames.put(found.base, old);
        }
        leaderEpoch = Math.max(leaderEpoch, found.epoch);
    }

    /**
     * Records that the log was used after its truncations. This proves that they completed, because
     * a log is used only once its truncated files and their names are durable.
     */
    void markTruncationComplete() {
        voidFrom = Long.MAX_VALUE;
    }

    /** Discards the data from offset {@code end} on in the frames that were added so far. */
    void truncate(long end) throws IOException {
        voidFrom = Math.min(voidFrom, end);
        frames.tailMap(end, true).clear();
        for (DataFrame found : List.copyOf(frames.values())) {
            if (found.end > end) {
                frames.remove(found.base);
                DataFrame shorter = shortened(found, end);
                if (shorter.length > 0) {
                    frames.put(found.base, shorter);
                }
            }
        }
        // Otherwise the file that the checkpoint's cut refers to may have been deleted.
        boolean kept = end >= cut.offset() && end > cut.extentBase();
        cut = kept ? cut : Cut.NONE;
    }

    /**
     * Returns the part of a frame before offset {@code end}. A frame whose batches were replaced
     * may have no batch boundary there; the remaining part is then not used.
     */
    private DataFrame shortened(DataFrame found, long end) throws IOException {
        var walk = walkUpTo(found, end);
        int length = walk.position();
        return new DataFrame(
                found.file,
                found.filePosition,
                length,
                found.base,
                Math.min(walk.offset(), end),
                found.epoch,
                found.batchEpoch,
                found.maxTimestamp);
    }

    /**
     * Returns the offset at which the consecutive frames from {@code from} on end. Stops when it
     * reaches {@code limit}.
     */
    long framedEnd(long from, long limit) {
        long next = from;
        for (DataFrame found = frames.get(from);
                next < limit && found != null;
                found = frames.get(next)) {
            next = found.end;
        }
        return next;
    }

    /** Returns the total size of the consecutive frames from offset {@code from} to {@code to}. */
    int framedBytes(long from, long to) {
        return frames.subMap(from, to).values().stream().mapToInt(DataFrame::length).sum();
    }

    /**
     * Returns the size of the frame's batches before {@code offset}, which must be a boundary
     * between two of them.
     */
    int lengthUpTo(DataFrame found, long offset) throws IOException {
        var walk = walkUpTo(found, offset);
        if (walk.offset() != offset || walk.position() == found.length) {
            throw new CorruptLogException(
                    "log "
                            + id
                            + ": no batch ends at offset "
                            + offset
                            + " in file '"
                            + found.file.shared().file().path()
                            + "' near position "
                            + found.filePosition);
        }
        return walk.position();
    }

    /**
     * Returns a walk at the last batch boundary at or before {@code offset}. If that part is
     * damaged, the walk is at the next valid batch or at the end of the frame.
     */
    private static BatchWalk walkUpTo(DataFrame found, long offset) throws IOException {
        StorageFile file = found.file.shared().file();
        var walk = new BatchWalk(file, found.filePosition, 0, found.base);
        while (walk.offset() < offset) {
            if (!isHeaderTrusted(found, walk)) {
                passDamage(found, file, walk, offset);
            } else if (walk.lastOffset() < offset) {
                walk.advance();
            } else {
                return walk;
            }
        }
        return walk;
    }

    /**
     * Returns true if the current batch is valid, or if the data that follows confirms its header.
     */
    private static boolean isHeaderTrusted(DataFrame found, BatchWalk walk) throws IOException {
        if (!walk.peek(found.length)) {
            return false;
        }
        if (walk.verify()) {
            return true;
        }
        int position = walk.position();
        long offset = walk.offset();
        walk.advance();
        boolean atEnd = walk.position() == found.length;
        boolean follows = atEnd ? walk.offset() == found.end : walk.peek(found.length);
        walk.jump(position, offset);
        return walk.peek(found.length) && follows;
    }

    private static void passDamage(DataFrame found, StorageFile file, BatchWalk walk, long offset)
            throws IOException {
        int from = walk.position() + 1;
        long bad = walk.offset();
        if (!BatchSearch.find(walk, file, found.filePosition, from, found.length, bad, found.end)) {
            walk.jump(found.length, offset);
        }
    }
}
