// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogFailedException;
import io.mortise.storage.segment.Overlay.Piece;
import io.mortise.storage.segment.file.Checkpoint;
import io.mortise.storage.segment.file.Checkpoint.Cut;
import io.mortise.storage.segment.file.Checkpoint.Packed;
import io.mortise.storage.segment.file.ExtentFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The state of one log. Locks are taken in this order: {@link #reshapeLock} (to remove extents,
 * except when the log is deleted), the engine's round lock, {@link #copyLock} (to move data between
 * the commit log and extent files), and {@link #lock} (guards this state, and covers almost no
 * I/O).
 */
final class SegmentLog {
    final long number;
    final LogId id;
    final ReentrantLock lock = new ReentrantLock();
    final ReentrantLock copyLock = new ReentrantLock();
    final ReentrantLock reshapeLock = new ReentrantLock();

    /** The extents in offset order. Never empty; the last one is active and receives appends. */
    final ArrayList<Extent> extents = new ArrayList<>();

    /** The appended data that is not yet written to any file. */
    final ArrayList<Chunk> staged = new ArrayList<>();

    /** The extents whose files have unforced bytes. */
    final ArrayList<Extent> dirty = new ArrayList<>();

    /**
     * The extents that a replacement removed and whose files are not yet deleted. Used only under
     * the reshape lock or while the log is closed.
     */
    final ArrayDeque<Extent> replaced = new ArrayDeque<>();

    final Streaming streaming = new Streaming();

    /** True if the log is part of the current round. Written under the round lock. */
    volatile boolean inRound;

    /** The end offset before the current round. */
    long roundBase;

    /** The number of bytes appended in the current round. */
    int roundBytes;

    /** True if the current round writes this log's data to its extent files. */
    boolean roundOwn;

    /** True if the settings allow direct I/O for this log. */
    boolean allowsDirect;

    /** True if the current round writes this log's data with direct I/O. */
    boolean roundDirect;

    /**
     * The offset from which a running or failed truncation has invalidated frames. Readers stop
     * there. Written under both the round lock and this log's lock.
     */
    long voidFrom = Long.MAX_VALUE;

    long startOffset;
    long endOffset;
    int leaderEpoch;
    Durability durability = Durability.DISK;
    int extentBytes = 64 << 20;
    boolean open;

    /** The number of bytes that are stored in the commit log or in packs. */
    long overlaidBytes;

    /** True if a new extent was started since background work last checked. */
    volatile boolean rolled;

    /** The failure that makes the log unavailable until it is reopened, or null. */
    volatile @Nullable IOException failure;

    /** True if the log was deleted. Readers that still hold a reference to it are rejected. */
    private boolean deleted;

    /** The failure that prevented the log's recovery, or null. */
    @Nullable IOException broken;

    /** The retained state of a log that is {@link #broken}. */
    @Nullable Unrecovered unrecovered;

    SegmentLog(long number, LogId id, long startOffset) {
        this.number = number;
        this.id = id;
        this.startOffset = startOffset;
        this.endOffset = startOffset;
    }

    String name() {
        return id.toString();
    }

    long startOffset() {
        lock.lock();
        try {
            return startOffset;
        } finally {
            lock.unlock();
        }
    }

    long endOffset() {
        lock.lock();
        try {
            return endOffset;
        } finally {
            lock.unlock();
        }
    }

    List<LogExtent> describeExtents() {
        lock.lock();
        try {
            var described = new ArrayList<LogExtent>(extents.size());
            for (Extent extent : extents) {
                described.add(extent.describe());
            }
            return described;
        } finally {
            lock.unlock();
        }
    }

    void open(int epoch, LogConfig config) {
        lock.lock();
        try {
            open = true;
            leaderEpoch = Math.max(leaderEpoch, epoch);
            durability = config.durability();
            extentBytes = config.extentBytes();
        } finally {
            lock.unlock();
        }
    }

    void requireHealthy() throws IOException {
        IOException cause = failure;
        if (cause != null) {
            throw new LogFailedException(
                    where()
                            + " has failed and must be reopened, which the broker does"
                            + " automatically: "
                            + cause.getMessage()
                            + "; acknowledged records are kept; if the log fails again, check the"
                            + " disk",
                    cause);
        }
    }

    /** Describes the log, its active file and its end offset, for messages. */
    String where() {
        lock.lock();
        try {
            return "log "
                    + name()
                    + " (file '"
                    + (extents.isEmpty() ? ExtentFile.DIRECTORY : active().name.path())
                    + "' or the commit log) at offset "
                    + endOffset;
        } finally {
            lock.unlock();
        }
    }

    void voidFrom(long offset) {
        lock.lock();
        try {
            voidFrom = offset;
        } finally {
            lock.unlock();
        }
    }

