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
 * How far one connector is with one partition, in a file that is replaced as a whole: {@code
 * .positions/CONNECTOR/TOPIC-PARTITION}.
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
     * What the file says.
     *
     * @param epoch of the last task that took the partition
     * @param next offset behind all that is written
     * @param files the one that grows, by the topic whose records are in it
     */
    record Position(long epoch, long next, Map<String, OpenFile> files) {}

    /**
     * A file that grows.
     *
     * @param length what lies behind it was not committed
     * @param since when it was begun, in ms since 1970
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

    /** All partitions that a connector has written. */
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

    /** Is durable when it returns. */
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

    /** Makes durable which files a directory has. */
    static void forceNames(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Keeps others out, in this process and elsewhere, until it is closed. */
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
