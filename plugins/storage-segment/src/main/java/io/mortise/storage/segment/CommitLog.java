// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.storage.segment.file.CommitFile;
import io.mortise.storage.segment.file.FileType;
import io.mortise.storage.segment.file.Frame;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/**
 * The sequence of files that small DISK rounds of all logs share. Frames are appended to the last
 * file, the active one. After a failed write or force, that file is abandoned at its last forced
 * position.
 *
 * <p>{@link Preallocation} prepares the next file, recycling an old one if possible, so that a
 * round writes to space that is already allocated and forced. If no file is ready, the active file
 * grows, or a new one is created, in small steps. Guarded by the engine's round lock.
 */
final class CommitLog {
    private static final long FIRST_ALLOCATION = 256 << 10;
    private static final int MAX_FILES = 16;
    private static final int MAX_SPARE_FILES = 2;
    private static final long MAX_GROWTH_BYTES = 1 << 20;

    /** The maximum size of a file's first frame. */
    private static final int BEGIN_ROOM = 4 << 10;

    private final FileLayer files;
    private final RandomGenerator random;
    private final SegmentSettings settings;
    private final EngineMetrics metrics;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(16);
    private final ArrayDeque<CommitFile> old = new ArrayDeque<>();

    /**
     * Released files that are kept for recycling. They keep their old names, which recovery skips.
     */
    private final ArrayDeque<CommitFile> spare = new ArrayDeque<>();

    private @Nullable CommitFile current;

    /** The first frame of the active file, until it is written together with the next frames. */
    private @Nullable ByteBuffer begin;

    private @Nullable CommitFile ready;
    private long readyBytes;
    private boolean making;
    private long oldBytes;
    private long nextNumber = 1;

    /** The lowest file number that may still become the active file. */
    private long leastNext = 1;

    private long end;
    private long forcedEnd;

    /** The number of bytes that the last force made durable. */
    private long roundBytes;

    private long allocated;
    private boolean failed;

    /**
     * After preparing the next file has failed, the position that the active file must reach before
     * the next attempt.
     */
    private long notBefore;

    private volatile boolean nextWanted;

    CommitLog(
            FileLayer files,
            RandomGenerator random,
            SegmentSettings settings,
            EngineMetrics metrics) {
        this.files = files;
        this.random = random;
        this.settings = settings;
        this.metrics = metrics;
    }

    /** Adds a file that was found at startup. Files must be added in the order of their numbers. */
    void adopt(CommitFile file, long validEnd) {
        file.end = validEnd;
        old.add(file);
        oldBytes += validEnd;
        skipTo(file.number() + 1);
    }

    /** Ensures that new files have a number of at least {@code number}. */
    void skipTo(long number) {
        nextNumber = Math.max(nextNumber, number);
    }

    /** Writes one frame for each chunk, and records the frame's location in the chunk. */
    void write(List<Chunk> chunks) throws IOException {
        long bytes = 0;
        for (Chunk chunk : chunks) {
            bytes += Frame.SIZE + chunk.length;
        }
        try {
            CommitFile file = fileFor(bytes);
            ByteBuffer[] frames = new ByteBuffer[chunks.size()];
            long at = end;
            for (int i = 0; i < frames.length; i++) {
                Chunk chunk = chunks.get(i);
                frames[i] = chunk.buffer;
                chunk.file = file;
                chunk.filePosition = at + Frame.SIZE;
                Frame.finish(chunk.buffer.clear(), file.salt(), at, forcedEnd, crc, scratch);
                at += Frame.SIZE + chunk.length;
            }
            put(file, frames);
            grown(at);
            metrics.commitBytes().add(bytes);
        } catch (IOException failure) {
            failed = true;
            throw failure;
        }
    }