    /** Marks the log as deleted, which stops reads before its extents are removed one by one. */
    void delete() {
        lock.lock();
        try {
            deleted = true;
            releaseUnrecovered();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the retained state of a log that could not be recovered. */
    LogSeed kept() {
        lock.lock();
        try {
            if (unrecovered == null) {
                throw new IllegalStateException(
                        "log " + name() + " was recovered, so it has no retained recovery state");
            }
            return unrecovered.seed();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the offset of an unrecovered log's incomplete truncation, or {@link Long#MAX_VALUE}
     * if there is none.
     */
    long unfinishedCut() {
        lock.lock();
        try {
            return unrecovered == null ? Long.MAX_VALUE : unrecovered.unfinishedCut();
        } finally {
            lock.unlock();
        }
    }

    /** Releases the pieces that were retained for a log that could not be recovered. */
    void releaseUnrecovered() {
        lock.lock();
        try {
            if (unrecovered != null) {
                unrecovered.overlay.clear();
            }
        } finally {
            lock.unlock();
        }
    }

    boolean deleted() {
        lock.lock();
        try {
            return deleted;
        } finally {
            lock.unlock();
        }
    }

    /** Returns true if {@code offset} can be read. Called under the lock. */
    boolean serves(long offset) {
        return failure == null
                && !deleted
                && offset >= startOffset
                && offset < Math.min(endOffset, voidFrom);
    }

    /** Throws if the log was deleted, as for a closed log. Called under the lock. */
    void requireNotDeleted() {
        if (deleted) {
            throw new IllegalStateException("log " + name() + " was deleted");
        }
    }

    /** Returns the base offset of the first extent, which is at or below the start offset. */
    long firstOffset() {
        lock.lock();
        try {
            return extents.getFirst().baseOffset();
        } finally {
            lock.unlock();
        }
    }

    /** Starts a new extent for the next append if {@code extent} is the active one. */
    void roll(Extent extent) {
        lock.lock();
        try {
            if (active() == extent) {
                extents.add(new Extent(number, endOffset));
            }
        } finally {
            lock.unlock();
        }
    }

    Extent active() {
        return extents.getLast();
    }

    /**
     * Rejects an append unless it consists of complete batches that continue the log. Changes no
     * state.
     */
    void check(int epoch, long base, long end, ByteBuffer batches) {
        if (epoch < leaderEpoch) {
            throw new IllegalArgumentException(
                    "log "
                            + name()
                            + " has leader epoch "
                            + leaderEpoch
                            + ", but the append has the older epoch "
                            + epoch);
        }
        long next = endOffset;
        int at = batches.position();
        int limit = batches.limit();
        while (base == endOffset
                && limit - at >= BatchHeader.SIZE
                && BatchHeader.baseOffset(batches, at) == next
                && BatchHeader.sizeInBytes(batches, at) >= BatchHeader.SIZE
                && BatchHeader.sizeInBytes(batches, at) <= limit - at
                && BatchHeader.magic(batches, at) == 2) {
            next = BatchHeader.lastOffset(batches, at) + 1;
            at += BatchHeader.sizeInBytes(batches, at);
        }
        if (base != endOffset || at != limit || next != end) {
            throw new IllegalArgumentException(
                    "log "
                            + name()
                            + " ends at offset "
                            + endOffset
                            + " and rejects an append of offsets "
                            + base
                            + " to "
                            + end
                            + ": its batches must continue the log and fill that range, and are"
                            + " valid up to offset "
                            + next);
        }
    }

    /**
     * Returns the extent for the next {@code bytes}, and starts a new one if the active extent is
     * full.
     */
    Extent extentFor(int bytes) {
        Extent active = active();
        if (active.size > 0 && (long) active.size + bytes > extentBytes) {
            active = new Extent(number, endOffset);
            extents.add(active);
            rolled = true;
        }
        return active;
    }

    /** Returns the extent that holds {@code offset}, which must be below the end offset. */
    Extent extentOf(long offset) {
        int low = 0;
        int high = extents.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (extents.get(middle).baseOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return extents.get(low);
    }

    /** Copies the next batches into a chunk. */
    void stage(ByteBuffer batches, int epoch, long end, StagingPool pool) {
        int bytes = batches.remaining();
        Extent extent = extentFor(bytes);
        Chunk chunk = staged.isEmpty() ? null : staged.getLast();
        if (chunk == null || !chunk.takes(extent, bytes)) {
            chunk = pool.take(bytes, chunk == null);
            chunk.begin(extent, extent.size, endOffset);
            staged.add(chunk);
        }
        chunk.append(batches, epoch, end);
        appended(extent, batches, epoch, end);
    }

    /** Marks all blocks as unverified, so that the next read checks them again. */
    void forgetVerified() {
        lock.lock();
        try {
            extents.forEach(extent -> extent.verified = new BitSet());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns true if the active extent has a file that needs more preallocated space. Called under
     * the lock.
     */
    boolean needsPreallocation() {
        return failure == null
                && broken == null
                && !deleted
                && active().hasFile
                && active().needsPreallocation(extentBytes);
    }

    /** Returns true if the active extent's file is open and has not been used recently. */
    boolean isIdle() {
        lock.lock();
        try {
            return failure == null && active().isIdle();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Closes the active extent's file if it has not been used recently. Called under the round
     * lock.
     */
    void restGrowing() throws IOException {
        if (!reshapeLock.tryLock()) {
            return;
        }
        lock.lock();
        try {
            if (failure == null && active().isIdle()) {
                active().closeIdleActiveFile();
            }
        } finally {
            lock.unlock();
            reshapeLock.unlock();
        }
    }

    /**
     * Closes the idle files of sealed extents. Does nothing while a replacement needs the open
     * files.
     */
    void rest() {
        if (!reshapeLock.tryLock()) {
            return;
        }
        lock.lock();
        try {
            extents.forEach(Extent::closeIfIdle);
        } finally {
            lock.unlock();
            reshapeLock.unlock();
        }
    }

    /** Returns the first known batch boundary after {@code position} in an extent. */
    Place nextKnown(Extent extent, int position) {
        lock.lock();
        try {
            SparseIndex index = extent.index;
            int next = index == null ? 0 : index.floorPosition(position) + 1;
            Place known =
                    index != null && next < index.count
                            ? new Place(index.offsets[next], index.positions[next])
                            : new Place(extent.endOffset, extent.size);
            for (int i = 0; index != null && i < extent.overlay.count(); i++) {
                Piece piece = extent.overlay.get(i);
                if (piece.position() > position) {
                    boolean first = piece.base() < known.offset();
                    return first ? new Place(piece.base(), piece.position()) : known;
                }
            }
            return known;
        } finally {
            lock.unlock();
        }
    }

    /** Updates the log's state for appended batches, wherever their bytes are stored. */
    void appended(Extent extent, ByteBuffer batches, int epoch, long end) {
        roundBytes = (int) Math.min(Integer.MAX_VALUE, (long) roundBytes + batches.remaining());
        if (extent.size == 0 && allowsDirect) {
            extent.expectDirectWrites();
        }
        extent.add(batches, end);
        endOffset = end;
        leaderEpoch = epoch;
    }

    /** Records that a round or a copy has written the extent's file up to {@code to}. */
    void wrote(Extent extent, int to) {
        if (extent.wrote(to)) {
            dirty.add(extent);
        }
    }

    /** Records a piece that is now stored in the commit log or a pack. */
    void overlaid(Extent extent, Piece piece) {
        extent.overlay.add(piece);
        overlaidBytes += piece.length();
    }

    void dropStaged(StagingPool pool) {
        staged.forEach(pool::give);
        staged.clear();
    }

    void recountOverlay() {
        overlaidBytes = 0;
        for (Extent extent : extents) {
            overlaidBytes += extent.overlay.bytes();
        }
    }

    /** Returns the position below which the extent's bytes are in files rather than staged. */
    int unstagedEnd(Extent extent) {
        for (Chunk chunk : staged) {
            if (chunk.extent == extent) {
                return chunk.position;
            }
        }
        return extent.size;
    }

    /** Returns true if the file name of a sealed extent is not yet durable. */
    boolean hasUnforcedName() {
        lock.lock();
        try {
            for (Extent extent : extents) {
                if (extent.seal != null && !extent.nameForced) {
                    return true;
                }
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    Checkpoint.Entry checkpoint() {
        lock.lock();
        try {
            return unrecovered == null
                    ? new Checkpoint.Entry(number, id, startOffset, cut(), packed())
                    : unrecovered.checkpoint();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the ranges of this log that are stored in packs. */
    private List<Packed> packed() {
        var packed = new ArrayList<Packed>();
        for (Extent extent : extents) {
            packed.addAll(Unrecovered.packed(extent.overlay, extent.maxTimestampMillis));
        }
        return packed;
    }

    /**
     * Returns the point up to which recovery may trust the extent files. It never lies beyond an
     * unsealed extent, because recovery would then not know that extent's end, and would have to
     * read all of it.
     */
    private Cut cut() {
        Cut whole = Cut.NONE;
        for (Extent extent : extents) {
            boolean ends =
                    extent.nameForced
                            && extent.overlay.isEmpty()
                            && extent.forcedEnd >= extent.size;
            if (!ends) {
                return cutWithin(extent, whole);
            }
            whole =
                    new Cut(
                            extent.baseOffset(),
                            extent.size,
                            extent.endOffset,
                            extent.maxTimestampMillis);
            if (extent.seal == null) {
                return whole;
            }
        }
        return whole;
    }

    private static Cut cutWithin(Extent extent, Cut before) {
        SparseIndex index = extent.requireIndex();
        int durable = extent.nameForced ? extent.forcedEnd : 0;
        if (!extent.overlay.isEmpty()) {
            durable = Math.min(durable, extent.overlay.get(0).position());
        }
        if (durable == 0 || index.count == 0) {
            return before;
        }
        int entry = index.floorPosition(durable);
        return new Cut(
                extent.baseOffset(),
                index.positions[entry],
                index.offsets[entry],
                extent.maxTimestampMillis);
    }
}
