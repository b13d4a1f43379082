// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Direct I/O ({@code O_DIRECT}) for the files of one {@link DiskFileLayer}. They share one aligned
 * buffer, which is allocated at the first write. Thread-safe.
 */
final class DirectIo {
    private static final Logger LOG = LoggerFactory.getLogger(DirectIo.class);

    private static final int BLOCK = 4096;
    private static final int BUFFER_BYTES = 1 << 20;
    private static final byte[] PADDING = new byte[BLOCK];

    /**
     * The file systems that keep their page cache coherent with direct writes. Others accept {@code
     * O_DIRECT} too, but the same file is also read and written through the cache.
     */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    private final Path root;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private @Nullable Boolean supported;
    private @Nullable ByteBuffer buffer;

    DirectIo(Path root) {
        this.root = root;
    }

    /** Returns the identity of the file that now has this path, or null if it is unknown. */
    static @Nullable Object fileKey(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (IOException absent) {
            return null;
        }
    }

    /**
     * Opens a second channel to an open file.
     *
     * @param key the {@link #fileKey} of the open file, whose path may now belong to another one
     * @param cached the open file's channel
     * @return null if direct I/O is not available for the file
     */
    @Nullable Appender open(Path file, @Nullable Object key, FileChannel cached)
            throws IOException {
        if (key == null || !isSupported()) {
            return null;
        }
        FileChannel channel;
        try {
            channel = FileChannel.open(file, StandardOpenOption.WRITE, directOption());
        } catch (IOException | ReflectiveOperationException | UnsupportedOperationException e) {
            LOG.debug("Cannot open '{}' for direct I/O", file, e);
            return null;
        }
        if (!key.equals(fileKey(file))) {
            channel.close();
            return null;
        }
        return new Appender(channel, cached);
    }

    /** Uses reflection, because the option is not part of the Java SE API. */
    private static OpenOption directOption() throws ReflectiveOperationException {
        return (OpenOption)
                Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    }

    private boolean isSupported() {
        lock.lock();
        try {
            if (supported == null) {
                supported = hasSuitableFileSystem();
            }
            return supported;
        } finally {
            lock.unlock();
        }
    }

    private boolean hasSuitableFileSystem() {
        try {
            FileStore store = Files.getFileStore(root);
            return FILE_SYSTEMS.contains(store.type()) && BLOCK % store.getBlockSize() == 0;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Cannot determine the file system of '{}'", root, e);
            return false;
        }
    }

    /** Appends to one file. */
    final class Appender implements AutoCloseable {
        private static final long NONE = -1;

        private final FileChannel channel;
        private final FileChannel cached;

        /** The bytes of the incomplete last block, which the next append writes again. */
        private final byte[] tail = new byte[BLOCK];

        /** The position after the bytes in {@link #tail}, or {@link #NONE} if they are outdated. */
        private volatile long tailEnd = NONE;

        private Appender(FileChannel channel, FileChannel cached) {
            this.channel = channel;
            this.cached = cached;
        }

        /** See {@link io.mortise.spi.runtime.StorageFile#appendDirect}. */
        void append(ByteBuffer[] sources, long position) throws IOException {
            lock.lock();
            try {
                if (buffer == null) {
                    buffer = ByteBuffer.allocateDirect(BUFFER_BYTES + BLOCK).alignedSlice(BLOCK);
                }
                append(sources, position, buffer.clear());
            } finally {
                lock.unlock();
            }
        }

        private void append(ByteBuffer[] sources, long position, ByteBuffer blocks)
                throws IOException {
            long at = position - position % BLOCK;
            loadHead(blocks, at, (int) (position - at));
            tailEnd = NONE;
            for (ByteBuffer source : sources) {
                while (source.remaining() > blocks.remaining()) {
                    int count = blocks.remaining();
                    blocks.put(source.slice(source.position(), count));
                    source.position(source.position() + count);
                    at = write(blocks, at);
                }
                blocks.put(source);
            }
            long end = at + blocks.position();
            int partial = blocks.position() % BLOCK;
            blocks.get(blocks.position() - partial, tail, 0, partial);
            write(blocks.put(PADDING, 0, (BLOCK - partial) % BLOCK), at);
            tailEnd = end;
        }

        /** Puts the file's bytes that precede the appended ones in their first block. */
        private void loadHead(ByteBuffer blocks, long blockStart, int length) throws IOException {
            if (tailEnd == blockStart + length) {
                blocks.put(tail, 0, length);
                return;
            }
            blocks.limit(length);
            while (blocks.hasRemaining()) {
                if (cached.read(blocks, blockStart + blocks.position()) < 0) {
                    blocks.put(PADDING, 0, blocks.remaining());
                }
            }
            blocks.limit(blocks.capacity());
        }

        /** Writes and clears the buffer, and returns the position after its bytes. */
        private long write(ByteBuffer blocks, long position) throws IOException {
            long at = position;
            for (blocks.flip(); blocks.hasRemaining(); ) {
                at += channel.write(blocks, at);
            }
            blocks.clear();
            return at;
        }

        /** Must be called before the file is written through the cache up to {@code end}. */
        void writingUpTo(long end) {
            long known = tailEnd;
            if (known != NONE && end > known - known % BLOCK) {
                tailEnd = NONE;
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
