// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.LogSlice;
import io.mortise.storage.segment.Overlay.Piece;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.ExtentFile.Name;
import io.mortise.storage.segment.file.SharedFile;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Truncates the end of a log. A file with data beyond the truncation point is replaced by a copy of
 * the part that is kept. It is never truncated in place, because open slices may still read it, and
 * recovery must not find the removed data. Runs under the round lock and the log's copy lock, with
 * no staged data.
 */
final class LogTruncation {
    private static final String NEW = ExtentFile.DIRECTORY + "/new";
    private static final int STEP = 1 << 20;

    private final FileLayer files;
    private final LogReader reader;

    /** True if all deletions and renames of extent files since startup are durable. */
    private volatile boolean namesForced = true;

    LogTruncation(FileLayer files, LogReader reader) {
        this.files = files;
        this.reader = reader;
    }

    /**
     * Returns the log's end offset after a truncation at {@code offset}: that offset, or the base
     * offset of the batch that contains it.
     */
    long endAfter(SegmentLog log, long offset) throws IOException {
        int last = log.extents.size() - 1;
        while (last > 0 && log.extents.get(last).baseOffset() >= offset) {
            last--;
        }
        Extent extent = log.extents.get(last);
        return extent.endOffset > offset ? placeOf(log, extent, offset).offset() : extent.endOffset;
    }

    /** Removes the batches from {@code offset} on. */
    void cut(SegmentLog log, long offset) throws IOException {
        boolean names = deleteReplacedFiles(log);
        while (log.extents.size() > 1 && log.active().baseOffset() >= offset) {
            names |= drop(log, log.extents.size() - 1);
        }
        Extent last = log.active();
        if (last.endOffset > offset) {
            Place place = placeOf(log, last, offset);
            if (last.hasFile && (place.position() < last.touchedEnd || last.seal != null)) {
                replace(log, log.extents.size() - 1, place);
                names = true;
            } else {
                trim(log, last, place);
            }
        }
        beginUnsealed(log);
        if (names) {
            forceNames(log);
        }
        log.lock.lock();
        try {
            log.endOffset = log.active().endOffset;
            log.startOffset = Math.min(log.startOffset, log.endOffset);
            log.recountOverlay();
        } finally {
            log.lock.unlock();
        }
    }

    private static void beginUnsealed(SegmentLog log) {
        log.lock.lock();
        try {
            if (log.active().seal != null) {
                log.extents.add(new Extent(log.number, log.active().endOffset));
            }
        } finally {
            log.lock.unlock();
        }
    }

    /** Rewrites the files whose content on disk is unknown after a failure. */
    void rewrite(SegmentLog log) throws IOException {
        for (int i = 0; i < log.extents.size(); i++) {
            Extent extent = log.extents.get(i);
            boolean known = extent.touchedEnd <= extent.forcedEnd && extent.overlay.isEmpty();
            if (extent.hasFile && extent.seal == null && !known) {
                replace(log, i, new Place(extent.endOffset, extent.size));
            }
        }
        beginUnsealed(log);
        forceNames(log);
    }

    /** Makes the names of the log's extent files durable. */
    void forceNames(SegmentLog log) throws IOException {
        forceNames();
        log.lock.lock();
        try {
            log.extents.forEach(extent -> extent.nameForced |= extent.hasFile);
            log.recountOverlay();
        } finally {
            log.lock.unlock();
        }
    }

    /** Makes the deletions and renames of all logs' extent files durable. */
    void forceNames() throws IOException {
        namesForced = true;
        try {
            files.forceDirectory(ExtentFile.DIRECTORY);
        } catch (IOException failure) {
            namesForced = false;
            throw failure;
        }
    }

    /** Returns true if no deleted or replaced file can reappear after a crash. */
    boolean namesForced() {
        return namesForced;
    }

    /**
     * Deletes the files of extents that were merged into an earlier extent. They must be deleted
     * before that extent is truncated, because it would then no longer cover them.
     *
     * @return true if any file was deleted
     */
    boolean deleteReplacedFiles(SegmentLog log) throws IOException {
        boolean any = false;
        for (Extent extent = log.replaced.peek(); extent != null; extent = log.replaced.peek()) {
            if (extent.named) {
                namesForced = false;
                files.delete(extent.name.path());
                any = true;
            }
            log.replaced.remove();
        }
        return any;
    }

    /** Deletes all extent files of a log that could not be recovered. */
    void deleteAll(long number) throws IOException {
        for (String file : files.list(ExtentFile.DIRECTORY)) {
            Name name = Name.parse(file);
            if (name != null && name.log() == number) {
                files.delete(name.path());
            }
        }
    }

