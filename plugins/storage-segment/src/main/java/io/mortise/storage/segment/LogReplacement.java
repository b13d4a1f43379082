// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.LogSlice;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.SharedFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Replaces a range of batches. The extents that overlap the range are merged into one sealed
 * extent, which holds their batches before the range, the new batches, and their batches after the
 * range.
 *
 * <p>The merged extent is written to a temporary file and renamed to the first extent's name. That
 * rename is the commit point, because recovery skips files whose offsets an earlier sealed file
 * covers. Runs under the log's reshape lock; no other lock is held while bytes are copied.
 */
final class LogReplacement {
    private static final String NEW = ExtentFile.DIRECTORY + "/replacement-";
    private static final int STEP = 1 << 20;

    private final FileLayer files;
    private final LogReader reader;
    private final ReentrantLock roundLock;
    private final LogTruncation truncation;

    LogReplacement(
            FileLayer files, LogReader reader, LogTruncation truncation, ReentrantLock roundLock) {
        this.files = files;
        this.reader = reader;
        this.truncation = truncation;
        this.roundLock = roundLock;
    }

    /** Rejects batches that are incomplete, out of order or outside the range. */
    static void check(SegmentLog log, long from, long to, List<ByteBuffer> batches) {
        long next = from;
        for (ByteBuffer run : batches) {
            int at = run.position();
            while (run.limit() - at >= BatchHeader.SIZE
                    && BatchHeader.magic(run, at) == 2
                    && BatchHeader.sizeInBytes(run, at) >= BatchHeader.SIZE
                    && BatchHeader.sizeInBytes(run, at) <= run.limit() - at
                    && BatchHeader.baseOffset(run, at) >= next
                    && BatchHeader.lastOffset(run, at) >= BatchHeader.baseOffset(run, at)
                    && BatchHeader.lastOffset(run, at) < to) {
                next = BatchHeader.lastOffset(run, at) + 1;
                at += BatchHeader.sizeInBytes(run, at);
            }
            if (at != run.limit()) {
                throw new IllegalArgumentException(
                        "log "
                                + log.name()
                                + ": the replacement for offsets "
                                + from
                                + " to "
                                + to
                                + " must be complete, ordered batches within that range, but is"
                                + " valid only up to offset "
                                + next);
            }
        }
    }

    /**
     * Returns the extents that overlap the range. The last one must not receive further appends.
     */
    static List<Extent> affected(SegmentLog log, long from, long to) {
        log.lock.lock();
        try {
            int first = log.extents.indexOf(log.extentOf(from));
            int last = log.extents.indexOf(log.extentOf(to - 1));
            return List.copyOf(log.extents.subList(first, last + 1));
        } finally {
            log.lock.unlock();
        }
    }

    /** Replaces the range. The extents in {@code old} must cover all of it. */
    void replace(SegmentLog log, List<Extent> old, long from, long to, List<ByteBuffer> batches)
            throws IOException {
        Extent first = old.getFirst();
        var merged = new Extent(log.number, first.baseOffset());
        String path = NEW + log.number;
        var file = new SharedFile(ExtentFile.create(files, path, merged.name));
        boolean renamed = false;
        boolean forced = false;
        try {
            copy(log, merged, file, first.baseOffset(), from);
            for (ByteBuffer run : batches) {
                add(merged, file, run, to);
            }
            copy(log, merged, file, to, old.getLast().endOffset);
            merged.endOffset = old.getLast().endOffset;
            IndexBuilder.seal(log, merged, file);
            openAll(log, old);
            files.rename(path, merged.name.path());
            renamed = true;
            files.forceDirectory(ExtentFile.DIRECTORY);
            forced = true;
        } catch (IOException | RuntimeException failure) {
            if (renamed) {
                log.failure = failure instanceof IOException disk ? disk : new IOException(failure);
            } else {
                files.delete(path);
            }
            throw failure;
        } finally {
            file.release();
            if (renamed) {
                merged.ownedUpTo(merged.size);
                merged.nameForced = forced;
                swap(log, old, merged);
            }
        }
        var ignored = truncation.deleteReplacedFiles(log);
    }

    /**
     * Opens the old files before the rename, after which a name would refer to a different file.
     */
    private void openAll(SegmentLog log, List<Extent> old) throws IOException {
        log.lock.lock();
        try {
            for (Extent extent : old) {
                if (extent.hasFile) {
                    var ignored = extent.open(files);
                }
            }
        } finally {
            log.lock.unlock();
        }
    }

    private void swap(SegmentLog log, List<Extent> old, Extent merged) {
        roundLock.lock();
        log.copyLock.lock();
        log.lock.lock();
        try {
            int at = log.extents.indexOf(old.getFirst());
            log.extents.subList(at, at + old.size()).clear();
            log.extents.add(at, merged);
            log.dirty.removeAll(old);
            old.forEach(Extent::drop);
            log.replaced.addAll(old.subList(1, old.size()));
            log.recountOverlay();
        } finally {
            log.lock.unlock();
            log.copyLock.unlock();
            roundLock.unlock();
        }
    }

    /** Copies the batches from offset {@code from} to {@code to}. Both are batch boundaries. */
    private void copy(SegmentLog log, Extent merged, SharedFile file, long from, long to)
            throws IOException {
        long next = from;
        while (next < to) {
            try (LogSlice slice = reader.readAny(log, next, to, STEP)) {
                ByteBuffer bytes = SliceBytes.of(slice);
                if (bytes.hasRemaining() && (slice.baseOffset() < from || lastOf(bytes) >= to)) {
                    throw new IllegalArgumentException(
                            "log "
                                    + log.name()
                                    + ": offset "
                                    + from
                                    + " or "
                                    + to
                                    + " is not at a batch boundary");
                }
                add(merged, file, bytes, slice.nextOffset());
                next = slice.nextOffset();
            }
        }
    }

    private static long lastOf(ByteBuffer batches) {
        int at = 0;
        while (at + BatchHeader.sizeInBytes(batches, at) < batches.limit()) {
            at += BatchHeader.sizeInBytes(batches, at);
        }
        return BatchHeader.lastOffset(batches, at);
    }

    private static void add(Extent merged, SharedFile file, ByteBuffer run, long end)
            throws IOException {
        if (run.hasRemaining()) {
            int at = merged.size;
            Math.addExact(at, run.remaining());
            merged.add(run, end);
            file.file().write(run.duplicate(), (long) ExtentFile.DATA + at);
        }
    }
}
