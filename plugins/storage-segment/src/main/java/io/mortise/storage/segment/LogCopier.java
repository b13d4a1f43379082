// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.storage.segment.Overlay.Piece;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.FrameFile;
import io.mortise.storage.segment.file.Mark;
import io.mortise.storage.segment.file.PackFile;
import io.mortise.storage.segment.file.SharedFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Moves data from the commit log and packs to extent files, and seals extents that no longer
 * receive appends. Runs in the background, in bounded steps. The commit log remains authoritative
 * for a range until the copy is forced. The data is read back from the commit log, usually from the
 * page cache, because keeping it in memory would take 1 MB or more per log.
 */
final class LogCopier {
    private static final int RUN = 1 << 20;

    private final FileLayer files;
    private final EngineMetrics metrics;
    private final PieceReader reader;
    private final LogPacker packer;

    /** The copy buffer. One is enough, because only one step runs at a time. */
    private final ByteBuffer gathered = ByteBuffer.allocateDirect(256 << 10);

    LogCopier(FileLayer files, EngineMetrics metrics, DamageLog damage, LogPacker packer) {
        this.files = files;
        this.packer = packer;
        this.metrics = metrics;
        this.reader = new PieceReader(damage);
    }

    /** The adjacent pieces that one step copies. */
    private record Run(Extent extent, SharedFile file, List<Piece> pieces) {}

    /**
     * Copies the log's first run of adjacent pieces to its extent file.
     *
     * @return true if there was a run to copy
     */
    boolean copyRun(SegmentLog log) throws IOException {
        log.copyLock.lock();
        try {
            Run run = nextRun(log);
            if (run == null) {
                return false;
            }
            try {
                copy(log, run);
            } finally {
                run.pieces.forEach(piece -> piece.file().shared().release());
                run.file.release();
            }
            return true;
        } finally {
            log.copyLock.unlock();
        }
    }

    private @Nullable Run nextRun(SegmentLog log) throws IOException {
        log.lock.lock();
        try {
            for (Extent extent : log.extents) {
                if (log.failure == null
                        && log.broken == null
                        && !extent.overlay.isEmpty()
                        && !packer.takes(log, extent)) {
                    return runOf(extent);
                }
            }
            return null;
        } finally {
            log.lock.unlock();
        }
    }

    private Run runOf(Extent extent) throws IOException {
        var pieces = new ArrayList<Piece>();
        int bytes = 0;
        for (int i = 0; i < extent.overlay.count() && bytes < RUN; i++) {
            Piece piece = extent.overlay.get(i);
            Piece before = pieces.isEmpty() ? null : pieces.getLast();
            if (before != null && before.position() + before.length() != piece.position()) {
                break;
            }
            pieces.add(piece);
            bytes += piece.length();
            extent.touchedEnd = Math.max(extent.touchedEnd, piece.position() + piece.length());
        }
        SharedFile file = extent.open(files).retain();
        pieces.forEach(piece -> piece.file().shared().retain());
        return new Run(extent, file, pieces);
    }

    private void copy(SegmentLog log, Run run) throws IOException {
        var runCrc = new CRC32C();
        ByteBuffer buffer = gathered.clear();
        int start = run.pieces.getFirst().position();
        int at = start;
        for (Piece piece : run.pieces) {
            if (buffer.remaining() < piece.length()) {
                at = write(run, buffer, at, runCrc);
            }
            if (buffer.remaining() < piece.length()) {
                buffer = ByteBuffer.allocate(piece.length());
            }
            reader.read(log, piece, buffer);
        }
        at = write(run, buffer, at, runCrc);
        mark(log, run, start, at, (int) runCrc.getValue());
        force(log, run);
        done(log, run);
        metrics.copiedBytes().add(at - start);
    }

    /** Writes the buffered bytes and returns the position after them. */
    private static int write(Run run, ByteBuffer buffer, int position, CRC32C runCrc)
            throws IOException {
        buffer.flip();
        int end = position + buffer.remaining();
        if (buffer.hasRemaining()) {
            runCrc.update(buffer.duplicate());
            run.extent.fileLock.lock();
            try {
                run.file.file().write(buffer, (long) ExtentFile.DATA + position);
            } finally {
                run.extent.fileLock.unlock();
            }
        }
        buffer.clear();
        return end;
    }

    /**
     * Writes the mark for a copied run. After the commit file is released, only the mark shows that
     * the copy is valid.
     */
    private static void mark(SegmentLog log, Run run, int from, int to, int crc)
            throws IOException {
        Mark mark;
        log.lock.lock();
        try {
            mark = run.extent.mark(from, to, crc);
        } finally {
            log.lock.unlock();
        }
        mark.write(run.file.file(), run.extent.name);
    }

    private void force(SegmentLog log, Run run) throws IOException {
        Piece last = run.pieces.getLast();
        int end;
        log.lock.lock();
        try {
            log.wrote(run.extent, last.position() + last.length());
            end = run.extent.writtenEnd;
        } finally {
            log.lock.unlock();
        }
        force(log, run.extent, run.file.file(), end);
    }

