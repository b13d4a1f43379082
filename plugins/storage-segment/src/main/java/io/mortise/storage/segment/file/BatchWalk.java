// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Iterates over consecutive batches in a file, reading through a buffer (the window). Not
 * thread-safe.
 */
public final class BatchWalk {
    private static final int WINDOW = 64 << 10;

    private final ByteBuffer window;
    private final CRC32C crc = new CRC32C();
    private StorageFile file;
    private long fileStart;
    private int bound = Integer.MAX_VALUE;
    private long windowStart;
    private int position;
    private long offset;
    private int size;
    private long lastOffset;
    private long maxTimestamp;
    private int batchCrc;
    private int leaderEpoch;

    /**
     * Creates a walk that starts {@code position} bytes after {@code fileStart}, where a batch with
     * base offset {@code offset} is expected.
     */
    public BatchWalk(StorageFile file, long fileStart, int position, long offset) {
        this(file, ByteBuffer.allocate(WINDOW));
        restart(file, fileStart, position, offset);
    }

    private BatchWalk(StorageFile file, ByteBuffer window) {
        this.file = file;
        this.window = window;
    }

    /**
     * Creates a walk that is meant to be reused with {@link #restart}. Its window is a direct
     * buffer, so files are read without an extra copy.
     */
    public static BatchWalk kept(StorageFile first) {
        return new BatchWalk(first, ByteBuffer.allocateDirect(WINDOW));
    }

    /** Restarts the walk at another file and position, and discards the buffered bytes. */
    public void restart(StorageFile newFile, long newFileStart, int newPosition, long newOffset) {
        file = newFile;
        fileStart = newFileStart;
        window.limit(0);
        windowStart = 0;
        bound = Integer.MAX_VALUE;
        jump(newPosition, newOffset);
    }

    /**
     * Stops read-ahead at position {@code end} until the next restart. Bytes that are explicitly
     * requested are still read.
     */
    public void bound(int end) {
        bound = end;
    }

    /** Moves to a known batch boundary in the same file. */
    public void jump(int newPosition, long newOffset) {
        position = newPosition;
        offset = newOffset;
        size = 0;
    }

    /** Returns the current position, which is a batch boundary. */
    public int position() {
        return position;
    }

    /** Returns the base offset that the current batch must have. */
    public long offset() {
        return offset;
    }

    /** Returns the size of the current batch in bytes. Valid after {@link #peek} returned true. */
    public int size() {
        return size;
    }

    /** Returns the last offset of the current batch. Valid after {@link #peek} returned true. */
    public long lastOffset() {
        return lastOffset;
    }

    /** Returns the leader epoch of the current batch. Valid after {@link #peek} returned true. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    /**
     * Returns the maximum timestamp of the current batch. Valid after {@link #peek} returned true.
     */
    public long maxTimestamp() {
        return maxTimestamp;
    }

    /**
     * Reads the header at the current position. Returns true if it is well-formed, has the expected
     * base offset, and its batch ends at or before {@code end}.
     */
    public boolean peek(int end) throws IOException {
        if (end - position < BatchHeader.SIZE || !load(position, BatchHeader.SIZE)) {
            return false;
        }
        int at = at();
        size = BatchHeader.sizeInBytes(window, at);
        lastOffset = BatchHeader.lastOffset(window, at);
        maxTimestamp = BatchHeader.maxTimestamp(window, at);
        batchCrc = BatchHeader.crc(window, at);
        leaderEpoch = BatchHeader.leaderEpoch(window, at);
        return size >= BatchHeader.SIZE
                && size <= end - position
                && BatchHeader.magic(window, at) == 2
                && BatchHeader.baseOffset(window, at) == offset
                && lastOffset >= offset;
    }

    /**
     * Like {@link #peek}, but for a file with offset gaps. The base offset may be greater than
     * expected, and then becomes the expected offset.
     */
    public boolean peekPastGap(int end) throws IOException {
        if (end - position < BatchHeader.SIZE || !load(position, BatchHeader.SIZE)) {
            return false;
        }
        long found = BatchHeader.baseOffset(window, at());
        if (found < offset) {
            return false;
        }
        long expected = offset;
        offset = found;
        boolean sane = peek(end);
        offset = sane ? found : expected;
        return sane;
    }

    /**
     * Returns true if the current batch passes its CRC. Call it after {@link #peek} returned true.
     */
    public boolean verify() throws IOException {
        long found = crc(position + BatchHeader.ATTRIBUTES, position + size);
        return found >= 0 && (int) found == batchCrc;
    }

    /** Like {@link #verify()}, but also adds all bytes of the batch to {@code whole}. */
    public boolean verify(CRC32C whole) throws IOException {
        int at = at();
        whole.update(window.slice(at, BatchHeader.ATTRIBUTES));
        long found = crc(position + BatchHeader.ATTRIBUTES, position + size, whole);
        return found >= 0 && (int) found == batchCrc;
    }

    /** Moves to the next batch. Call it after {@link #peek} returned true. */
    public void advance() {
        offset = lastOffset + 1;
        position += size;
    }

    /**
     * Returns the CRC-32C of the bytes from {@code from} to {@code to}, or -1 if the file ends
     * before {@code to}.
     */
    public long crc(int from, int to) throws IOException {
        return crc(from, to, null);
    }

    private long crc(int from, int to, @Nullable CRC32C also) throws IOException {
        crc.reset();
        int at = from;
        while (at < to) {
            if (!load(at, 1)) {
                return -1;
            }
            int index = (int) (fileStart + at - windowStart);
            int length = Math.min(to - at, window.limit() - index);
            int end = window.limit();
            crc.update(window.limit(index + length).position(index));
            if (also != null) {
                also.update(window.position(index));
            }
            window.limit(end).position(0);
            at += length;
        }
        return crc.getValue();
    }

    private int at() {
        return (int) (fileStart + position - windowStart);
    }

    /**
     * Loads at least {@code length} bytes at {@code from} into the window. Returns false if the
     * file is too short.
     */
    private boolean load(int from, int length) throws IOException {
        long start = fileStart + from;
        if (start >= windowStart && start + length <= windowStart + window.limit()) {
            return true;
        }
        int wanted = Math.max(length, bound - from);
        window.clear().limit(Math.min(wanted, window.capacity()));
        int read = file.read(window, start);
        window.position(0).limit(Math.max(0, read));
        windowStart = start;
        return read >= length;
    }
}
