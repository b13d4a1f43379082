// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.runtime;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * An open file. Any thread may read and write at a position, but overlapping ranges must not be
 * written concurrently. Buffers are borrowed for the duration of a call.
 */
@ProviderType
public interface StorageFile extends AutoCloseable {
    /** Returns the path with which the file was opened. */
    String path();

    /** Returns the size in bytes, including data that has not been forced yet. */
    long size() throws IOException;

    /**
     * Reads up to {@code target.remaining()} bytes.
     *
     * @return the number of bytes read, which is less than requested only at the end of the file,
     *     or -1 if {@code position} is at or beyond the end
     */
    int read(ByteBuffer target, long position) throws IOException;

    /** Writes all remaining bytes of {@code source}, growing the file as needed. */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * Writes all remaining bytes of {@code sources} consecutively, with as few system calls as
     * possible.
     */
    void write(ByteBuffer[] sources, long position) throws IOException;

    /**
     * Writes all remaining bytes of {@code sources} consecutively with direct I/O, which bypasses
     * the operating system's cache. That saves CPU time for large writes, but the call waits for
     * the device, and so does the first read of the bytes. They are durable only after {@link
     * #force}.
     *
     * <p>Direct I/O writes whole blocks of 4 096 bytes. The rest of the last block is filled with
     * zeros, which may extend the file, so the file must hold no data from {@code position} on. No
     * other thread may write to these blocks or change the file's size during the call.
     *
     * @return false if direct I/O is not available, in which case nothing was written
     */
    boolean appendDirect(ByteBuffer[] sources, long position) throws IOException;

    /**
     * Makes all bytes written so far durable, as well as the file size (fdatasync). After a
     * failure, the state of the data that was not yet durable is unknown. Never retry the call;
     * reopen the file and check its content instead.
     */
    void force() throws IOException;

    /**
     * Sets the file size to {@code size} bytes, by truncating the file or extending it with zeros.
     */
    void truncate(long size) throws IOException;

    /**
     * Writes zeros from the current end of the file up to {@code size}, so that later calls to
     * {@link #force} need not update file system metadata.
     */
    void allocate(long size) throws IOException;

    /**
     * Returns the channel for zero-copy transfer to a socket, or null if the file has none, as in a
     * simulation.
     */
    @Nullable FileChannel channel();

    @Override
    void close() throws IOException;
}
