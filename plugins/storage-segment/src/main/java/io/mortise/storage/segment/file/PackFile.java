// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/**
 * An immutable file that holds the data of many small logs after it has left the commit log. It
 * consists of a header, consecutive frames in the commit log's format, and a trailer. The
 * checkpoint records which frames are live.
 */
public final class PackFile implements FrameFile {
    /** The directory that holds the packs. */
    public static final String DIRECTORY = "packs";

    static final int NUMBER = FileType.FIELDS;
    static final int SALT = FileType.FIELDS + 8;
    static final int TRAILER = 32;

    private static final String SUFFIX = ".pack";
    private static final int TRAILER_MAGIC = 0x4D4F5351;

    private final long number;
    private final long bytes;
    private final SharedFile shared;
    private final AtomicLong live = new AtomicLong();

    /** Wraps an open pack whose total file size is {@code bytes}. */
    PackFile(long number, long bytes, SharedFile shared) {
        this.number = number;
        this.bytes = bytes;
        this.shared = shared;
    }

    /** Returns the number in a file name, or -1 if it is not the name of a pack. */
    public static long numberOf(String name) {
        if (!name.endsWith(SUFFIX)) {
            return -1;
        }
        return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
    }

    /** Returns the path of the pack with the given number. */
    public static String path(long number) {
        String digits = Long.toString(number);
        return DIRECTORY + "/" + "0".repeat(Math.max(0, 10 - digits.length())) + digits + SUFFIX;
    }

    /**
     * Opens a pack. A missing pack is replaced by an empty file, so that only reads of its ranges
     * fail, rather than all logs.
     */
    public static PackFile open(FileLayer files, long number) throws IOException {
        StorageFile file = files.open(path(number), OpenMode.WRITE);
        return new PackFile(number, file.size(), new SharedFile(file));
    }

    /**
     * Checks the header and the trailer.
     *
     * @throws CorruptLogException if either is damaged
     * @throws IOException if the file cannot be read or has another format version
     */
    public void check() throws IOException {
        StorageFile file = shared.file();
        ByteBuffer header = FileType.PACK.read(file);
        ByteBuffer trailer = ByteBuffer.allocate(TRAILER);
        long at = file.size() - TRAILER;
        var ignored = file.read(trailer, Math.max(0, at));
        boolean good =
                trailer.getInt(TRAILER - 8) == TRAILER_MAGIC
                        && trailer.getInt(TRAILER - 4) == crc(trailer, header.getLong(SALT))
                        && trailer.getLong(0) == at;
        if (header.getLong(NUMBER) != number || !good) {
            throw new CorruptLogException(
                    "file '"
                            + file.path()
                            + "' does not have a valid header and trailer for pack "
                            + number,
                    file.path(),
                    -1,
                    -1);
        }
    }

    /** Returns the trailer for frames that end at position {@code end}. */
    static ByteBuffer trailer(long end, int frames, long salt) {
        ByteBuffer trailer = ByteBuffer.allocate(TRAILER).putLong(0, end).putInt(8, frames);
        trailer.putInt(TRAILER - 8, TRAILER_MAGIC);
        return trailer.putInt(TRAILER - 4, crc(trailer, salt));
    }

    private static int crc(ByteBuffer trailer, long salt) {
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(8).putLong(0, salt));
        crc.update(trailer.slice(0, TRAILER - 4));
        return (int) crc.getValue();
    }

    /** Returns the pack's number. Packs are numbered in the order of their creation. */
    public long number() {
        return number;
    }

    /** Returns the size of the file in bytes. */
    public long bytes() {
        return bytes;
    }

    /** Returns the number of bytes that logs still reference. */
    public long liveBytes() {
        return live.get();
    }

    @Override
    public SharedFile shared() {
        return shared;
    }

    @Override
    public long order() {
        return 0;
    }

    @Override
    public void hold(int length) {
        live.addAndGet(length);
    }

    @Override
    public void release(int length) {
        live.addAndGet(-length);
    }
}
