// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.storage.segment.file.BatchSearch;
import io.mortise.storage.segment.file.BatchWalk;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.ExtentFile.Seal;
import io.mortise.storage.segment.file.SharedFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.CRC32C;

/** Builds block indexes from the batches in extent files, and seals extents. */
final class IndexBuilder {
    private static final BitSet NONE = new BitSet();

    private IndexBuilder() {}

    /**
     * Indexes the part of an extent that recovery did not scan, backwards from its end to {@code
     * offset}. The broker replays the end of every log at startup, which must not require reading a
     * whole extent for each. Retention reads the first batch, which needs no index. Runs under the
     * log's lock, only after a restart, and reads at most one extent.
     */
    static void refine(FileLayer files, Extent extent, long offset) throws IOException {
        while (offset > extent.baseOffset() && extent.isCoarseAt(offset)) {
            StorageFile file = extent.open(files).file();
            int from = extent.markedBefore(extent.coarseEnd);
            if (from == 0 || !refineEnd(file, extent, from)) {
                refineAll(file, extent);
            }
        }
    }

    /**
     * Indexes the coarse part from position {@code from} on. Returns false unless valid batches
     * lead from there to the offset at which the coarse part ends. That confirms the base offset of
     * the first batch, which its CRC does not cover.
     */
    private static boolean refineEnd(StorageFile file, Extent extent, int from) throws IOException {
        var walk = new BatchWalk(file, ExtentFile.DATA, from, extent.baseOffset());
        walk.bound(extent.coarseEnd);
        if (!walk.peekPastGap(extent.coarseEnd)) {
            return false;
        }
        long first = walk.offset();
        var finer = new SparseIndex(2);
        finer.add(extent.baseOffset(), 0);
        finer.add(first, from);
        var passed = new BitSet();
        passed.set(1);
        indexGood(walk, extent, finer, passed);
        if (walk.position() != extent.coarseEnd || walk.offset() != extent.coarseEndOffset) {
            return false;
        }
        putInPlace(extent, finer, passed);
        extent.coarseEnd = from;
        extent.coarseEndOffset = first;
        return true;
    }

    private static void refineAll(StorageFile file, Extent extent) throws IOException {
        int blocks = extent.coarseEnd / SparseIndex.BLOCK + extent.requireIndex().count;
        var finer = new SparseIndex(blocks);
        var passed = new BitSet();
        var walk = new BatchWalk(file, ExtentFile.DATA, 0, extent.baseOffset());
        do {
            indexGood(walk, extent, finer, passed);
        } while (walk.position() < extent.coarseEnd && passDamage(walk, file, finer, extent));
        putInPlace(extent, finer, passed);
    }

    /**
     * Indexes batches up to the first invalid one. They are verified here, so that readers need not
     * do it again, and because a header is trusted only if its batch is valid.
     */
    private static void indexGood(BatchWalk walk, Extent extent, SparseIndex finer, BitSet passed)
            throws IOException {
        while (walk.peek(extent.coarseEnd)
                && walk.verify()
                && extent.epochs.allow(walk.position(), walk.leaderEpoch())) {
            int before = finer.count;
            finer.batch(walk.offset(), walk.position());
            passed.set(finer.count - 1, finer.count > before || passed.get(before - 1));
            walk.advance();
        }
    }

    /** Adds the entries after the coarse part to {@code finer}, and makes it the extent's index. */
    private static void putInPlace(Extent extent, SparseIndex finer, BitSet passed) {
        SparseIndex coarse = extent.requireIndex();
        // The last block may extend beyond the scanned range.
        passed.clear(Math.max(0, finer.count - 1));
        for (int i = 0; i < coarse.count; i++) {
            if (coarse.positions[i] >= extent.coarseEnd) {
                finer.add(coarse.offsets[i], coarse.positions[i]);
                passed.set(finer.count - 1, extent.verified.get(i));
            }
        }
        extent.reindex(finer, null, passed);
    }

    /**
     * Skips damaged bytes, and starts a block both at the damage and after it. Returns true if a
     * valid batch follows.
     */
    private static boolean passDamage(
            BatchWalk walk, StorageFile file, SparseIndex index, Extent extent) throws IOException {
        int position = walk.position();
        long offset = walk.offset();
        index.begin(offset, position);
        boolean found =
                BatchSearch.find(
                        walk,
                        file,
                        ExtentFile.DATA,
                        position + 1,
                        extent.coarseEnd,
                        offset,
                        extent.endOffset);
        if (found) {
            index.begin(walk.offset(), walk.position());
        }
        return found;
    }

    /**
     * Seals an extent that no longer receives appends. Damaged blocks stay in place and get a CRC
     * that they do not match. An extent that was written with direct I/O is not read back; its
     * blocks are verified when they are first read. Called under the log's copy lock.
     */
    static void sealGrown(SegmentLog log, Extent extent, SharedFile file) throws IOException {
        SparseIndex known;
        int[] crcs;
        log.lock.lock();
        try {
            known = extent.requireIndex();
            crcs = extent.crcsOfUncachedBlocks();
        } finally {
            log.lock.unlock();
        }
        if (crcs == null) {
            seal(log, extent, file, known, NONE, false);
        } else {
            writeSeal(log, extent, file, known, crcs, NONE, new BitSet());
        }
    }

