// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchStub;
import io.mortise.spi.LogId;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds packed batches in the backup that a new one replaces, because it may have their last copy.
 * It is fetched at the first search. Not thread-safe; blocks.
 */
public final class PreviousBackup {
    /** Writes the backup to the file. Returns false if there is no intact one. */
    public interface Fetch {
        boolean run() throws IOException;
    }

    private record Key(TopicId topic, int partition) {
        static Key of(LogId log) {
            return new Key(log.topicId(), log.partition());
        }
    }

    private record Frame(long position, int length) {}

    private final FileLayer files;
    private final String name;
    private final Fetch fetch;

    /** The frames of each log by their first offset, or null until the first search. */
    private @Nullable Map<Key, TreeMap<Long, Frame>> frames;

    private @Nullable Frame loaded;
    private ByteBuf batches = Unpooled.EMPTY_BUFFER;

    public PreviousBackup(FileLayer files, String name, Fetch fetch) {
        this.files = files;
        this.name = name;
        this.fetch = fetch;
    }

    /** Returns the whole batch of the stub with a base offset, or null. */
    @Nullable ByteBuf find(LogId log, long offset, BatchStub stub) throws IOException {
        if (frames == null) {
            frames = fetch.run() ? index() : Map.of();
        }
        TreeMap<Long, Frame> ofLog = frames.get(Key.of(log));
        Map.Entry<Long, Frame> frame = ofLog == null ? null : ofLog.floorEntry(offset);
        if (frame == null) {
            return null;
        }
        load(frame.getValue());
        for (int at = 0, size; at < batches.writerIndex(); at += size) {
            size = BatchFormat.sizeBytes(batches, at);
            if (BatchFormat.baseOffset(batches, at) == offset) {
                return stub.matches(
                                ByteBufUtil.getBytes(batches, at, size), BatchFormat.HEADER_BYTES)
                        ? batches.slice(at, size)
                        : null;
            }
        }
        return null;
    }

    private Map<Key, TreeMap<Long, Frame>> index() throws IOException {
        Map<Key, TreeMap<Long, Frame>> found = new HashMap<>();
        BackupScan.read(
                files,
                name,
                new BackupVisitor() {
                    private TreeMap<Long, Frame> ofLog = new TreeMap<>();

                    @Override
                    public void log(BackedUpLog log) {
                        ofLog = found.computeIfAbsent(Key.of(log.id()), _ -> new TreeMap<>());
                    }

                    @Override
                    public void batchesAt(long baseOffset, long position, int length) {
                        ofLog.put(baseOffset, new Frame(position, length));
                    }
                });
        return found;
    }

    private void load(Frame frame) throws IOException {
        if (frame.equals(loaded)) {
            return;
        }
        ByteBuffer content = ByteBuffer.allocate(frame.length);
        try (StorageFile file = files.open(name, OpenMode.READ)) {
            while (content.hasRemaining()) {
                if (file.read(content, frame.position + content.position()) < 0) {
                    throw new IOException(file.path() + " ends early");
                }
            }
        }
        batches = Unpooled.wrappedBuffer(content.flip());
        loaded = frame;
    }
}