    /**
     * Makes the extent's file durable up to {@code end}, including its name. A failure marks the
     * log as failed.
     */
    private void force(SegmentLog log, Extent extent, StorageFile file, int end)
            throws IOException {
        extent.backgroundForceLock.lock();
        try {
            writeMark(log, extent, file);
            file.force();
            metrics.forces().add(1);
            if (!extent.nameForced) {
                files.forceDirectory(ExtentFile.DIRECTORY);
            }
        } catch (IOException failure) {
            log.failure = failure;
            throw failure;
        } finally {
            extent.backgroundForceLock.unlock();
        }
        log.lock.lock();
        try {
            extent.nameForced = true;
            extent.forced(end);
            if (!extent.dirty()) {
                log.dirty.remove(extent);
            }
        } finally {
            log.lock.unlock();
        }
    }

    /**
     * Writes the pending mark, because a round's bytes must not become durable without the mark
     * that covers them.
     */
    private static void writeMark(SegmentLog log, Extent extent, StorageFile file)
            throws IOException {
        Mark mark;
        log.lock.lock();
        try {
            mark = extent.pendingMark();
        } finally {
            log.lock.unlock();
        }
        if (mark != null) {
            mark.write(file, extent.name);
        }
    }

    private static void done(SegmentLog log, Run run) {
        log.lock.lock();
        try {
            for (Piece piece : run.pieces) {
                run.extent.overlay.removeFirst();
                log.overlaidBytes -= piece.length();
            }
        } finally {
            log.lock.unlock();
        }
    }

    /**
     * Returns true if an extent has a file and could be sealed, except that some of its data is
     * still in the commit log.
     */
    boolean holdsBack(SegmentLog log) {
        log.lock.lock();
        try {
            for (int i = 0; i < log.extents.size() - 1; i++) {
                Extent extent = log.extents.get(i);
                if (!extent.overlay.isEmpty() && extent.hasFile) {
                    return true;
                }
            }
            return false;
        } finally {
            log.lock.unlock();
        }
    }

    /**
     * Returns true if an extent that has a file also has older batches in a pack. The part of the
     * file that recovery trusts ends before those batches.
     */
    static boolean isMixed(SegmentLog log) {
        log.lock.lock();
        try {
            for (Extent extent : log.extents) {
                if (extent.hasFile
                        && !extent.overlay.isEmpty()
                        && extent.overlay.get(0).file() instanceof PackFile) {
                    return log.failure == null && log.broken == null;
                }
            }
            return false;
        } finally {
            log.lock.unlock();
        }
    }

    /** Returns true if the log is healthy and has a piece in a file that matches {@code files}. */
    static boolean holds(SegmentLog log, Predicate<FrameFile> files) {
        log.lock.lock();
        try {
            for (Extent extent : log.extents) {
                for (int i = 0; i < extent.overlay.count(); i++) {
                    if (files.test(extent.overlay.get(i).file())) {
                        return log.failure == null && log.broken == null;
                    }
                }
            }
            return false;
        } finally {
            log.lock.unlock();
        }
    }

    /**
     * Seals the log's first extent that is completely in its file and no longer receives appends.
     *
     * @return true if there was such an extent
     */
    boolean sealOne(SegmentLog log) throws IOException {
        log.copyLock.lock();
        try {
            Extent extent = sealable(log);
            if (extent == null) {
                return false;
            }
            SharedFile file;
            log.lock.lock();
            try {
                file = extent.open(files).retain();
            } finally {
                log.lock.unlock();
            }
            try {
                force(log, extent, file.file(), extent.size);
                IndexBuilder.sealGrown(log, extent, file);
                metrics.forces().add(2);
            } finally {
                file.release();
            }
            return true;
        } finally {
            log.copyLock.unlock();
        }
    }

    private static @Nullable Extent sealable(SegmentLog log) {
        log.lock.lock();
        try {
            for (int i = 0; i < log.extents.size() - 1; i++) {
                Extent extent = log.extents.get(i);
                if (log.failure == null
                        && log.broken == null
                        && extent.seal == null
                        && extent.hasFile
                        && extent.overlay.isEmpty()
                        && log.unstagedEnd(extent) == extent.size) {
                    return extent;
                }
            }
            return null;
        } finally {
            log.lock.unlock();
        }
    }

    /**
     * Forces the bytes that rounds with a durability below DISK wrote to extent files, so that the
     * checkpoint can advance past them.
     */
    void forceDirty(SegmentLog log) throws IOException {
        log.copyLock.lock();
        try {
            List<Extent> dirty;
            log.lock.lock();
            try {
                dirty = log.failure == null ? List.copyOf(log.dirty) : List.of();
            } finally {
                log.lock.unlock();
            }
            for (Extent extent : dirty) {
                forceDirty(log, extent);
            }
        } finally {
            log.copyLock.unlock();
        }
    }

    private void forceDirty(SegmentLog log, Extent extent) throws IOException {
        SharedFile file;
        int end;
        log.lock.lock();
        try {
            file = extent.open(files).retain();
            end = extent.writtenEnd;
        } finally {
            log.lock.unlock();
        }
        try {
            force(log, extent, file.file(), end);
        } finally {
            file.release();
        }
    }
}
