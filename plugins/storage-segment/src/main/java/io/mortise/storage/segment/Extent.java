// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogExtent;
import io.mortise.storage.segment.file.EpochRuns;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.ExtentFile.Name;
import io.mortise.storage.segment.file.ExtentFile.Seal;
import io.mortise.storage.segment.file.Mark;
import io.mortise.storage.segment.file.SharedFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;

/**
 * A contiguous range of a log. Each batch gets its position in the extent when it is appended,
 * whether its bytes are in a chunk, in the commit log or a pack (the overlay), or in the extent's
 * file. The file is created when the first byte is written to it. Guarded by the log's lock unless
 * noted otherwise.
 */
final class Extent {
    private static final long FIRST_ALLOCATION = 256 << 10;
    private static final long STEP = 1 << 20;
    private static final long MAX_PREALLOCATED_BYTES = 4 << 20;
    private static final int[] NOT_MARKED = {};

    final Name name;
    final Overlay overlay = new Overlay();

    /**
     * The blocks of {@link #index} whose batches have passed their CRCs since the log was opened.
     * Replaced whenever a new index divides the extent differently.
     */
    BitSet verified = new BitSet();

    /**
     * The end of the coarse part: the range that recovery did not scan, and for which the index has
     * only one entry.
     */
    int coarseEnd;

    /** The offset at {@link #coarseEnd}. */
    long coarseEndOffset;

    /** The batch boundaries from the marks that recovery found, in no particular order. */
    int[] marked = NOT_MARKED;

    /** Prevents preallocation, the copier and direct appends from writing at the same time. */
    final ReentrantLock fileLock = new ReentrantLock();

    /**
     * Held by a background thread while it forces the file and records a failure. The operating
     * system reports a failed force only once, and possibly not to the round that forces the same
     * bytes.
     */
    final ReentrantLock backgroundForceLock = new ReentrantLock();

    long endOffset;
    int size;
    long maxTimestampMillis = -1;

    /** The block index. For a sealed extent, null until it is needed. */
    @Nullable SparseIndex index;

    /** The salted CRCs of a sealed extent's blocks, loaded together with the index. */
    int @Nullable [] blockCrcs;

    @Nullable Seal seal;

    /** True if a file with this extent's name may exist, even an incomplete one. */
    boolean named;

    /** True if the extent has a file with a header. */
    boolean hasFile;

    boolean nameForced;

    /** The end of the bytes that were written, or are being written, to the file. */
    int touchedEnd;

    /** The end of the bytes in the file, not counting ranges that the overlay covers. */
    int writtenEnd;

    /** The end of the bytes that are durable in the file. */
    int forcedEnd;

    /** The end of the bytes that are durable, either in the file or in the commit log. */
    int settledEnd;

    /** The number of bytes that were written with direct I/O, and so are not cached. */
    int directBytes;

    /** Null unless the log allowed direct I/O at the extent's first append. */
    private @Nullable AppendedCrcs appendedCrcs;

    private @Nullable SharedFile file;
    private volatile long allocated;

    /**
     * The CRC of the span: the bytes that were written to the file and not yet forced. The span's
     * mark is written at the next flush.
     */
    private final CRC32C spanCrc = new CRC32C();

    private int spanDurable;
    private int spanFrom;
    private int spanTo;
    private boolean unmarked;

    /** True if the file was used since the last call of {@link #closeIfIdle}. */
    private boolean used;

    /** True if the file was closed for being idle before it was sealed. */
    private boolean rested;

    long markSequence;

    /** The leader epochs of all batches. Used until the extent is sealed. */
    EpochRuns epochs = EpochRuns.NONE;

    /** True if the log before this extent was durable when the extent was first written. */
    boolean follows;

    Extent(long log, long baseOffset) {
        name = new Name(log, baseOffset);
        endOffset = baseOffset;
        index = new SparseIndex(2);
    }

