// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.spi.runtime.StorageFile;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes the frames of a {@link BackupFormat backup file}. Not thread-safe. */
final class BackupWriter {
    /** One force of a whole backup would delay those of the logs on the same disk for as long. */
    private static final long MAX_UNFORCED_BYTES = 4 << 20;

    private final StorageFile file;
    private long number;
    private long position;
    private long unforcedBytes;

    /** A position to which the file can be truncated. */
    record Mark(long number, long position) {}

    /**
     * Writes the file header.
     *
     * @param file a new file, which the caller closes
     */
    BackupWriter(StorageFile file, int formatVersion) throws IOException {
        this.file = file;
        ByteBuffer header = ByteBuffer.allocate(BackupFormat.HEADER_BYTES);
        header.putLong(BackupFormat.MAGIC).putInt(formatVersion);
        header.putInt(BackupFormat.headerCrc(header)).flip();
        file.write(header, 0);
        position = BackupFormat.HEADER_BYTES;
    }

    void frame(byte kind, ByteBuffer payload) throws IOException {
        int length = payload.remaining();
        ByteBuffer header = ByteBuffer.allocate(BackupFormat.FRAME_HEADER_BYTES);
        header.put(kind).putInt(length);
        header.putInt(BackupFormat.crc(number, kind, length, payload)).flip();
        file.write(new ByteBuffer[] {header, payload.duplicate()}, position);
        position += BackupFormat.FRAME_HEADER_BYTES + length;
        number++;
        unforcedBytes += length;
        if (unforcedBytes >= MAX_UNFORCED_BYTES) {
            force();
        }
    }

    Mark mark() {
        return new Mark(number, position);
    }

    /** Discards all frames after the mark. */
    void cutTo(Mark mark) throws IOException {
        file.truncate(mark.position());
        number = mark.number();
        position = mark.position();
    }

    long position() {
        return position;
    }

    void force() throws IOException {
        file.force();
        unforcedBytes = 0;
    }
}
