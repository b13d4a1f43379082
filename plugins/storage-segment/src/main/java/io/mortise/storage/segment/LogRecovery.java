// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.StorageProblem;
import io.mortise.storage.segment.LogSeed.DataFrame;
import io.mortise.storage.segment.Overlay.Piece;
import io.mortise.storage.segment.file.BatchSearch;
import io.mortise.storage.segment.file.BatchWalk;
import io.mortise.storage.segment.file.Checkpoint.Cut;
import io.mortise.storage.segment.file.CommitFile;
import io.mortise.storage.segment.file.EpochRuns;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.ExtentFile.Name;
import io.mortise.storage.segment.file.ExtentFile.Seal;
import io.mortise.storage.segment.file.Mark;
import io.mortise.storage.segment.file.Rewrite;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Rebuilds one log at startup, in offset order. Each range is taken from a frame in the commit log
 * or a pack if there is one, and otherwise from the extent file. The log ends where neither
 * continues. Sealed extents are trusted; other extents are read and verified from the checkpoint's
 * cut on.
 */
final class LogRecovery implements Runnable {
    private static final int MAX_VIRTUAL_EXTENT_BYTES = 64 << 20;

    private final FileLayer files;
    private final LogSeed seed;
    private final TreeSet<Long> bases;
    private final List<LostFrames> lost;
    private final DamageLog damage;
    private final SegmentLog log;
    private long cursor;
    private @Nullable Extent current;
    private @Nullable StorageFile file;
    private int fileEnd;

    /** The position up to which the file was written, whether or not the bytes are still intact. */
    private int claimedEnd;

    /**
     * The start of the range up to {@link #fileEnd} that matches a mark's CRC, and so is unchanged
     * since it was written.
     */
    private int passedFrom;

    /** The end of the bytes that any mark or the checkpoint mentions. */
    private int markedEnd;

    /** The leader epochs according to the latest mark. */
    private EpochRuns claimedEpochs = EpochRuns.NONE;

    /** The end of the bytes that were already forced, and so need not be rewritten. */
    private int forcedEnd;

    private int ownEnd;
    private boolean cutFits;

    LogRecovery(
            FileLayer files,
            LogSeed seed,
            TreeSet<Long> bases,
            List<LostFrames> lost,
            DamageLog damage) {
        this.files = files;
        this.seed = seed;
        this.bases = bases;
        this.lost = lost;
        this.damage = damage;
        log = new SegmentLog(seed.number, seed.id, seed.startOffset);
        log.leaderEpoch = seed.leaderEpoch;
    }

    /**
     * Recovers the log. Base offsets of files that the log does not use remain in {@code bases}.
     * Recoveries of different logs may run concurrently.
     */
    @Override
    public void run() {
        try {
            walk();
            finish();
        } catch (IOException failure) {
            log.broken = failure;
            closeFile();
            log.extents.forEach(Extent::drop);
            log.extents.clear();
            log.extents.add(new Extent(log.number, seed.startOffset));
            log.recountOverlay();
            log.unrecovered = new Unrecovered(seed);
            bases.clear();
        }
    }

    /** Returns the log. Valid after {@link #run}. */
    SegmentLog log() {
        return log;
    }

    private void closeFile() {
        try (StorageFile left = file) {
            file = null;
        } catch (IOException ignored) {
            // Recovery has already failed, and the log is marked as broken.
        }
    }

    /**
     * Returns true if the disk holds stale information about the log: frames beyond its end, or a
     * checkpoint cut that does not match its files. The caller must invalidate it, so that no later
     * recovery uses it.
     */
    boolean hasStale() {
        boolean frames =
                !seed.frames.isEmpty() && seed.frames.lastEntry().getValue().end() > log.endOffset;
        return log.broken == null && (frames || (!seed.cut.equals(Cut.NONE) && !cutFits));
    }

