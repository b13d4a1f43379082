// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;

/**
 * A file with the sequence number up to which RocksDB's writes are known to be on disk. It is
 * written after each force of the write-ahead log, so it may lag after a power loss, but is never
 * ahead. Thread-safe.
 */
final class ForceMark implements AutoCloseable {
    static final String FILE = "forced";

    /** The sequence number of a file that is new or fails its CRC. */
    static final long UNKNOWN = -1;

    private static final int SIZE = Long.BYTES + Integer.BYTES;

    private final StorageFile file;
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicBoolean unforced = new AtomicBoolean(true);
    private volatile long sequence;

    /** Opens the file, creating it if necessary. */
    ForceMark(FileLayer files) throws IOException {
        file = files.open(FILE, FileLayer.OpenMode.WRITE);
        try {
            ByteBuffer stored = ByteBuffer.allocate(SIZE);
            file.read(stored, 0);
            long found = stored.getLong(0);
            sequence = stored.flip().equals(encode(found)) ? found : UNKNOWN;
            files.forceDirectory("");
        } catch (IOException failure) {
            file.close();
            throw failure;
        }
    }

    private static ByteBuffer encode(long sequence) {
        ByteBuffer bytes = ByteBuffer.allocate(SIZE).putLong(sequence);
        var crc = new CRC32C();
        crc.update(bytes.array(), 0, Long.BYTES);
        return bytes.putInt((int) crc.getValue()).flip();
    }

    long sequence() {
        return sequence;
    }

    /** Raises the mark, without forcing the file. */
    void advance(long forced) throws IOException {
        lock.lock();
        try {
            if (forced > sequence) {
                file.write(encode(forced), 0);
                sequence = forced;
                unforced.set(true);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Durably sets the mark to zero. The database must not be open. */
    void reset() throws IOException {
        sequence = UNKNOWN;
        advance(0);
        force();
    }

    /** Forces the file if it has changed. */
    void force() throws IOException {
        if (unforced.getAndSet(false)) {
            file.force();
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