    /** Creates the extent for a sealed file that was found on disk. */
    static Extent sealed(Name name, Seal seal) {
        var extent = new Extent(name.log(), name.baseOffset());
        extent.seal = seal;
        extent.endOffset = seal.endOffset();
        extent.size = seal.size();
        extent.maxTimestampMillis = seal.maxTimestampMillis();
        extent.index = null;
        extent.nameForced = true;
        extent.ownedUpTo(seal.size());
        return extent;
    }

    /**
     * Records that all bytes below {@code end} are durable in the file. The file's name may not be
     * durable yet.
     */
    void ownedUpTo(int end) {
        named = true;
        hasFile = true;
        touchedEnd = end;
        writtenEnd = end;
        forcedEnd = end;
    }

    long baseOffset() {
        return name.baseOffset();
    }

    LogExtent describe() {
        return new LogExtent(name.baseOffset(), endOffset, size, maxTimestampMillis);
    }

    boolean dirty() {
        return forcedEnd < writtenEnd;
    }

    /** Updates the index, timestamp, epochs and size for batches that are appended. */
    void add(ByteBuffer batches, long end) {
        SparseIndex entries = requireIndex();
        int first = batches.position();
        int limit = batches.limit();
        for (int at = first; at < limit; at += BatchHeader.sizeInBytes(batches, at)) {
            int position = size + at - first;
            if (appendedCrcs != null) {
                ByteBuffer batch = batches.slice(at, BatchHeader.sizeInBytes(batches, at));
                appendedCrcs.add(batch, position, entries.begins(position));
            }
            entries.batch(BatchHeader.baseOffset(batches, at), position);
            maxTimestampMillis =
                    Math.max(maxTimestampMillis, BatchHeader.maxTimestamp(batches, at));
        }
        noteEpochs(batches, size);
        size += limit - first;
        endOffset = end;
    }

    /** Computes block CRCs from the next append on. The extent must be empty. */
    void expectDirectWrites() {
        appendedCrcs = new AppendedCrcs();
    }

    /**
     * Returns the unsalted CRCs of all blocks if they are known and most of the file is not cached.
     * Otherwise returns null.
     */
    int @Nullable [] crcsOfUncachedBlocks() {
        return appendedCrcs == null || directBytes <= size / 2 ? null : appendedCrcs.of(size);
    }

    /** Records the leader epochs of batches that are about to be stored at {@code position}. */
    void noteEpochs(ByteBuffer batches, int position) {
        int first = batches.position();
        for (int at = first; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
            epochs = epochs.with(position + at - first, BatchHeader.leaderEpoch(batches, at));
        }
    }

    /** Returns the index. The extent must be unsealed, or its index must have been loaded. */
    SparseIndex requireIndex() {
        SparseIndex entries = index;
        if (entries == null) {
            throw new IllegalStateException("the index of " + name.path() + " is not loaded");
        }
        return entries;
    }

    /** Returns the extent's file, or null if it is not open. */
    @Nullable SharedFile opened() {
        used = true;
        return file;
    }

    /** Returns the extent's file, opening or creating it if necessary. */
    SharedFile open(FileLayer files) throws IOException {
        used = true;
        SharedFile opened = file;
        if (opened == null) {
            named = true;
            StorageFile raw = openRaw(files);
            if (raw == null) {
                throw new CorruptLogException(
                        "file '"
                                + name.path()
                                + "', which holds offsets "
                                + baseOffset()
                                + " to "
                                + (endOffset - 1)
                                + ", has lost its header; "
                                + DamageLog.REMEDY,
                        name.path(),
                        baseOffset(),
                        endOffset);
            }
            opened = new SharedFile(raw);
            file = opened;
            allocated = raw.size();
            hasFile = true;
        }
        return opened;
    }

    /**
     * Opens or creates the file. The header of a file that was closed for being idle is not checked
     * again; the next startup detects any damage to it.
     */
    private @Nullable StorageFile openRaw(FileLayer files) throws IOException {
        if (!hasFile) {
            return ExtentFile.create(files, name.path(), name);
        }
        return rested ? files.open(name.path(), OpenMode.WRITE) : ExtentFile.open(files, name);
    }

