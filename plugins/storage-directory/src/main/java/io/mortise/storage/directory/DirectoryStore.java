// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.directory;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Stores each object as a file, which is written under another name, forced and renamed. The root
 * is never created, because a missing one usually means that a disk is not mounted.
 */
record DirectoryStore(Path root, Clock clock, RandomGenerator random) implements ObjectStore {
    private static final String INCOMING = ".incoming";
    private static final long ABANDONED_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final int MOVE_ATTEMPTS = 3;

    /** The JDK copies a heap buffer to a direct one of the same size. */
    private static final int IO_BYTES = 256 << 10;

    @Override
    public void put(String key, ByteBuffer content) throws IOException {
        requireRoot();
        createFolder(root.resolve(INCOMING));
        Path incoming = root.resolve(INCOMING).resolve(Long.toHexString(random.nextLong()));
        try {
            // Backups contain credentials.
            var ownerOnly =
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------"));
            try (var file =
                    FileChannel.open(
                            incoming,
                            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                            ownerOnly)) {
                for (int at = content.position(); at < content.limit(); ) {
                    at += file.write(content.slice(at, Math.min(IO_BYTES, content.limit() - at)));
                }
                file.force(true);
            }
            move(incoming, root.resolve(key));
        } finally {
            Files.deleteIfExists(incoming);
        }
    }

    private void move(Path incoming, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createFolder(parent(target));
                Files.move(incoming, target, StandardCopyOption.ATOMIC_MOVE);
                break;
            } catch (NoSuchFileException emptyFolderWasDeleted) {
                if (attempt == MOVE_ATTEMPTS) {
                    throw emptyFolderWasDeleted;
                }
            }
        }
        for (Path child = target; !child.equals(root); child = parent(child)) {
            try (var folder = FileChannel.open(parent(child))) {
                folder.force(true);
            }
        }
    }

    private void createFolder(Path folder) throws IOException {
        if (!folder.equals(root) && !Files.isDirectory(folder)) {
            createFolder(parent(folder));
            try {
                Files.createDirectory(folder);
            } catch (FileAlreadyExistsException _) {
                // Another upload has created it.
            }
        }
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private void requireRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("there is no directory " + root + "; create or mount it");
        }
    }

    @Override
    public byte[] read(String key, long position, int maxLength) throws IOException {
        try (var file = FileChannel.open(root.resolve(key))) {
            byte[] bytes = new byte[Math.clamp(file.size() - position, 0, maxLength)];
            for (int at = 0; at < bytes.length; ) {
                int read =
                        file.read(
                                ByteBuffer.wrap(bytes, at, Math.min(IO_BYTES, bytes.length - at)),
                                position + at);
                if (read < 0) {
                    throw new IOException(root.resolve(key) + " has shrunk while it was read");
                }
                at += read;
            }
            return bytes;
        } catch (NoSuchFileException missing) {
            requireRoot();
            throw missing;
        }
    }

    @Override
    public void list(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
        walk(prefix, visitor);
        walk(INCOMING + "/", this::deleteIfAbandoned);
        requireRoot();
    }

    @SuppressWarnings("StreamResourceLeak") // The second try closes it.
    private void walk(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
        DirectoryStream<Path> children;
        try {
            children = Files.newDirectoryStream(root.resolve(prefix));
        } catch (NoSuchFileException _) {
            requireRoot();
            return;
        }
        try (children) {
            for (Path child : children) {
                BasicFileAttributes found = attributes(child);
                if (found != null && found.isDirectory()) {
                    walk(prefix + child.getFileName() + "/", visitor);
                } else if (found != null) {
                    visitor.visit(prefix + child.getFileName());
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    private void deleteIfAbandoned(String incoming) throws IOException {
        BasicFileAttributes found = attributes(root.resolve(incoming));
        if (found != null
                && clock.wallMillis() - found.lastModifiedTime().toMillis() > ABANDONED_MILLIS) {
            Files.deleteIfExists(root.resolve(incoming));
        }
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        for (String key : keys) {
            try {
                for (Path path = root.resolve(key); !path.equals(root); path = parent(path)) {
                    Files.deleteIfExists(path);
                }
            } catch (DirectoryNotEmptyException _) {
                // Only empty folders are deleted with their last object.
            }
        }
        requireRoot();
    }

    @Override
    public void close() {}
}
