// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Provides real directories for an engine that writes its files directly. A process kill is
 * simulated by copying the directory, so data that the engine still buffers in memory is lost. A
 * power loss cannot be simulated, so no data has to reach a device, and the directories are created
 * in {@code /dev/shm} if that is writable.
 */
final class OwnFiles {
    private static final Path MEMORY = Path.of("/dev/shm");

    private final Path root;
    private int lives;
    private Path directory;
    private @Nullable AutoCloseable engine;

    OwnFiles() {
        try {
            root =
                    Files.isWritable(MEMORY)
                            ? Files.createTempDirectory(MEMORY, "mortise-own-files")
                            : Files.createTempDirectory("mortise-own-files");
            directory = Files.createDirectory(root.resolve("0"));
        } catch (IOException failure) {
            throw new AssertionError("cannot create a temporary directory for the engine", failure);
        }
    }

    Path directory() {
        return directory;
    }

    /** Registers the engine to close at the next simulated kill or when the files are deleted. */
    void usedBy(AutoCloseable user) {
        engine = user;
    }

    /**
     * Returns a file layer that lists, creates and deletes entries in the real directory. The
     * engine reads and writes file contents directly, bypassing this layer.
     */
    FileLayer names(FileLayer simulated) {
        return new Names(simulated, directory);
    }

    /**
     * Simulates a process kill. The next engine starts with a copy of the data that was passed to
     * the operating system.
     */
    void kill() {
        try {
            Path next = root.resolve(Integer.toString(++lives));
            copy(directory, next);
            end();
            delete(directory);
            directory = next;
        } catch (IOException failure) {
            throw new AssertionError(
                    "cannot copy the engine's directory to simulate a kill", failure);
        }
    }

    /** Closes the last engine to release its resources, and ignores any exception. */
    private void end() {
        AutoCloseable last = engine;
        engine = null;
        if (last != null) {
            try {
                last.close();
            } catch (Exception expected) {
                // The engine counts as killed, so a failure to close it does not matter.
            }
        }
    }

    void delete() {
        end();
        try {
            delete(root);
        } catch (IOException failure) {
            throw new AssertionError("cannot delete the engine's directory", failure);
        }
    }

    /**
     * Takes a consistent copy of a directory. Retries if the engine's background work changes a
     * file during the copy.
     */
    private static void copy(Path from, Path to) throws IOException {
        Map<Path, String> before = fileStates(from);
        Map<Path, String> after = Map.of();
        for (int tries = 0; !before.equals(after); tries++) {
            if (tries == 100) {
                throw new IOException("the files of the idle engine keep changing");
            }
            delete(to);
            copyNow(from, to);
            after = before;
            before = fileStates(from);
        }
    }

    private static void copyNow(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : (Iterable<Path>) all::iterator) {
                Files.copy(each, to.resolve(from.relativize(each).toString()));
            }
        } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
            // The caller detects the change and retries.
        }
    }

    /** Returns the size and modification time of each file. */
    private static Map<Path, String> fileStates(Path directory) throws IOException {
        var seen = new TreeMap<Path, String>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : (Iterable<Path>) all::iterator) {
                seen.put(each, Files.size(each) + " " + Files.getLastModifiedTime(each));
            }
        } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
            seen.clear();
            seen.put(directory, "changing at " + System.nanoTime());
        }
        return seen;
    }

    private static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(each);
            }
        }
    }

    /**
     * A file layer whose directory operations use the real directory. Files opened through it are
     * still simulated.
     */
    private static final class Names extends ForwardingFileLayer {
        private final Path directory;

        Names(FileLayer simulated, Path directory) {
            super(simulated);
            this.directory = directory;
        }

        @Override
        public boolean exists(String path) {
            return Files.exists(directory.resolve(path));
        }

        @Override
        public List<String> list(String path) throws IOException {
            try (Stream<Path> entries = Files.list(directory.resolve(path))) {
                return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
            } catch (NoSuchFileException | NotDirectoryException absent) {
                return List.of();
            }
        }

        @Override
        public void createDirectories(String path) throws IOException {
            Files.createDirectories(directory.resolve(path));
        }

        @Override
        public void delete(String path) throws IOException {
            Files.deleteIfExists(directory.resolve(path));
        }
    }
}