    /** Returns true if {@code offset} is in the part of the extent that is not indexed yet. */
    boolean isCoarseAt(long offset) {
        return coarseEnd > 0 && requireIndex().positions[requireIndex().floor(offset)] < coarseEnd;
    }

    /**
     * Returns the greatest position in {@link #marked} below {@code position}, or 0 if there is
     * none.
     */
    int markedBefore(int position) {
        int last = 0;
        for (int each : marked) {
            last = each < position ? Math.max(last, each) : last;
        }
        return last;
    }

    /** Loads the index of a sealed extent. */
    SparseIndex index(SegmentLog log, FileLayer files) throws IOException {
        SparseIndex entries = index;
        Seal sealed = seal;
        if (entries == null && sealed != null) {
            entries = new SparseIndex(sealed.blocks());
            int[] crcs = new int[sealed.blocks()];
            if (!ExtentFile.index(
                    open(files).file(), name, sealed, entries.offsets, entries.positions, crcs)) {
                throw DamagedRangeException.index(log, this);
            }
            entries.count = sealed.blocks();
            blockCrcs = crcs;
            index = entries;
        }
        return requireIndex();
    }

    /**
     * Replaces the index with a finer one.
     *
     * @param passed the blocks that were verified while the new index was built
     */
    void reindex(SparseIndex finer, int @Nullable [] crcs, BitSet passed) {
        index = finer;
        blockCrcs = crcs;
        verified = passed;
        coarseEnd = 0;
        appendedCrcs = null;
    }

    /**
     * Records that the file was written up to {@code to}. Returns true if this made the extent
     * dirty.
     */
    boolean wrote(int to) {
        boolean clean = !dirty();
        writtenEnd = Math.max(writtenEnd, to);
        return clean && dirty();
    }

    /**
     * Returns true if a write at {@code position} would not continue the unforced span, and so
     * needs a separate mark.
     */
    boolean spanBreaksAt(int position) {
        return spanTo > forcedEnd && position != spanTo;
    }

    /**
     * Adds bytes that are being written to the span that the next mark covers.
     *
     * @return true if they are the first bytes since the last mark
     */
    boolean span(ByteBuffer[] bytes, int position, int to) {
        boolean first = !unmarked;
        unmarked = true;
        if (spanTo <= forcedEnd) {
            spanDurable = forcedEnd;
            spanFrom = position;
            spanCrc.reset();
        }
        spanTo = to;
        for (ByteBuffer each : bytes) {
            spanCrc.update(each.duplicate());
        }
        return first;
    }

    /** Records that the span is durable. */
    void spanForced() {
        forced(spanTo);
    }

    /** Returns the mark for the bytes written since the last mark, or null if there are none. */
    @Nullable Mark pendingMark() {
        if (!unmarked) {
            return null;
        }
        unmarked = false;
        int crc = (int) spanCrc.getValue();
        return new Mark(
                ++markSequence, follows, settledEnd, spanDurable, spanFrom, spanTo, crc, epochs);
    }

    /** Returns the mark for a run of batches that was copied into the file. */
    Mark mark(int from, int to, int crc) {
        return new Mark(++markSequence, follows, settledEnd, forcedEnd, from, to, crc, epochs);
    }

    /** Records that the file was forced up to {@code to}. */
    void forced(int to) {
        forcedEnd = Math.max(forcedEnd, to);
    }

    /**
     * Preallocates the file up to {@code to} before a DISK round writes there, so that the force
     * changes no file metadata. Called without the log's lock.
     */
    void allocate(StorageFile raw, int to, int extentBytes) throws IOException {
        long needed = (long) ExtentFile.DATA + to;
        if (needed <= allocated) {
            return;
        }
        fileLock.lock();
        try {
            long step = Math.min(Math.max(allocated, FIRST_ALLOCATION), STEP);
            grow(raw, Math.max(needed, Math.min(allocated + step, greatest(extentBytes))));
        } finally {
            fileLock.unlock();
        }
    }

