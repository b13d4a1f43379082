// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps downloaded blocks in files, until the next start. Blocks that were read twice are evicted
 * last, so one long scan does not displace them. A disk that is full or fails only costs downloads.
 * Thread-safe; no lock is held during I/O.
 */
final class DiskCache {
    private static final Logger LOG = LoggerFactory.getLogger(DiskCache.class);

    /** The cache gives its space up before the logs run out of it. */
    private static final long SPARE_BYTES = 1L << 30;

    /** Small blocks count as this size, which bounds the number of files. */
    private static final int MIN_FILE_BYTES = 64 << 10;

    /** The JDK copies a heap buffer to a direct one of the same size, and keeps that. */
    private static final int IO_BYTES = 256 << 10;

    private static final class CacheFile {
        final String name;
        final int bytes;
        boolean wasRead;

        CacheFile(String name, int bytes) {
            this.name = name;
            this.bytes = bytes;
        }
    }

    private final FileLayer files;
    private final long maxBytes;
    private final AtomicLong numbers = new AtomicLong();

    // Guarded by this. The next block to evict comes first.
    private final SequencedMap<Block, CacheFile> probation = new LinkedHashMap<>();
    private final SequencedMap<Block, CacheFile> popular = new LinkedHashMap<>();
    private long bytes;
    private long popularBytes;

    DiskCache(FileLayer files, long maxBytes) throws IOException {
        this.files = files;
        this.maxBytes = maxBytes;
        files.list("").forEach(this::delete);
    }

    private synchronized @Nullable CacheFile find(Block block) {
        CacheFile file = popular.get(block);
        return file != null ? file : probation.get(block);
    }

    long maxBytes() {
        return maxBytes;
    }

    boolean has(Block block) {
        return find(block) != null;
    }

    /** Returns a verified block, or null. */
    @Nullable ByteBuffer read(Block block) {
        CacheFile cached = find(block);
        if (cached == null) {
            return null;
        }
        ByteBuffer content = ByteBuffer.allocate(block.length());
        try (StorageFile file = files.open(cached.name, OpenMode.READ)) {
            long read = 0;
            for (int at = 0; at < content.limit(); at += IO_BYTES) {
                read += file.read(piece(content, at), at);
            }
            if (read == content.limit() && block.matches(content)) {
                return content;
            }
        } catch (IOException e) {
            LOG.debug("Cannot read {} from the cache", block, e);
        }
        evict(block);
        return null;
    }

    private static ByteBuffer piece(ByteBuffer content, int position) {
        return content.slice(position, Math.min(IO_BYTES, content.limit() - position));
    }

    /** Stores a block. One thread at a time does so for each block. */
    void write(Block block, ByteBuffer content) {
        var cached =
                new CacheFile(
                        Long.toString(numbers.incrementAndGet()),
                        Math.max(MIN_FILE_BYTES, content.limit()));
        if (cached.bytes > maxBytes || has(block) || isDiskNearlyFull()) {
            return;
        }
        try (StorageFile file = files.open(cached.name, OpenMode.CREATE_NEW)) {
            for (int at = 0; at < content.limit(); at += IO_BYTES) {
                file.write(piece(content, at), at);
            }
        } catch (IOException e) {
            LOG.debug("Cannot write {} to the cache", block, e);
            delete(cached.name);
            return;
        }
        synchronized (this) {
            probation.put(block, cached);
            bytes += cached.bytes;
        }
        shrink();
    }

    /** Notes that a reader has reached the end of a block. */
    synchronized void consumed(Block block) {
        CacheFile file = find(block);
        if (file == null) {
            return;
        }
        if (file.wasRead) {
            popularBytes += probation.remove(block) == null ? 0 : file.bytes;
            popular.putLast(block, file);
        }
        file.wasRead = true;
        while (popularBytes > maxBytes - maxBytes / 4) {
            var demoted = popular.pollFirstEntry();
            popularBytes -= demoted.getValue().bytes;
            probation.put(demoted.getKey(), demoted.getValue());
        }
    }

    /** Evicts blocks while the cache exceeds its size, or the disk is nearly full. */
    void shrink() {
        while (true) {
            Block victim;
            boolean tooLarge;
            synchronized (this) {
                if (bytes == 0) {
                    return;
                }
                victim = (probation.isEmpty() ? popular : probation).firstEntry().getKey();
                tooLarge = bytes > maxBytes;
            }
            if (!tooLarge && !isDiskNearlyFull()) {
                return;
            }
            evict(victim);
        }
    }

    void evict(Block block) {
        CacheFile file;
        synchronized (this) {
            file = find(block);
            if (file == null) {
                return;
            }
            probation.remove(block);
            popularBytes -= popular.remove(block) == null ? 0 : file.bytes;
            bytes -= file.bytes;
        }
        delete(file.name);
    }

    private boolean isDiskNearlyFull() {
        try {
            return files.usableBytes() < SPARE_BYTES;
        } catch (IOException unknown) {
            return true;
        }
    }

    private void delete(String name) {
        try {
            files.delete(name);
        } catch (IOException e) {
            LOG.debug("Cannot delete the cache file {}; the next start tries again", name, e);
        }
    }
}
