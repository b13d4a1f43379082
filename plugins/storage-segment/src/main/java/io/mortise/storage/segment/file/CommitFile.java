// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;

/**
 * One file of the commit log. It holds a header and consecutive frames, followed by zeros or, in a
 * recycled file, by stale frames that fail their salted CRCs.
 *
 * <p>A file is normally created or recycled before it is needed. Its first frame marks it as in
 * use, and records where the earlier files end.
 */
public final class CommitFile implements FrameFile {
    /** The position of the first frame, which marks the file as in use. */
    public static final long FIRST_FRAME = FileType.HEADER;

    /** The directory that holds the commit files. */
    public static final String DIRECTORY = "commit";

    private static final String SUFFIX = ".commit";
    private static final int NUMBER = FileType.FIELDS;
    private static final int SALT = FileType.FIELDS + 8;
    private static final int END_ENTRY = 16;

    private final long number;
    private final long salt;
    private final SharedFile shared;
    private boolean begun;
    private final Map<Long, Long> earlierEnds = new HashMap<>();

    /** The number of frames in this file that a log still references. */
    public final AtomicInteger liveFrames = new AtomicInteger();

    /** True if a write or force of this file failed, so that its content on disk is unknown. */
    public boolean failed;

    /** The end of the valid frames. Set when the file is no longer the active one. */
    public long end;

    /** For a file found at startup, the position up to which it is known to have been forced. */
    public long provenEnd;

    private CommitFile(long number, long salt, SharedFile shared) {
        this.number = number;
        this.salt = salt;
        this.shared = shared;
    }

    /** Receives the frames of a file in order. */
    public interface Visitor {
        /**
         * Called for a frame that passed its CRC.
         *
         * @param frame the header at index 0, followed by the payload; borrowed
         * @param position the position of the payload in the file
         */
        void frame(CommitFile file, ByteBuffer frame, long position) throws IOException;

        /**
         * Called for a range that was durable but no longer holds valid frames.
         *
         * @param header the header of the damaged frame, or null if the header also fails its CRC
         */
        void lost(CommitFile file, long from, long to, @Nullable ByteBuffer header)
                throws IOException;
    }

    /** Creates a file of {@code allocated} bytes. It is durable when this method returns. */
    public static CommitFile create(FileLayer files, long number, long salt, long allocated)
            throws IOException {
        files.delete(path(number)); // left by a failed attempt
        StorageFile file = files.open(path(number), OpenMode.CREATE_NEW);
        try {
            prepare(file, number, salt, allocated);
            files.forceDirectory(DIRECTORY);
        } catch (IOException failure) {
            file.close();
            throw failure;
        }
        return new CommitFile(number, salt, new SharedFile(file));
    }

    /**
     * Reuses this file as a new commit file. No checkpoint or reader may still reference it. The
     * new header is forced before the file is renamed, and the result is durable when this method
     * returns. This instance is closed even if the method fails.
     */
    public CommitFile recycle(FileLayer files, long newNumber, long newSalt, long allocated)
            throws IOException {
        try {
            prepare(shared.file(), newNumber, newSalt, allocated);
            files.rename(path(number), path(newNumber));
            files.forceDirectory(DIRECTORY);
            StorageFile file = files.open(path(newNumber), OpenMode.WRITE);
            return new CommitFile(newNumber, newSalt, new SharedFile(file));
        } finally {
            shared.release();
        }
    }

    private static void prepare(StorageFile file, long number, long salt, long allocated)
            throws IOException {
        ByteBuffer header = FileType.COMMIT.header();
        header.putLong(NUMBER, number).putLong(SALT, salt);
        file.write(FileType.finished(header), 0);
        file.allocate(allocated);
        file.force();
    }

    /** Opens an existing file. */
    public static CommitFile open(FileLayer files, long number) throws IOException {
        StorageFile file = files.open(path(number), OpenMode.WRITE);
        ByteBuffer header = FileType.COMMIT.read(file);
        if (header.getLong(NUMBER) != number) {
            throw new CorruptLogException(
                    "file '"
                            + file.path()
                            + "' has the wrong file number at position 8: its header belongs to"
                            + " commit file "
                            + header.getLong(NUMBER));
        }
        var opened = new CommitFile(number, header.getLong(SALT), new SharedFile(file));
        opened.readBegin();
        return opened;
    }