    /**
     * Writes the extent's last bytes with direct I/O. Called without the log's lock.
     *
     * @return false if direct I/O is not available, in which case nothing was written
     */
    boolean appendDirect(StorageFile raw, ByteBuffer[] payloads, int position, int to)
            throws IOException {
        fileLock.lock();
        try {
            if (!raw.appendDirect(payloads, (long) ExtentFile.DATA + position)) {
                return false;
            }
            allocated = Math.max(allocated, (long) ExtentFile.DATA + to);
            return true;
        } finally {
            fileLock.unlock();
        }
    }

    private void grow(StorageFile raw, long target) throws IOException {
        if (target > allocated) {
            raw.allocate(target);
            allocated = target;
        }
    }

    private static long greatest(int extentBytes) {
        return (long) ExtentFile.DATA + extentBytes;
    }

    /**
     * Returns true if more space should be preallocated in the background. Called under the log's
     * lock or by the writer.
     */
    boolean needsPreallocation(int extentBytes) {
        long free = allocated - ExtentFile.DATA - touchedEnd;
        return free < Math.min(touchedEnd, MAX_PREALLOCATED_BYTES) / 2
                && allocated < greatest(extentBytes);
    }

    /**
     * Returns the file size to preallocate: twice the written size, within limits. Called under the
     * log's lock.
     */
    long roomAhead(int extentBytes) {
        long ahead = Math.max(FIRST_ALLOCATION, Math.min(touchedEnd, MAX_PREALLOCATED_BYTES));
        return Math.min(greatest(extentBytes), ExtentFile.DATA + touchedEnd + ahead);
    }

    /**
     * Preallocates one step towards {@code target} in the background. Called without the log's
     * lock.
     *
     * @return true if the file was smaller than {@code target}
     */
    boolean preallocateStep(StorageFile raw, long target) throws IOException {
        fileLock.lock();
        try {
            boolean grows = allocated < target;
            grow(raw, Math.min(target, allocated + STEP));
            return grows;
        } finally {
            fileLock.unlock();
        }
    }

    /** Waits until a running background force has finished and recorded any failure. */
    void awaitBackgroundForce() {
        backgroundForceLock.lock();
        try {
            // Acquiring the lock is enough: its previous holder has finished.
        } finally {
            backgroundForceLock.unlock();
        }
    }

    /**
     * Removes unused preallocated space. No other thread may write to the file during this call.
     */
    void trim() throws IOException {
        SharedFile opened = file;
        long end = (long) ExtentFile.DATA + size;
        if (opened != null && seal == null && overlay.isEmpty() && opened.file().size() > end) {
            opened.file().truncate(end);
            allocated = end;
        }
    }

    /**
     * Returns true if the extent is unsealed, and its file is open, fully durable and unused since
     * the last call of {@link #closeIfIdle}.
     */
    boolean isIdle() {
        return file != null
                && seal == null
                && !used
                && !unmarked
                && !dirty()
                && spanTo <= forcedEnd;
    }

    /** Closes the file of an extent for which {@link #isIdle} is true, until it is needed again. */
    void closeIdleActiveFile() throws IOException {
        try {
            trim();
        } finally {
            rested = true;
            closeFile();
        }
    }

    /**
     * Closes the file and unloads the index of a sealed extent that was not used since the last
     * call.
     */
    void closeIfIdle() {
        if (seal == null || used) {
            used = false;
            return;
        }
        closeFile();
        // The verified blocks stay valid, because the reloaded index is the same.
        index = null;
        blockCrcs = null;
    }

    /** Releases the extent after its removal from the log. Open slices can still read its bytes. */
    void drop() {
        overlay.clear();
        closeFile();
    }

    void closeFile() {
        SharedFile opened = file;
        file = null;
        if (opened != null) {
            opened.release();
        }
    }
}