    /**
     * Scans the log from the last file at or below the start offset. If that file does not reach
     * the start offset, it is left over from before the start was advanced, and the scan restarts
     * at the frame that holds the start offset.
     */
    private void walk() throws IOException {
        Long base = lastFinished(seed.startOffset);
        Map.Entry<Long, DataFrame> frame = seed.frames.floorEntry(seed.startOffset);
        boolean framed = frame != null && frame.getValue().end() > seed.startOffset;
        walkFrom(base != null ? base : framed ? frame.getKey() : seed.startOffset);
        if (framed && cursor <= seed.startOffset) {
            dropAll();
            walkFrom(frame.getKey());
        }
    }

    /**
     * Returns the base offset of the last complete file at or below {@code offset}, or null. A file
     * whose offsets an earlier sealed file covers was replaced by that file, and is deleted.
     */
    private @Nullable Long lastFinished(long offset) throws IOException {
        Long last = null;
        long covered = Long.MIN_VALUE;
        for (Long base : List.copyOf(bases.headSet(offset, true))) {
            var name = new Name(seed.number, base);
            try (StorageFile opened = base < covered ? null : open(name)) {
                if (opened == null) {
                    bases.remove(base);
                    deleteUnfinished(name, base < covered);
                } else {
                    Seal seal = ExtentFile.sealOf(opened, name);
                    covered = seal == null ? covered : seal.endOffset();
                    last = base;
                }
            }
        }
        return last;
    }

    /**
     * Like {@link ExtentFile#open}, but repairs a damaged header if the rest of the file allows it.
     */
    private @Nullable StorageFile open(Name name) throws IOException {
        try {
            StorageFile opened = ExtentFile.open(files, name);
            if (opened != null || !ExtentFile.repairHeader(files, name)) {
                return opened;
            }
        } catch (CorruptLogException corrupt) {
            if (!ExtentFile.repairHeader(files, name)) {
                throw corrupt;
            }
        }
        String problem = "the header of file '" + name.path() + "' is damaged";
        damage.repaired(name.path(), "log " + log.name() + ": " + problem);
        return ExtentFile.open(files, name);
    }

    /**
     * Deletes a file that was replaced or has no header. Fails if the header is missing although
     * the checkpoint records durable data in the file.
     */
    private void deleteUnfinished(Name name, boolean covered) throws IOException {
        if (!covered && claimed(name.baseOffset())) {
            throw new CorruptLogException(
                    "log "
                            + seed.id
                            + ": the header of file '"
                            + name.path()
                            + "' is missing; the file holds the records from offset "
                            + name.baseOffset()
                            + " on");
        }
        files.delete(name.path());
    }

    /** Returns true if the checkpoint records durable bytes in the file of this extent. */
    private boolean claimed(long base) {
        Cut cut = seed.cut;
        return base < cut.extentBase() || (base == cut.extentBase() && cut.position() > 0);
    }

    private void walkFrom(long offset) throws IOException {
        cursor = offset;
        current = null;
        while (step()) {
            // Each step recovers the next range of offsets.
        }
        leaveFile();
    }

    private boolean step() throws IOException {
        if (bases.remove(cursor)) {
            return enter(new Name(seed.number, cursor)) || step();
        }
        DataFrame frame = seed.frames.get(cursor);
        if (frame != null) {
            overlay(frame, 0);
            return true;
        }
        if (ownBatch()) {
            return true;
        }
        Map.Entry<Long, DataFrame> below = seed.frames.lowerEntry(cursor);
        if (below != null && below.getValue().end() > cursor) {
            overlay(below.getValue(), seed.lengthUpTo(below.getValue(), cursor));
            return true;
        }
        if (cursor >= seed.voidFrom) {
            return false;
        }
        return (file != null && (belowStart() || damagedBytes())) || lostFrame() || lostStart();
    }

