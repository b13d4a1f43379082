// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.sink;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.TaskContext;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Stores a connector's position in one partition. The file, {@code
 * .positions/CONNECTOR/TOPIC-PARTITION}, is replaced atomically.
 */
final class PositionFile {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String FOLDER = ".positions";
    private static final String OWNER = ".owner";

    private final Path path;

    PositionFile(Path folder, String connector, SinkPartition partition) {
        path = folder(folder, connector).resolve(partition.topic() + "-" + partition.partition());
    }

    private static Path folder(Path folder, String connector) {
        return folder.resolve(FOLDER).resolve(connector);
    }

    /**
     * The content of a position file.
     *
     * @param epoch the epoch of the last task that took over the partition
     * @param next the offset after the last record that was written
     * @param files the current output file for each topic that the records originate from
     */
    record Position(long epoch, long next, Map<String, OpenFile> files) {}

    /**
     * An output file that lines are being appended to.
     *
     * @param length the committed length; any bytes after it are uncommitted
     * @param since when the file was started, in milliseconds since the epoch
     */
    record OpenFile(String name, long length, long since) {}

    /**
     * Marks the positions as this broker's with an empty file {@code CONNECTOR@BROKER.owner}.
     *
     * @throws RefusedException if another broker's connector has written to the folder
     */
    static void claim(Path folder, TaskContext context) throws IOException {
        Path positions = Files.createDirectories(folder(folder, context.connector()));
        Path own = positions.resolve(context.qualifiedName() + OWNER);
        try (Stream<Path> files = Files.list(positions)) {
            if (files.anyMatch(it -> it.toString().endsWith(OWNER) && !it.equals(own))) {
                throw new RefusedException(
                        Reason.RESOURCE_EXISTS,
                        folder
                                + " holds the files and positions of another broker: set another"
                                + " path");
            }
        }
        Files.write(own, new byte[0]);
    }

    /** Returns all partitions for which a connector has a position file. */
    static List<SinkPartition> known(Path folder, String connector) throws IOException {
        List<SinkPartition> known = new ArrayList<>();
        Path positions = folder(folder, connector);
        if (!Files.isDirectory(positions)) {
            return known;
        }
        try (Stream<Path> files = Files.list(positions)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                int dash = name.lastIndexOf('-');
                if (dash > 0 && name.substring(dash + 1).matches("\\d{1,9}")) {
                    known.add(
                            new SinkPartition(
                                    name.substring(0, dash),
                                    Integer.parseInt(name.substring(dash + 1))));
                }
            }
        }
        return known;
    }

    Position read() throws IOException {
        return Files.exists(path)
                ? MAPPER.readValue(Files.readAllBytes(path), Position.class)
                : new Position(0, 0, Map.of());
    }

    /** Replaces the stored position. The new position is durable when this method returns. */
    void write(Position position) throws IOException {
        Path next = path.resolveSibling(path.getFileName() + ".next");
        try (FileChannel channel =
                FileChannel.open(
                        next,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(MAPPER.writeValueAsBytes(position));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(next, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        forceNames(path.getParent());
    }

    /** Forces the entries of a directory to disk. */
    static void forceNames(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Locks the position against other tasks and processes until the channel is closed. */
    FileChannel lock() throws IOException {
        Files.createDirectories(path.getParent());
        FileChannel channel =
                FileChannel.open(
                        path.resolveSibling(path.getFileName() + ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        try {
            channel.lock();
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }
}
