// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.sink;

import io.mortise.connector.file.mapping.LineWriter;
import io.mortise.connector.file.sink.FileSinkTask.Line;
import io.mortise.connector.file.sink.PositionFile.OpenFile;
import io.mortise.connector.file.sink.PositionFile.Position;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.TaskContext;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes the output files of one partition. Lines are forced to disk before the position that
 * commits them. Bytes after the committed length are overwritten.
 */
final class PartitionFiles {
    private final TaskContext context;
    private final Path folder;
    private final SinkPartition partition;
    private final LineWriter writer;
    private final PositionFile position;
    private final long rollBytes;
    private final long rollMillis;

    /** The next offset that this task last stored, or 0 if it has stored none. */
    private long committedOffset;

    PartitionFiles(TaskContext context, Path folder, SinkPartition partition, LineWriter writer) {
        this.context = context;
        this.folder = folder;
        this.partition = partition;
        this.writer = writer;
        this.position = new PositionFile(folder, context.connector(), partition);
        this.rollBytes = context.settings().integer("roll.bytes");
        this.rollMillis = context.settings().integer("roll.ms");
    }

    /** An update of the position, applied while the position file is locked. */
    private interface Change {
        Position apply(Position before) throws IOException;
    }

    private void change(Change change) throws IOException {
        try (FileChannel lock = position.lock()) {
            Position before = position.read();
            if (before.epoch() > context.epoch()) {
                throw new RefusedException(
                        Reason.FENCED_EPOCH,
                        "a newer task of the connector has taken over " + partition);
            }
            // Epoch 0 means that the position file was removed, which starts new files.
            if (before.epoch() > 0 && before.next() < committedOffset) {
                throw new IOException(
                        "the last committed position of "
                                + partition
                                + " was lost; resuming from the stored position");
            }
            Position after = change.apply(before);
            position.write(after);
            committedOffset = after.next();
        } catch (OverlappingFileLockException e) {
            throw new IOException("another task is writing " + partition, e);
        }
    }

    long next() throws IOException {
        return position.read().next();
    }

    /** Stores this task's epoch, which fences tasks with an earlier epoch. */
    void take() throws IOException {
        change(it -> new Position(context.epoch(), it.next(), it.files()));
    }

    void moveTo(long next) throws IOException {
        change(it -> new Position(context.epoch(), next, it.files()));
    }

    void append(List<Line> lines) throws IOException {
        Map<String, ByteArrayOutputStream> bytes = new LinkedHashMap<>();
        Map<String, Long> firsts = new HashMap<>();
        for (Line line : lines) {
            if (line.bytes().length > 0) {
                bytes.computeIfAbsent(line.topic(), key -> new ByteArrayOutputStream())
                        .writeBytes(line.bytes());
                firsts.putIfAbsent(line.topic(), line.offset());
            }
        }
        change(
                before -> {
                    Map<String, OpenFile> files = new HashMap<>(before.files());
                    for (String topic : bytes.keySet()) {
                        OpenFile file = files.get(topic);
                        if (file == null || !restore(file) || isFull(file)) {
                            file = begin(topic, firsts.getOrDefault(topic, 0L));
                        }
                        files.put(topic, write(file, bytes.get(topic).toByteArray()));
                    }
                    return new Position(context.epoch(), lines.getLast().offset() + 1, files);
                });
    }

    /**
     * Truncates a file to its committed length, which removes bytes left by a crash. This is also
     * needed for a file that is about to be rolled.
     *
     * @return false if the file was removed or shortened externally
     */
    private boolean restore(OpenFile file) throws IOException {
        Path path = folder.resolve(file.name());
        long size = Files.exists(path) ? Files.size(path) : -1;
        if (size > file.length()) {
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.truncate(file.length());
                channel.force(true);
            }
        }
        return size >= file.length();
    }

    private boolean isFull(OpenFile file) {
        long age = context.plugin().clock().wallMillis() - file.since();
        return file.length() >= rollBytes || rollMillis > 0 && age >= rollMillis;
    }

    /** Starts a file named after its first record. The separator + cannot occur in topic names. */
    private OpenFile begin(String topic, long first) {
        String from = topic.equals(partition.topic()) ? "" : "+" + partition.topic();
        return new OpenFile(
                "%s%s-%d-%020d%s"
                        .formatted(topic, from, partition.partition(), first, writer.ending()),
                0,
                context.plugin().clock().wallMillis());
    }

    private OpenFile write(OpenFile file, byte[] lines) throws IOException {
        byte[] head = file.length() == 0 ? writer.begin() : new byte[0];
        try (FileChannel channel =
                FileChannel.open(
                        folder.resolve(file.name()),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            channel.truncate(file.length());
            channel.position(file.length());
            for (byte[] each : List.of(head, lines)) {
                ByteBuffer bytes = ByteBuffer.wrap(each);
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            }
            channel.force(true);
        }
        if (file.length() == 0) {
            PositionFile.forceNames(folder);
        }
        return new OpenFile(file.name(), file.length() + head.length + lines.length, file.since());
    }
}