    /**
     * Bridges a gap between two frames of the log with a damaged frame whose header no longer
     * identifies its log. Returns true if there is such a frame.
     */
    private boolean lostFrame() throws IOException {
        Map.Entry<Long, DataFrame> before = seed.frames.lowerEntry(cursor);
        Map.Entry<Long, DataFrame> after = seed.frames.higherEntry(cursor);
        for (LostFrames region : lost) {
            if (after != null
                    && region.isBefore(after.getValue())
                    && (before == null || region.isAfter(before.getValue()))) {
                damaged(region.file().shared().file().path(), cursor, after.getKey());
                long end = after.getKey();
                boolean whole = region.holds(cursor, end);
                overlay(
                        whole
                                ? region.asFrame(cursor, end, EpochRuns.UNKNOWN)
                                : region.asPartOf(cursor, end),
                        0);
                return true;
            }
        }
        return false;
    }

    /**
     * Continues after a gap where the first files of the log were. They were deleted when the start
     * offset was advanced, and the frame that recorded the new start was lost afterwards. Data
     * after the gap that is known to have been durable distinguishes this case from the end of the
     * log.
     */
    private boolean lostStart() throws IOException {
        if (cursor < seed.startOffset || log.extents.stream().anyMatch(it -> it.hasFile)) {
            return false;
        }
        Map.Entry<Long, DataFrame> after = seed.frames.higherEntry(cursor);
        if (!(after != null && wasForced(after.getValue())) && !followed()) {
            return false;
        }
        Long nextBase = bases.higher(cursor);
        long end =
                Math.min(
                        after == null ? Long.MAX_VALUE : after.getKey(),
                        nextBase == null ? Long.MAX_VALUE : nextBase);
        damaged(new Name(seed.number, cursor).path(), cursor, end);
        if (log.extents.isEmpty()) {
            seed.startOffset = end;
            log.startOffset = end;
            cursor = end;
        } else {
            // A single byte is not a valid batch, so reads of this range fail.
            DataFrame before = Objects.requireNonNull(seed.frames.lowerEntry(cursor)).getValue();
            overlay(
                    new DataFrame(
                            before.file(),
                            before.filePosition(),
                            1,
                            cursor,
                            end,
                            0,
                            EpochRuns.UNKNOWN,
                            -1),
                    0);
        }
        return true;
    }

    private static boolean wasForced(DataFrame frame) {
        return !(frame.file() instanceof CommitFile commit)
                || frame.filePosition() < commit.provenEnd;
    }

    /**
     * Skips invalid bytes below the log's start offset. They are not needed, whether they are
     * damaged or were never durable.
     */
    private boolean belowStart() throws IOException {
        Extent extent = current;
        StorageFile own = file;
        if (extent == null || own == null || cursor >= seed.startOffset) {
            return false;
        }
        var walk = new BatchWalk(own, ExtentFile.DATA, extent.size, cursor);
        int from = extent.size + 1;
        long below = seed.startOffset + 1;
        if (!BatchSearch.find(walk, own, ExtentFile.DATA, from, fileEnd, cursor, below)) {
            return false;
        }
        resumeAt(extent, walk.offset(), walk.position());
        return true;
    }

    private void resumeAt(Extent extent, long offset, int position) {
        extent.requireIndex().begin(cursor, extent.size);
        extent.size = position;
        extent.requireIndex().begin(offset, position);
        extent.endOffset = offset;
        ownEnd = position;
        cursor = offset;
    }

    /**
     * Skips bytes that a mark covers but that fail their check. Returns true if the log continues
     * after them.
     */
    private boolean damagedBytes() throws IOException {
        Extent extent = current;
        StorageFile own = file;
        Long nextBase = bases.higher(cursor);
        Long nextFrame = seed.frames.higherKey(cursor);
        if (extent == null || own == null) {
            return false;
        }
        boolean followed = followed();
        // Any data that follows was appended after this whole extent was durable.
        int end = followed || nextFrame != null ? claimedEnd : extent.settledEnd;
        if (extent.size >= passedFrom) {
            // These bytes are unchanged since they were written.
            end = Math.max(end, fileEnd);
        }
        // A later file proves that data is missing, even if this file's last mark is lost.
        end = followed ? Math.max(end, extent.size + 1) : end;
        if (extent.size >= end) {
            return false;
        }
        long below =
                Math.min(
                        nextBase == null ? Long.MAX_VALUE : nextBase,
                        nextFrame == null ? Long.MAX_VALUE : nextFrame);
        var walk = new BatchWalk(own, ExtentFile.DATA, extent.size, cursor);
        int from = extent.size + 1;
        int last = Math.max(end, fileEnd);
        boolean found = BatchSearch.find(walk, own, ExtentFile.DATA, from, last, cursor, below);
        if (!found && below == Long.MAX_VALUE) {
            damaged(own.path(), cursor, -1);
            return false;
        }
        long behind = found ? walk.offset() : below;
        damaged(own.path(), cursor, behind);
        int position = found ? walk.position() : sizeAt(below, extent, own, end);
        fileEnd = last;
        resumeAt(extent, behind, position);
        return true;
    }

