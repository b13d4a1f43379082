// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.Durability;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.storage.segment.Overlay.Piece;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.Frame;
import io.mortise.storage.segment.file.Mark;
import io.mortise.storage.segment.file.SharedFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The state of the writer between two forces: the logs that have appended, their staged data, and
 * the data that is written but not yet forced. {@link #lock} is the engine's round lock. Every
 * other change to a log also takes it, and so happens between writes.
 */
final class Round {
    private static final Logger LOG = LoggerFactory.getLogger(Round.class);

    final ReentrantLock lock;

    private final FileLayer files;
    private final SegmentSettings settings;
    private final EngineMetrics metrics;
    private final CommitLog commit;
    private final StagingPool pool;
    private final DiskReserve reserve;

    /**
     * The bytes written to extent files since the last call of {@link #takeOwnBytes}. Guarded by
     * the round lock.
     */
    private long ownBytes;

    /** True once a file has refused direct I/O. Guarded by the round lock. */
    private boolean directRefused;

    /** True if the current round has read the free space. Guarded by the round lock. */
    private boolean spaceChecked;

    /**
     * The logs that have appended since their last flush or force, whichever their durability
     * requires.
     */
    private final ArrayList<SegmentLog> logs = new ArrayList<>();

    /** The logs whose durability was raised to DISK while they had unforced bytes. */
    private final ArrayList<SegmentLog> raised = new ArrayList<>();

    private final ArrayList<Chunk> frames = new ArrayList<>();

    /** The extents with written bytes that no mark covers yet. */
    private final ArrayList<Unmarked> unmarked = new ArrayList<>();

    private final Consumer<SegmentLog> ended;
    private final Consumer<SegmentLog> cramped;

    private record Unmarked(SegmentLog log, Extent extent) {}

    /**
     * Creates the round state of an engine.
     *
     * @param ended called for each log whose round has ended
     * @param cramped called for each log whose extent file will soon run out of preallocated space
     */
    Round(
            ReentrantLock lock,
            FileLayer files,
            SegmentSettings settings,
            EngineMetrics metrics,
            CommitLog commit,
            Consumer<SegmentLog> ended,
            Consumer<SegmentLog> cramped) {
        this.lock = lock;
        this.ended = ended;
        this.cramped = cramped;
        this.files = files;
        this.settings = settings;
        this.metrics = metrics;
        this.commit = commit;
        this.reserve = new DiskReserve(files, settings.reserveBytes());
        this.pool = new StagingPool(settings.ownRoundBytes(), settings.stagingBytes());
    }

    /** Appends to a log. Writer thread. */
    void append(SegmentLog log, int epoch, long base, long end, ByteBuffer batches)
            throws IOException {
        // Other threads also flush. Without the lock, they would treat a chunk that is staged
        // during their flush as written.
        lock.lock();
        try {
            appendLocked(log, epoch, base, end, batches);
        } finally {
            lock.unlock();
        }
    }

    private void appendLocked(SegmentLog log, int epoch, long base, long end, ByteBuffer batches)
            throws IOException {
        log.requireHealthy();
        int bytes = batches.remaining();
        enlist(log);
        requireRoom(log, bytes);
        if (pool.full()) {
            flush(); // a failure also marks this log as failed
            enlist(log);
        }
        if (bytes >= settings.ownRoundBytes()) {
            appendOwn(log, epoch, base, end, batches);
        } else {
            log.lock.lock();
            try {
                log.check(epoch, base, end, batches);
                log.stage(batches, epoch, end, pool);
            } finally {
                log.lock.unlock();
            }
        }
        metrics.appendedBytes().add(bytes);
    }

    private void requireRoom(SegmentLog log, int bytes) throws IOException {
        try {
            reserve.require(log, bytes);
        } catch (IOException full) {
            // Complete the earlier appends, so that a full disk never requires truncating and
            // copying a log.
            force();
            throw full;
        }
    }

    /** Returns the bytes written to extent files since the last call. */
    long takeOwnBytes() {
        lock.lock();
        try {
            long taken = ownBytes;
            ownBytes = 0;
            return taken;
        } finally {
            lock.unlock();
        }
    }

    private void enlist(SegmentLog log) {
        if (log.inRound) {
            return;
        }
        log.roundBase = log.endOffset();
        log.allowsDirect = !directRefused && settings.allowsDirect(log.durability);
        log.roundDirect =
                log.allowsDirect
                        && log.streaming.nextRound(log.roundBytes, settings.ownRoundBytes());
        spaceChecked &= !logs.isEmpty();
        if (!spaceChecked && (log.roundDirect || log.durability != Durability.DISK)) {
            // No space is preallocated, and a failed write would make the log unreadable.
            reserve.checkAtNextAppend();
            spaceChecked = true;
        }
        log.roundBytes = 0;
        log.roundOwn = log.roundDirect;
        log.inRound = true;
        logs.add(log);
    }

    /** Writes a large append to the extent file directly from the caller's buffer. */
    private void appendOwn(SegmentLog log, int epoch, long base, long end, ByteBuffer batches)
            throws IOException {
        try {
            Extent extent;
            int position;
            log.lock.lock();
            try {
                log.check(epoch, base, end, batches);
            } finally {
                log.lock.unlock();
            }
            log.roundOwn = true;
            flush(log);
            log.lock.lock();
            try {
                extent = log.extentFor(batches.remaining());
                position = extent.size;
                // From now on, a mark may cover these batches.
                extent.noteEpochs(batches, position);
            } finally {
                log.lock.unlock();
            }
            int to = position + batches.remaining();
            writeOwn(log, extent, base, new ByteBuffer[] {batches.duplicate()}, position, to);
            log.lock.lock();
            try {
                log.appended(extent, batches, epoch, end);
                log.wrote(extent, to);
            } finally {
                log.lock.unlock();
            }
        } catch (IOException failure) {
            fail(failure);
            throw failure;
        }
    }

    /** Writes all staged data. This ends the round for logs with a durability below DISK. */
    void flush() throws IOException {
        lock.lock();
        try {
            requireHealthy(logs);
            writeStaged(logs);
            writeMarks();
            logs.removeIf(log -> log.durability != Durability.DISK && end(log));
        } catch (IOException failure) {
            fail(failure);
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Fails the round if one of its logs has failed in the background, because that log has lost
     * its data of this round.
     */
    private static void requireHealthy(List<SegmentLog> round) throws IOException {
        for (int i = 0; i < round.size(); i++) {
            round.get(i).requireHealthy();
        }
    }

    /** Writes the staged data of one log. Called under the round lock. */
    void flush(SegmentLog log) throws IOException {
        if (!log.staged.isEmpty()) {
            writeStaged(List.of(log));
        }
    }

    /** Makes all appends to logs with durability DISK durable, which ends their round. */
    void force() throws IOException {
        lock.lock();
        try {
            flush();
            requireHealthy(raised);
            commit.force();
            boolean names = false;
            for (SegmentLog log : logs) {
                names |= forceOwn(log);
            }
            for (SegmentLog log : raised) {
                names |= forceOwn(log);
            }
            if (names) {
                files.forceDirectory(ExtentFile.DIRECTORY);
            }
            logs.forEach(Round::named);
            raised.forEach(Round::named);
            logs.forEach(this::end);
            logs.clear();
            raised.clear();
        } catch (IOException failure) {
            fail(failure);
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Forces the data that a log wrote with a lower durability, before any frame of the log can
     * become durable. Called under the round lock.
     */
    void raise(SegmentLog log) throws IOException {
        flush();
        raised.add(log);
        force();
    }

    /** Removes a log from the round and discards its staged data. Called under the round lock. */
    void leave(SegmentLog log) {
        logs.remove(log);
        raised.remove(log);
        unmarked.removeIf(each -> each.log == log);
        log.inRound = false;
        log.lock.lock();
        try {
            log.dropStaged(pool);
        } finally {
            log.lock.unlock();
        }
    }

    private boolean end(SegmentLog log) {
        log.inRound = false;
        ended.accept(log);
        return true;
    }

    private void writeStaged(List<SegmentLog> from) throws IOException {
        frames.clear();
        for (SegmentLog log : from) {
            if (log.staged.isEmpty()) {
                continue;
            }
            if (goesToOwn(log)) {
                writeOwn(log);
            } else {
                describe(log);
            }
        }
        if (!frames.isEmpty()) {
            commit.write(frames);
        }
        for (SegmentLog log : from) {
            written(log);
        }
    }

    private boolean goesToOwn(SegmentLog log) {
        return log.durability != Durability.DISK
                || log.roundOwn
                || log.roundBytes >= settings.ownRoundBytes()
                || commit.overfull();
    }

    private void describe(SegmentLog log) {
        for (Chunk chunk : log.staged) {
            Frame.describe(
                    chunk.buffer,
                    chunk.length,
                    Frame.DATA,
                    chunk.epoch,
                    log.number,
                    chunk.base,
                    chunk.end);
            frames.add(chunk);
        }
    }

    private void writeOwn(SegmentLog log) throws IOException {
        log.roundOwn = true;
        List<Chunk> staged = log.staged;
        for (int from = 0; from < staged.size(); ) {
            Extent extent = staged.get(from).extent;
            int to = from + 1;
            while (to < staged.size() && staged.get(to).extent == extent) {
                to++;
            }
            if (extent != null) {
                writeOwn(log, extent, staged.subList(from, to));
            }
            from = to;
        }
    }

    /** Writes adjacent chunks of one extent in a single write. */
    private void writeOwn(SegmentLog log, Extent extent, List<Chunk> chunks) throws IOException {
        var payloads = new ByteBuffer[chunks.size()];
        for (int i = 0; i < payloads.length; i++) {
            payloads[i] = chunks.get(i).payload();
        }
        Chunk first = chunks.getFirst();
        Chunk last = chunks.getLast();
        writeOwn(log, extent, first.base, payloads, first.position, last.position + last.length);
    }

    /** Writes to an extent's file. The caller must call {@code log.wrote} afterwards. */
    private void writeOwn(
            SegmentLog log, Extent extent, long base, ByteBuffer[] payloads, int position, int to)
            throws IOException {
        SharedFile shared;
        boolean direct;
        log.lock.lock();
        try {
            shared = extent.open(files);
            direct = log.roundDirect && position >= extent.touchedEnd;
            extent.touchedEnd = Math.max(extent.touchedEnd, to);
            if (log.durability == Durability.DISK) {
                // A round is durable before the next one begins.
                extent.follows |= log.roundBase >= extent.baseOffset();
                extent.settledEnd =
                        Math.max(extent.settledEnd, log.roundBase == base ? position : 0);
            }
        } finally {
            log.lock.unlock();
        }
        StorageFile file = shared.file();
        metrics.ownBytes().add(to - position);
        ownBytes += to - position;
        if (extent.spanBreaksAt(position)) {
            forceSpan(log, extent, file);
        }
        log.lock.lock();
        try {
            if (extent.span(payloads, position, to)) {
                unmarked.add(new Unmarked(log, extent));
            }
        } finally {
            log.lock.unlock();
        }
        if (direct) {
            if (extent.appendDirect(file, payloads, position, to)) {
                countDirect(log, extent, to - position);
                return;
            }
            stopDirectWrites(file);
        }
        if (log.durability == Durability.DISK) {
            extent.allocate(file, to, log.extentBytes);
            if (extent.needsPreallocation(log.extentBytes)) {
                cramped.accept(log);
            }
        }
        if (payloads.length == 1) {
            file.write(payloads[0], (long) ExtentFile.DATA + position);
        } else {
            file.write(payloads, (long) ExtentFile.DATA + position);
        }
    }

    private void countDirect(SegmentLog log, Extent extent, int bytes) {
        metrics.directBytes().add(bytes);
        log.lock.lock();
        try {
            extent.directBytes += bytes;
        } finally {
            log.lock.unlock();
        }
    }

    private void stopDirectWrites(StorageFile refusing) {
        if (!directRefused) {
            directRefused = true;
            LOG.info(
                    "Direct I/O is not available for file '{}'; it needs ext4 or XFS. Large"
                            + " writes use the page cache, which takes more CPU time",
                    refusing.path());
        }
    }

    /**
     * Forces the current span. A mark covers one contiguous range, so the bytes before a gap must
     * be durable before the next span starts.
     */
    private void forceSpan(SegmentLog log, Extent extent, StorageFile file) throws IOException {
        writeMarks();
        file.force();
        metrics.forces().add(1);
        log.lock.lock();
        try {
            extent.spanForced();
        } finally {
            log.lock.unlock();
        }
    }

    /** Writes the pending marks, so that recovery accepts the written bytes. */
    private void writeMarks() throws IOException {
        for (int i = 0; i < unmarked.size(); i++) {
            Unmarked next = unmarked.get(i);
            StorageFile file;
            Mark mark;
            next.log.lock.lock();
            try {
                file = next.extent.open(files).file();
                mark = next.extent.pendingMark();
            } finally {
                next.log.lock.unlock();
            }
            if (mark != null) {
                mark.write(file, next.extent.name);
            }
        }
        unmarked.clear();
    }

    /** Records where the log's staged chunks were written, and releases them. */
    private void written(SegmentLog log) {
        log.lock.lock();
        try {
            for (Chunk chunk : log.staged) {
                Extent extent = chunk.extent;
                var file = chunk.file;
                if (extent != null && file != null) {
                    log.overlaid(
                            extent,
                            new Piece(
                                    chunk.position,
                                    chunk.length,
                                    chunk.base,
                                    chunk.end,
                                    file,
                                    chunk.filePosition));
                } else if (extent != null) {
                    log.wrote(extent, chunk.position + chunk.length);
                }
            }
            log.dropStaged(pool);
        } finally {
            log.lock.unlock();
        }
    }

    /**
     * Forces the log's dirty extent files. Returns true if the directory must also be forced for a
     * new file.
     */
    private boolean forceOwn(SegmentLog log) throws IOException {
        if (log.dirty.isEmpty()) {
            return false;
        }
        List<Extent> dirty;
        log.lock.lock();
        try {
            dirty = List.copyOf(log.dirty);
        } finally {
            log.lock.unlock();
        }
        boolean names = false;
        for (Extent extent : dirty) {
            SharedFile file;
            int end;
            log.lock.lock();
            try {
                file = extent.open(files);
                end = extent.writtenEnd;
            } finally {
                log.lock.unlock();
            }
            file.file().force();
            extent.awaitBackgroundForce();
            log.requireHealthy();
            metrics.forces().add(1);
            log.lock.lock();
            try {
                extent.forced(end);
                extent.settledEnd = Math.max(extent.settledEnd, end);
                names |= !extent.nameForced;
            } finally {
                log.lock.unlock();
            }
        }
        return names;
    }

    private static void named(SegmentLog log) {
        if (log.dirty.isEmpty()) {
            return;
        }
        log.lock.lock();
        try {
            for (int i = log.dirty.size() - 1; i >= 0; i--) {
                Extent extent = log.dirty.get(i);
                if (!extent.dirty()) {
                    extent.nameForced = true;
                    log.dirty.remove(i);
                }
            }
        } finally {
            log.lock.unlock();
        }
    }

    /**
     * Marks every log of the round as failed, because it is unknown which of the round's data is on
     * disk. A failed log rejects reads and appends until it is reopened.
     */
    private void fail(IOException cause) {
        for (SegmentLog log : logs) {
            log.failure = cause;
        }
        for (SegmentLog log : raised) {
            log.failure = cause;
        }
        logs.clear();
        raised.clear();
        for (Unmarked each : unmarked) {
            var ignored = each.extent.pendingMark();
        }
        unmarked.clear();
    }

    /**
     * Fails all logs of the round after another operation on the same disk has failed. Called under
     * the round lock.
     */
    void failAll(IOException cause) {
        fail(cause);
    }

    DiskReserve reserve() {
        return reserve;
    }
}