    private void put(CommitFile file, ByteBuffer[] frames) throws IOException {
        ByteBuffer first = begin;
        StorageFile target = file.shared().file();
        if (first != null) {
            var all = new ByteBuffer[frames.length + 1];
            all[0] = first;
            System.arraycopy(frames, 0, all, 1, frames.length);
            target.write(all, CommitFile.FIRST_FRAME);
            begin = null;
        } else if (frames.length == 1) {
            target.write(frames[0], end);
        } else {
            target.write(frames, end);
        }
    }

    private void grown(long to) {
        end = to;
        nextWanted = ready == null && !making && end > allocated / 2 && end >= notBefore;
    }

    /** Writes a control frame and forces the file. */
    void control(byte type, long log, long base, ByteBuffer payload) throws IOException {
        write(type, log, base, payload);
        force();
    }

    /** Writes a control frame without forcing the file. */
    void write(byte type, long log, long base, ByteBuffer payload) throws IOException {
        try {
            ByteBuffer frame = ByteBuffer.allocate(Frame.SIZE + payload.remaining());
            CommitFile file = fileFor(frame.capacity());
            Frame.describe(frame, payload.remaining(), type, 0, log, base, base);
            frame.put(Frame.SIZE, payload, payload.position(), payload.remaining());
            Frame.finish(frame, file.salt(), end, forcedEnd, crc, scratch);
            put(file, new ByteBuffer[] {frame});
            grown(end + frame.capacity());
        } catch (IOException failure) {
            failed = true;
            throw failure;
        }
    }

    /** Makes all frames durable. */
    void force() throws IOException {
        if (current == null || failed || begin != null || end == forcedEnd) {
            return;
        }
        try {
            current.shared().file().force();
            metrics.forces().add(1);
            roundBytes = end - forcedEnd;
            forcedEnd = end;
        } catch (IOException failure) {
            failed = true;
            throw failure;
        }
    }

    /**
     * Returns true if copying lags so far behind that small rounds must also be written to extent
     * files.
     */
    boolean overfull() {
        return bytes() > settings.commitLogBytes() * 4;
    }

    /** Returns true if the live data of the oldest file should be copied out. */
    boolean full() {
        return !old.isEmpty() && (bytes() > settings.commitLogBytes() || old.size() > MAX_FILES);
    }

    long bytes() {
        return oldBytes + (current == null ? 0 : end);
    }

    /** Returns the file that would be released next, or null if there is only the active file. */
    @Nullable CommitFile oldest() {
        return old.peek();
    }

    /**
     * Returns the number of the first file that a log still references or, if there is none, of the
     * active or next file. No file with a lower number is written after this call.
     */
    long firstNeeded() {
        long first =
                current != null ? current.number() : ready != null ? ready.number() : nextNumber;
        for (CommitFile file : old) {
            if (file.liveFrames.get() > 0) {
                first = Math.min(first, file.number());
                break;
            }
        }
        leastNext = Math.max(leastNext, first);
        return first;
    }

    /** Returns the number of the active file, or 0 if there is none. */
    long currentNumber() {
        return current == null ? 0 : current.number();
    }

    /** Returns the position up to which the active file is durable. */
    long forcedEnd() {
        return current == null ? 0 : forcedEnd;
    }

    /**
     * Releases the files before {@code first}, once a checkpoint that does not need them is
     * durable. Keeps some for recycling, and returns the others for the caller to delete.
     */
    List<CommitFile> release(long first) {
        var gone = new ArrayList<CommitFile>();
        while (!old.isEmpty() && old.peek().number() < first) {
            CommitFile file = old.remove();
            oldBytes -= file.end;
            boolean again =
                    spare.size() < MAX_SPARE_FILES
                            && file.shared().unshared()
                            && !file.failed
                            && current != null
                            && allocated >= settings.commitFileBytes();
            (again ? spare : gone).add(file);
        }
        return gone;
    }

    /** Returns true if the next file should be prepared now. May be called from any thread. */
    boolean nextWanted() {
        return nextWanted;
    }

    /**
     * A request to prepare the next file by recycling {@code of}, or by creating one if {@code of}
     * is null.
     */
    record Order(long number, long salt, long bytes, @Nullable CommitFile of) {}