    /**
     * Like {@link #sealGrown}, but for a copy, which may have offset gaps.
     *
     * @param refused the start positions of ranges that must remain unreadable even if their
     *     batches pass their CRCs
     */
    static void sealCopy(SegmentLog log, Extent extent, SharedFile file, BitSet refused)
            throws IOException {
        seal(log, extent, file, extent.requireIndex(), refused, true);
    }

    /** Checks every batch of a copy, builds its index with block CRCs and seals its file. */
    static void seal(SegmentLog log, Extent extent, SharedFile file) throws IOException {
        seal(log, extent, file, null, NONE, true);
    }

    private static void seal(
            SegmentLog log,
            Extent extent,
            SharedFile file,
            @Nullable SparseIndex known,
            BitSet refused,
            boolean gaps)
            throws IOException {
        var damaged = new BitSet();
        var index = new SparseIndex(extent.size / SparseIndex.BLOCK + 1);
        var crcs = new int[extent.size / SparseIndex.BLOCK + 1];
        var crc = new CRC32C();
        var walk = new BatchWalk(file.file(), ExtentFile.DATA, 0, extent.baseOffset());
        while (walk.position() < extent.size) {
            boolean kept = refused.get(walk.position());
            long expected = walk.offset();
            boolean sane = gaps && !kept ? walk.peekPastGap(extent.size) : walk.peek(extent.size);
            if (damaged.isEmpty() && index.count > 0 && index.begins(walk.position())) {
                crcs[index.count - 1] = (int) crc.getValue();
                crc.reset();
            }
            boolean good =
                    !kept
                            && sane
                            && walk.verify(crc)
                            && extent.epochs.allow(walk.position(), walk.leaderEpoch());
            if (!good && known == null) {
                throw damaged(log, walk, file);
            }
            if (good) {
                index.batch(walk.offset(), walk.position());
                walk.advance();
            } else {
                walk.jump(walk.position(), expected);
                index.begin(expected, walk.position());
                damaged.set(index.count - 1);
                jumpBehind(walk, extent, known, kept ? null : file.file());
                index.begin(walk.offset(), walk.position());
            }
        }
        index.cut(extent.size);
        if (damaged.isEmpty() && index.count > 0) {
            crcs[index.count - 1] = (int) crc.getValue();
        } else {
            // Damage has changed the block boundaries.
            crcs = readAgain(walk, index, extent.size);
        }
        var passed = new BitSet(index.count);
        passed.set(0, index.count);
        passed.andNot(damaged);
        writeSeal(log, extent, file, index, crcs, damaged, passed);
    }

    /**
     * Writes the index and the trailer, and makes them the extent's.
     *
     * @param crcs the unsalted CRCs of the blocks, which this method changes
     */
    private static void writeSeal(
            SegmentLog log,
            Extent extent,
            SharedFile file,
            SparseIndex index,
            int[] crcs,
            BitSet damaged,
            BitSet passed)
            throws IOException {
        for (int i = 0; i < index.count; i++) {
            crcs[i] = ExtentFile.salted(crcs[i], extent.name, index.positions[i]);
            crcs[i] = damaged.get(i) ? ~crcs[i] : crcs[i];
        }
        var seal = new Seal(extent.endOffset, extent.size, extent.maxTimestampMillis, index.count);
        ExtentFile.seal(file.file(), extent.name, seal, index.offsets, index.positions, crcs);
        log.lock.lock();
        try {
            extent.seal = seal;
            extent.reindex(index, Arrays.copyOf(crcs, index.count), passed);
        } finally {
            log.lock.unlock();
        }
    }

    private static int[] readAgain(BatchWalk walk, SparseIndex index, int size) throws IOException {
        int[] crcs = new int[index.count];
        for (int i = 0; i < index.count; i++) {
            int end = i + 1 < index.count ? index.positions[i + 1] : size;
            crcs[i] = (int) walk.crc(index.positions[i], end);
        }
        return crcs;
    }

    private static CorruptLogException damaged(SegmentLog log, BatchWalk walk, SharedFile file) {
        return new CorruptLogException(
                "log "
                        + log.name()
                        + ": the batch at offset "
                        + walk.offset()
                        + " fails its integrity check in file '"
                        + file.file().path()
                        + "' at position "
                        + (ExtentFile.DATA + walk.position())
                        + "; the extent is not rewritten");
    }

    /**
     * Moves the walk past damaged bytes: to the next valid batch if {@code search} is not null and
     * holds one, and otherwise to the next known batch boundary.
     */
    private static void jumpBehind(
            BatchWalk walk, Extent extent, SparseIndex known, @Nullable StorageFile search)
            throws IOException {
        int next = known.floorPosition(walk.position()) + 1;
        boolean inside = next < known.count && known.positions[next] <= extent.size;
        long offset = inside ? known.offsets[next] : extent.endOffset;
        int position = inside ? known.positions[next] : extent.size;
        int from = walk.position() + 1;
        long above = walk.offset();
        if (search == null
                || !BatchSearch.find(
                        walk, search, ExtentFile.DATA, from, position, above, offset)) {
            walk.jump(position, offset);
        }
    }
}