    /**
     * Removes an extent. Returns true if a file was deleted; the caller then forces the directory.
     */
    boolean drop(SegmentLog log, int index) throws IOException {
        Extent extent = log.extents.get(index);
        boolean named = extent.named;
        if (named) {
            namesForced = false;
            files.delete(extent.name.path());
        }
        log.lock.lock();
        try {
            log.extents.remove(index);
            log.dirty.remove(extent);
            extent.drop();
        } finally {
            log.lock.unlock();
        }
        return named;
    }

    /**
     * Returns the last place at which the log can end without holding a record at or after {@code
     * offset}.
     */
    private Place placeOf(SegmentLog log, Extent extent, long offset) throws IOException {
        var place = new Place(extent.baseOffset(), 0);
        SparseIndex index = extent.index(log, files);
        if (offset > place.offset() && index.count > 0) {
            int entry = index.floor(offset);
            if (index.offsets[entry] <= offset) {
                // Otherwise the offset is in a gap before the first batch.
                place = new Place(index.offsets[entry], index.positions[entry]);
            }
        }
        while (place.offset() < offset) {
            Place next = step(log, extent, place, offset);
            if (next.equals(place)) {
                return place; // a batch spans the offset
            }
            place = next;
        }
        return place;
    }

    /** Advances over batches that end at or before {@code offset}, including damaged ones. */
    private Place step(SegmentLog log, Extent extent, Place place, long offset) throws IOException {
        try (LogSlice slice = reader.readRaw(log, place.offset(), offset, STEP)) {
            ByteBuffer bytes = SliceBytes.of(slice);
            int at = 0;
            while (at < bytes.limit() && BatchHeader.lastOffset(bytes, at) < offset) {
                at += BatchHeader.sizeInBytes(bytes, at);
            }
            long next =
                    at < bytes.limit()
                            ? BatchHeader.baseOffset(bytes, at)
                            : Math.min(offset, slice.nextOffset()); // the offset may be in a gap
            return known(extent, new Place(next, place.position() + at));
        } catch (DamagedRangeException damaged) {
            return new Place(Math.min(offset, damaged.nextOffset()), damaged.nextPosition());
        }
    }

    /**
     * Corrects the position if a piece starts at the place's offset, because a damaged piece before
     * it may have bytes after its last valid batch.
     */
    private static Place known(Extent extent, Place place) {
        int next = extent.overlay.firstEndingAfter(place.offset());
        boolean begins =
                next < extent.overlay.count() && extent.overlay.get(next).base() == place.offset();
        return begins ? new Place(place.offset(), extent.overlay.get(next).position()) : place;
    }

    /** Truncates an extent in memory only. None of the removed part may be in its file. */
    private static void trim(SegmentLog log, Extent extent, Place place) throws IOException {
        int position = place.position();
        log.lock.lock();
        try {
            Piece crossing = null;
            while (!extent.overlay.isEmpty() && crossing == null) {
                Piece last = extent.overlay.get(extent.overlay.count() - 1);
                if (last.position() + last.length() <= position) {
                    break;
                }
                crossing = last.position() < position ? last : null;
                extent.overlay.removeLast();
            }
            if (crossing != null) {
                int length = position - crossing.position();
                extent.overlay.add(
                        new Piece(
                                crossing.position(),
                                length,
                                crossing.base(),
                                place.offset(),
                                crossing.file(),
                                crossing.filePosition()));
            }
            extent.requireIndex().cut(position);
            extent.epochs = extent.epochs.cut(position);
            extent.size = position;
            extent.endOffset = place.offset();
            extent.maxTimestampMillis = position == 0 ? -1 : extent.maxTimestampMillis;
        } finally {
            log.lock.unlock();
        }
    }

    /**
     * Replaces an extent's file with a sealed copy of the part before {@code place}. If that part
     * is empty, the result is an unsealed extent without a file.
     */
    private void replace(SegmentLog log, int index, Place place) throws IOException {
        Extent extent = log.extents.get(index);
        var shorter = new Extent(log.number, extent.baseOffset());
        namesForced = false;
        if (place.offset() > extent.baseOffset()) {
            var file = new SharedFile(ExtentFile.create(files, NEW, extent.name));
            try {
                var copy = new ExtentCopy(log, reader, files, extent, shorter, file);
                copy.upTo(place.offset());
            } finally {
                file.release();
            }
            files.rename(NEW, extent.name.path());
            shorter.ownedUpTo(shorter.size);
        } else {
            files.delete(extent.name.path());
        }
        log.lock.lock();
        try {
            log.extents.set(index, shorter);
            log.dirty.remove(extent);
            extent.drop();
        } finally {
            log.lock.unlock();
        }
    }
}