    /**
     * Returns a request for the next file, or null if none is needed. The caller prepares the file
     * and passes it to {@link #offer}.
     */
    @Nullable Order order() {
        if (!nextWanted) {
            return null;
        }
        nextWanted = false;
        making = true;
        long bytes =
                Math.min(settings.commitFileBytes(), Math.max(allocated, FIRST_ALLOCATION) * 2);
        long number = nextNumber++;
        return new Order(number, salt(number), bytes, spare.poll());
    }

    /**
     * Accepts the prepared file, or null if it could not be prepared. Returns the file if it can no
     * longer be used, and otherwise null.
     */
    @Nullable CommitFile offer(@Nullable CommitFile made, long bytes) {
        making = false;
        if (made == null) {
            notBefore = end + MAX_GROWTH_BYTES;
        }
        if (made == null || made.number() < leastNext || ready != null) {
            return made;
        }
        ready = made;
        readyBytes = bytes;
        return null;
    }

    /**
     * Removes and returns the spare and prepared files, which the caller deletes. Nothing may be
     * written after this call.
     */
    List<CommitFile> unused() {
        var unused = new ArrayList<>(spare);
        spare.clear();
        if (ready != null) {
            unused.add(ready);
            ready = null;
        }
        return unused;
    }

    void close() {
        if (current != null) {
            current.shared().release();
        }
        old.forEach(file -> file.shared().release());
        unused().forEach(file -> file.shared().release());
    }

    private CommitFile fileFor(long bytes) throws IOException {
        CommitFile file = current;
        boolean full = end + bytes > settings.commitFileBytes() && end > FileType.HEADER;
        boolean moves = readyBytes(bytes) && (end + bytes > allocated || endsWithin());
        if (file == null || failed || full || moves) {
            file = next(bytes);
        }
        if (end + bytes > allocated) {
            allocated = Math.max(end + bytes, allocated + Math.min(allocated, MAX_GROWTH_BYTES));
            file.shared().file().allocate(allocated);
        }
        return file;
    }

    /**
     * Returns a salt that differs from those of all other files, even if the random generator
     * repeats the values of an earlier run.
     */
    private long salt(long number) {
        return random.nextLong() ^ (number * 0x9E3779B97F4A7C15L);
    }

    /**
     * Returns true if a round is about to start and would not fit into the active file if it were
     * as large as the previous round. It then starts in the next file, because a round that spans
     * two files must force both.
     */
    private boolean endsWithin() {
        return end == forcedEnd && begin == null && end + roundBytes > allocated;
    }

    private boolean readyBytes(long bytes) {
        return ready != null && readyBytes >= FileType.HEADER + BEGIN_ROOM + bytes;
    }

    private CommitFile next(long bytes) throws IOException {
        if (current != null) {
            finish(current);
        }
        CommitFile file = ready;
        if (file != null) {
            allocated = readyBytes;
            ready = null;
        } else {
            long needed = CommitFile.FIRST_FRAME + BEGIN_ROOM + bytes;
            allocated = Math.max(Math.min(FIRST_ALLOCATION, settings.commitFileBytes()), needed);
            file = CommitFile.create(files, nextNumber, salt(nextNumber), allocated);
            nextNumber++;
        }
        leastNext = file.number() + 1;
        current = file;
        failed = false;
        notBefore = 0;
        begin = file.begin(old, crc, scratch);
        end = CommitFile.FIRST_FRAME + begin.remaining();
        forcedEnd = CommitFile.FIRST_FRAME;
        return file;
    }

    /**
     * Retires the active file. Its frames are forced first, because the next file records this
     * file's end, and the bytes must be durable before that record is.
     */
    private void finish(CommitFile file) throws IOException {
        if (!failed && end > forcedEnd) {
            file.shared().file().force();
            metrics.forces().add(1);
        }
        file.failed = failed;
        file.end = failed ? forcedEnd : end;
        old.add(file);
        oldBytes += file.end;
        current = null;
    }
}