    /** Returns true if a mark in a later file proves that all data before that file was durable. */
    private boolean followed() throws IOException {
        for (long base : bases.tailSet(cursor, false)) {
            var name = new Name(seed.number, base);
            try (StorageFile later = open(name)) {
                List<Mark> marks = later == null ? List.of() : Mark.read(later, name);
                if (marks.stream().anyMatch(mark -> mark.follows() || mark.settled() > 0)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns the position in the extent of the frame at {@code offset}, which follows damaged
     * bytes. It is normally the position of the file's next valid batch minus the size of the
     * frames in between. If there is more damage in between, the position is unknown, and the frame
     * is placed right after the start of the damage. If nothing follows the frames, it is placed
     * after all bytes of the file.
     */
    private int sizeAt(long offset, Extent extent, StorageFile own, int end) throws IOException {
        Long nextBase = bases.higher(cursor);
        long below = nextBase == null ? Long.MAX_VALUE : nextBase;
        var walk = new BatchWalk(own, ExtentFile.DATA, extent.size, cursor);
        int from = extent.size + 1;
        boolean found = BatchSearch.find(walk, own, ExtentFile.DATA, from, end, cursor, below);
        long good = found ? walk.offset() : Long.MAX_VALUE;
        long framed = seed.framedEnd(offset, good);
        if (framed == good) {
            int size = walk.position() - seed.framedBytes(offset, good);
            return size < extent.size ? end : size;
        }
        return found || seed.frames.higherKey(framed) != null ? from : end;
    }

    /** Reports a damaged range, except for the part below the log's start offset. */
    private void damaged(String path, long from, long to) {
        if (to >= 0 && to <= seed.startOffset) {
            return;
        }
        long first = Math.max(from, seed.startOffset);
        String problem =
                "log "
                        + log.name()
                        + ": the records from offset "
                        + first
                        + (to < 0 ? " on" : " to " + (to - 1))
                        + " in file '"
                        + path
                        + "' are damaged";
        damage.found(new StorageProblem(log.id, path, first, to, problem, DamageLog.REMEDY));
    }

    /**
     * Continues recovery in the given file. If the file was never completed, deletes it and returns
     * false.
     */
    private boolean enter(Name name) throws IOException {
        StorageFile opened = open(name);
        if (opened == null) {
            deleteUnfinished(name, false);
            return false;
        }
        leaveFile();
        Seal seal = ExtentFile.sealOf(opened, name);
        if (seal != null) {
            opened.close();
            log.extents.add(Extent.sealed(name, seal));
            cutFits |= seed.cut.extentBase() == cursor && seed.cut.position() <= seal.size();
            current = null;
            cursor = seal.endOffset();
            return true;
        }
        var extent = new Extent(name.log(), name.baseOffset());
        extent.named = true;
        extent.hasFile = true;
        extent.nameForced = true; // recovery ends by forcing the directory
        extent.follows = true; // all recovered data is durable by then
        log.extents.add(extent);
        current = extent;
        file = opened;
        int bytes = (int) Math.min(Integer.MAX_VALUE, opened.size() - ExtentFile.DATA);
        fileEnd = Math.min(bytes, vouchedEnd(extent, opened));
        if (extent.baseOffset() < seed.cut.extentBase()) {
            fileEnd = bytes; // the extent was durable and sealed, but its trailer is damaged
            extent.settledEnd = bytes;
            forcedEnd = bytes;
        }
        claimedEnd = Math.min(bytes, Math.max(claimedEnd, extent.settledEnd));
        ownEnd = 0;
        trust(extent);
        return true;
    }

    /** Returns the position up to which the marks and the checkpoint confirm the file's bytes. */
    private int vouchedEnd(Extent extent, StorageFile opened) throws IOException {
        List<Mark> marks = Mark.read(opened, extent.name);
        extent.marked = marks.stream().mapToInt(Mark::from).toArray();
        claimedEnd = 0;
        claimedEpochs = EpochRuns.NONE;
        int end = seed.cut.extentBase() == extent.baseOffset() ? seed.cut.position() : 0;
        for (Mark mark : marks) {
            end = Math.max(end, mark.durable());
            extent.settledEnd = Math.max(extent.settledEnd, mark.settled());
            claimedEnd = Math.max(claimedEnd, mark.to());
            boolean last = mark.sequence() > extent.markSequence;
            claimedEpochs = last ? mark.epochs() : claimedEpochs;
            extent.markSequence = Math.max(extent.markSequence, mark.sequence());
        }
        forcedEnd = end;
        markedEnd = Math.max(end, claimedEnd);
        for (Mark mark : marks) {
            if (mark.from() < mark.to() && mark.from() < mark.durable()) {
                // This mark covers a copy into a range below the durable position.
                forcedEnd = Math.min(forcedEnd, mark.from());
            }
        }
        passedFrom = Integer.MAX_VALUE;
        marks.sort(Comparator.comparingInt(Mark::to).reversed());
        for (Mark mark : marks) {
            if (mark.to() > end && passes(opened, mark)) {
                passedFrom = mark.from();
                return mark.to();
            }
        }
        return end;
    }

    private static boolean passes(StorageFile opened, Mark mark) throws IOException {
        var walk = new BatchWalk(opened, ExtentFile.DATA, mark.from(), 0);
        return (int) walk.crc(mark.from(), mark.to()) == mark.crc();
    }

    private void trust(Extent extent) {
        Cut cut = seed.cut;
        if (cut.extentBase() == extent.baseOffset()
                && cut.position() > 0
                && cut.position() <= fileEnd) {
            extent.requireIndex().add(extent.baseOffset(), 0);
            extent.coarseEnd = cut.position();
            extent.coarseEndOffset = cut.offset();
            extent.epochs = claimedEpochs.cut(cut.position());
            extent.size = cut.position();
            extent.endOffset = cut.offset();
            extent.maxTimestampMillis = cut.maxTimestampMillis();
            ownEnd = cut.position();
            cursor = cut.offset();
            cutFits = true;
        }
    }

    private void overlay(DataFrame frame, int skip) {
        Extent extent = current;
        int length = frame.length() - skip;
        if (extent == null
                || (!extent.hasFile && (long) extent.size + length > MAX_VIRTUAL_EXTENT_BYTES)) {
            requireNoOpenFile();
            extent = new Extent(seed.number, cursor);
            log.extents.add(extent);
            current = extent;
        }
        extent.requireIndex().batch(cursor, extent.size);
        extent.epochs = extent.epochs.with(extent.size, frame.batchEpoch());
        log.overlaid(
                extent,
                new Piece(
                        extent.size,
                        length,
                        cursor,
                        frame.end(),
                        frame.file(),
                        frame.filePosition() + skip));
        extent.size += length;
        extent.endOffset = frame.end();
        extent.maxTimestampMillis = Math.max(extent.maxTimestampMillis, frame.maxTimestamp());
        cursor = frame.end();
    }

    private void requireNoOpenFile() {
        if (file != null) {
            throw new IllegalStateException(
                    "an extent that exists only in shared files must not have an open file");
        }
    }

    /**
     * Recovers valid batches from the extent file, up to the next frame. Returns true if there were
     * any.
     */
    private boolean ownBatch() throws IOException {
        Extent extent = current;
        StorageFile own = file;
        if (extent == null || own == null || extent.size >= fileEnd) {
            return false;
        }
        var walk = new BatchWalk(own, ExtentFile.DATA, extent.size, cursor);
        while (walk.peek(fileEnd)
                && walk.verify()
                && claimedEpochs.allow(walk.position(), walk.leaderEpoch())) {
            extent.epochs = extent.epochs.with(walk.position(), walk.leaderEpoch());
            extent.requireIndex().batch(walk.offset(), walk.position());
            extent.maxTimestampMillis = Math.max(extent.maxTimestampMillis, walk.maxTimestamp());
            walk.advance();
            if (seed.frames.containsKey(walk.offset()) || bases.contains(walk.offset())) {
                break;
            }
        }
        boolean moved = walk.offset() > cursor;
        extent.size = walk.position();
        extent.endOffset = walk.offset();
        ownEnd = walk.position();
        cursor = walk.offset();
        return moved;
    }

    /**
     * Finishes the current file. Truncates it after the last valid batch, so that no later recovery
     * finds the rest, and forces recovered bytes that were not yet durable.
     */
    private void leaveFile() throws IOException {
        StorageFile own = file;
        Extent extent = current;
        if (own != null && extent != null && ownEnd == 0) {
            forgetFile(own, extent);
        } else if (own != null && extent != null) {
            long end = (long) ExtentFile.DATA + ownEnd;
            boolean changed = own.size() > end;
            if (changed || ownEnd > extent.coarseEnd) {
                // Force the bytes before writing the marks that declare them durable.
                forceOwnBytes(own, extent, end);
                extent.markSequence =
                        Mark.settle(own, extent.name, extent.markSequence, ownEnd, extent.epochs);
                extent.settledEnd = ownEnd;
                if (changed) {
                    if (markedEnd > ownEnd) {
                        // Otherwise an old mark could survive the bytes that it covers.
                        own.force();
                    }
                    own.truncate(end);
                }
                own.force();
            }
            extent.touchedEnd = ownEnd;
            extent.writtenEnd = ownEnd;
            extent.forcedEnd = ownEnd;
            own.close();
        }
        file = null;
    }

    /**
     * Rewrites and forces the bytes that may not be durable. Bytes below the checkpoint's cut are
     * durable, even if old marks still describe copies into that range.
     */
    private void forceOwnBytes(StorageFile own, Extent extent, long end) throws IOException {
        boolean shorter = own.size() < end;
        if (shorter) {
            own.truncate(end); // the file was shortened by damage: extend it with zeros
        }
        int durable = Math.max(forcedEnd, extent.coarseEnd);
        if (shorter || durable < ownEnd) {
            Rewrite.force(own, durable == 0 ? 0 : ExtentFile.DATA + durable, end);
        }
    }

    /**
     * Deletes a file that holds no batches, because it is unknown whether its header is durable.
     */
    private void forgetFile(StorageFile own, Extent extent) throws IOException {
        own.close();
        files.delete(extent.name.path());
        extent.named = false;
        extent.hasFile = false;
        extent.nameForced = false;
    }

    private void finish() throws IOException {
        log.endOffset = cursor;
        if (cursor < seed.startOffset) {
            dropAll();
            log.endOffset = seed.startOffset;
        }
        while (!log.extents.isEmpty() && log.extents.getFirst().endOffset <= seed.startOffset) {
            drop(log.extents.removeFirst());
        }
        if (log.extents.isEmpty() || log.active().seal != null) {
            log.extents.add(new Extent(seed.number, log.endOffset));
        }
        log.recountOverlay();
    }

    private void dropAll() throws IOException {
        List<Extent> all = new ArrayList<>(log.extents);
        log.extents.clear();
        for (Extent extent : all) {
            drop(extent);
        }
    }

    private void drop(Extent extent) throws IOException {
        extent.drop();
        if (extent.hasFile) {
            files.delete(extent.name.path());
        }
    }
}
