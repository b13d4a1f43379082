// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The types of files that the engine writes. Each file starts with a header of 64 bytes: magic
 * number, version, type-specific fields and CRC-32C.
 */
public enum FileType {
    META(0x4D4F534D),
    COMMIT(0x4D4F5343),
    EXTENT(0x4D4F5358),
    CHECKPOINT(0x4D4F534B),
    PACK(0x4D4F5350);

    /** The size of the header in bytes. */
    public static final int HEADER = 64;

    /** The position of the type-specific fields. */
    public static final int FIELDS = 8;

    private static final int CRC = 60;

    /** The version of all file formats. Versions that were never released cannot be read. */
    private static final int VERSION = 3;

    private final int magic;

    FileType(int magic) {
        this.magic = magic;
    }

    /** Returns a new header whose type-specific fields are zero. */
    public ByteBuffer header() {
        return ByteBuffer.allocate(HEADER).putInt(0, magic).putInt(4, VERSION);
    }

    /** Sets the header's CRC and returns the header, ready to be written. */
    public static ByteBuffer finished(ByteBuffer header) {
        header.putInt(CRC, crc(header));
        return header.clear();
    }

    /**
     * Returns true if the file's creation never completed: its header is incomplete or all zeros.
     */
    public static boolean unfinished(StorageFile file) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        return file.read(header, 0) < HEADER || header.clear().equals(ByteBuffer.allocate(HEADER));
    }

    /** Reads and checks the header. */
    public ByteBuffer read(StorageFile file) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER);
        int read = file.read(header, 0);
        if (read < HEADER || header.getInt(0) != magic) {
            throw new CorruptLogException(
                    "file '" + file.path() + "' has no valid " + this + " header at position 0",
                    file.path(),
                    -1,
                    -1);
        }
        int found = header.getInt(4);
        if (header.getInt(CRC) != crc(header)) {
            throw new CorruptLogException(
                    "the header of file '" + file.path() + "' fails its CRC, at position 0",
                    file.path(),
                    -1,
                    -1);
        }
        if (found != VERSION) {
            throw new IOException(
                    "file '"
                            + file.path()
                            + "' has format version "
                            + found
                            + "; this engine understands version "
                            + VERSION
                            + " only: it was written by "
                            + (found > VERSION ? "a newer release" : "a build before 0.1.0")
                            + "; start the release that wrote it, or restore a backup made by this"
                            + " release");
        }
        return header.clear();
    }

    private static int crc(ByteBuffer header) {
        var crc = new CRC32C();
        crc.update(header.duplicate().clear().limit(CRC));
        return (int) crc.getValue();
    }
}
