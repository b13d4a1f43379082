// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.ratis.SegmentInspection.ValidPrefix;
import io.mortise.spi.runtime.StorageFile;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.zip.CRC32C;

/**
 * Appends entries to the open segment, in {@linkplain SegmentInspection Ratis' format}.
 *
 * <p>Ratis' own writer computes checksums without the processor's instructions, and writes every
 * byte to the page cache twice: first as a zero. This one uses direct I/O for large writes, because
 * the log is forced at once and rarely read.
 *
 * <p>Thread-safe, because the log is closed by another thread than the one that writes it.
 */
final class SegmentWriter extends SegmentedRaftLogOutputStream {
    /** Writes of at least this size use direct I/O. */
    private static final int LARGE_BYTES = 64 << 10;

    /** Small writes overwrite zeros, so that most forces change no metadata of the file. */
    private static final int PREALLOCATED_BYTES = 64 << 10;

    private final StorageFile file;
    private final ByteBuffer buffer;
    private final CRC32C checksum = new CRC32C();
    private long end;
    private long allocated;
    private boolean unforced;
    private boolean closed;

    /**
     * Continues a segment after its last entry.
     *
     * @param path the location of {@code file}, which the superclass needs
     * @param file closed with this writer
     * @param buffer empty, and large enough for any entry
     */
    SegmentWriter(File path, StorageFile file, ByteBuffer buffer) throws IOException {
        this.file = file;
        this.buffer = buffer;
        super(path, true, 0, 0, buffer);
        super.close(); // The superclass has opened a channel of its own.
        // Ratis ignores a failure to remove its preallocated zeros, so the size may be larger.
        ValidPrefix valid = SegmentInspection.validPrefix(file);
        if (!valid.complete()) {
            throw new IOException(path + " is damaged after " + valid.entries() + " entries");
        }
        end = valid.bytes().limit();
        allocated = file.size();
    }

    @Override
    public synchronized void write(LogEntryProto entry) throws IOException {
        checkOpen();
        int entryBytes = entry.getSerializedSize();
        int checkedBytes = CodedOutputStream.computeUInt32SizeNoTag(entryBytes) + entryBytes;
        if (checkedBytes + Integer.BYTES > buffer.remaining()) {
            writeBuffer();
        }
        ByteBuffer checked = buffer.slice(buffer.position(), checkedBytes);
        CodedOutputStream encoder = CodedOutputStream.newInstance(checked);
        encoder.writeUInt32NoTag(entryBytes);
        entry.writeTo(encoder);
        encoder.checkNoSpaceLeft();
        checksum.reset();
        checksum.update(checked.clear());
        buffer.position(buffer.position() + checkedBytes).putInt((int) checksum.getValue());
    }

    @Override
    public synchronized void flush() throws IOException {
        checkOpen();
        writeBuffer();
        if (unforced) {
            unforced = false;
            file.force();
        }
    }

    private void checkOpen() throws ClosedChannelException {
        if (closed) {
            throw new ClosedChannelException();
        }
    }

    private void writeBuffer() throws IOException {
        int bytes = buffer.position();
        if (bytes == 0) {
            return;
        }
        try {
            buffer.flip();
            if (bytes < LARGE_BYTES && end + bytes > allocated) {
                allocated = end + PREALLOCATED_BYTES;
                file.allocate(allocated);
            }
            if (bytes < LARGE_BYTES || !file.appendDirect(new ByteBuffer[] {buffer}, end)) {
                file.write(buffer, end);
            }
            end += bytes;
            unforced = true;
        } finally {
            buffer.clear();
        }
    }

    /** Forces the entries, and removes the zeros after them. */
    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        try (file) {
            flush();
            file.truncate(end);
        } finally {
            closed = true;
        }
    }
}