    /**
     * Reads the first frame. If that frame was damaged after it became durable, later frames prove
     * that the file was in use.
     */
    private void readBegin() throws IOException {
        var frames = new FrameWalk(shared.file(), salt, shared.file().size());
        ByteBuffer first = frames.at(FIRST_FRAME);
        if (first != null && Frame.type(first) == Frame.BEGIN) {
            begun = true;
            int limit = Frame.SIZE + Frame.length(first);
            for (int at = Frame.SIZE; at + END_ENTRY <= limit; at += END_ENTRY) {
                earlierEnds.put(first.getLong(at), first.getLong(at + 8));
            }
        } else {
            long next = frames.nextAfterInvalid(FIRST_FRAME);
            begun = next >= 0 && frames.provesDurable(next, FIRST_FRAME);
        }
    }

    /** Returns the number in a file name, or -1 if it is not the name of a commit file. */
    public static long numberOf(String name) {
        if (!name.endsWith(SUFFIX)) {
            return -1;
        }
        return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
    }

    /** Returns the path of the commit file with the given number. */
    public static String path(long number) {
        String digits = Long.toString(number);
        return DIRECTORY + "/" + "0".repeat(Math.max(0, 10 - digits.length())) + digits + SUFFIX;
    }

    /** Returns the file's number. Files are numbered in the order of their creation. */
    public long number() {
        return number;
    }

    /** Returns the salt that is included in the CRC of each frame. */
    public long salt() {
        return salt;
    }

    /** Returns true if the file already held frames when it was opened. */
    public boolean begun() {
        return begun;
    }

    /**
     * Returns the end positions of earlier files by file number. Bytes after these positions are
     * invalid.
     */
    public Map<Long, Long> earlierEnds() {
        return earlierEnds;
    }

    /**
     * Returns the first frame of this file, ready to be written at {@link #FIRST_FRAME}.
     *
     * @param earlier all earlier files that still exist
     */
    public ByteBuffer begin(Collection<CommitFile> earlier, CRC32C crc, ByteBuffer scratch) {
        ByteBuffer frame = ByteBuffer.allocate(Frame.SIZE + earlier.size() * END_ENTRY);
        frame.position(Frame.SIZE);
        for (CommitFile file : earlier) {
            frame.putLong(file.number).putLong(file.end);
        }
        Frame.describe(frame, frame.capacity() - Frame.SIZE, Frame.BEGIN, 0, 0, 0, 0);
        Frame.finish(frame.clear(), salt, FIRST_FRAME, FIRST_FRAME, crc, scratch);
        return frame;
    }

    @Override
    public SharedFile shared() {
        return shared;
    }

    @Override
    public long order() {
        return number;
    }

    @Override
    public void hold(int bytes) {
        liveFrames.incrementAndGet();
    }

    @Override
    public void release(int bytes) {
        liveFrames.decrementAndGet();
    }

    /**
     * Visits all frames. If a frame was durable and fails its CRC, the scan skips to the next valid
     * frame. Any other invalid frame starts a torn tail. If that tail contains intact frames, the
     * file is truncated before them, which the caller must force. Otherwise a later scan that skips
     * a damaged frame could find them, and they would replace data that was appended in the
     * meantime.
     *
     * @param durable a position up to which the file is known to have been durable
     * @param end the position by which all frames end
     * @return the end of the valid frames
     */
    public long scan(long durable, long end, Visitor visitor) throws IOException {
        var frames = new FrameWalk(shared.file(), salt, end);
        long at = FileType.HEADER;
        while (true) {
            ByteBuffer frame = frames.at(at);
            if (frame != null) {
                visitor.frame(this, frame, at + Frame.SIZE);
                at += Frame.SIZE + Frame.length(frame);
                continue;
            }
            long next = frames.nextAfterInvalid(at);
            boolean damaged = at < durable || (next >= 0 && frames.provesDurable(next, at));
            if (!damaged) {
                if (next >= 0) {
                    shared.file().truncate(at);
                }
                return at;
            }
            long to = next >= 0 ? next : durable;
            visitor.lost(this, at, to, frames.header(at));
            at = to;
        }
    }
}
