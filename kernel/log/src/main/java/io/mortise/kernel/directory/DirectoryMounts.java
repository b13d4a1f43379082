// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.directory;

import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;

/**
 * Opens log directories, verifies their identity and locks them for this process. A directory that
 * existed before is never recreated. Thread-safe; the methods block.
 */
final class DirectoryMounts {
    private static final String LOCK = "lock";
    private static final String PROBE = "probe";
    private static final int PROBE_BYTES = 4096;

    private final List<LogDirectory> all;
    private final KnownDirectories known;
    private final LogDirectoryIdentity identity;
    private final RandomGenerator random;
    private final ReentrantLock mounting = new ReentrantLock();

    /** Guarded by {@link #mounting}. */
    private boolean closed;

    /**
     * Creates a mounter for the given directories.
     *
     * @param random the source of ids for new directories
     */
    DirectoryMounts(
            List<LogDirectory> all,
            KnownDirectories known,
            LogDirectoryIdentity identity,
            RandomGenerator random) {
        this.all = all;
        this.known = known;
        this.identity = identity;
        this.random = random;
    }

    /** Waits for a mount in progress and rejects all later ones. */
    void close() {
        mounting.lock();
        try {
            closed = true;
        } finally {
            mounting.unlock();
        }
    }

    /**
     * Opens and locks a directory, and assigns it an id if it is new.
     *
     * @throws RefusedException if the directory is in use, belongs to another node or cluster, has
     *     the same id as another, or has lost its identity file
     */
    void mount(LogDirectory directory) throws IOException {
        mounting.lock();
        try {
            mountLocked(directory);
        } finally {
            mounting.unlock();
        }
    }

    private void mountLocked(LogDirectory directory) throws IOException {
        if (closed) {
            throw new IOException("the broker is stopping");
        }
        String name = directory.name();
        boolean wasHere = known.idAt(name) != null;
        String formerPath = wasHere ? null : formerPath(directory);
        FileLayer files;
        try {
            files = Objects.requireNonNull(directory.source()).open(!wasHere && formerPath == null);
        } catch (IOException missing) {
            refuseDisplaced(name, formerPath);
            throw missing;
        }
        String id = identity.read(files, name);
        if (id == null) {
            refuseDisplaced(name, formerPath);
            refuseLost(name, wasHere, files);
        }
        Registration lock = lock(files, name);
        try {
            id = id == null ? readOrCreateId(files, name) : id;
            rejectDuplicateId(directory, id);
            known.record(id, name);
        } catch (IOException | RuntimeException failed) {
            lock.close();
            throw failed;
        }
        PrivateFolders.close(files);
        directory.mounted(id, files, lock);
    }

    /**
     * Returns the id of a locked directory, creating one if needed. The id is read again because
     * the previous holder of the lock may have created it.
     */
    private String readOrCreateId(FileLayer files, String name) throws IOException {
        String id = identity.read(files, name);
        return id == null ? identity.create(files, random) : id;
    }

    /**
     * Returns where a directory with a relative path was while that path had another base, or null
     * if it is new.
     */
    private @Nullable String formerPath(LogDirectory directory) {
        return known.paths().stream()
                .filter(directory::couldResolveTo)
                .filter(path -> all.stream().noneMatch(it -> it.name().equals(path)))
                .findFirst()
                .orElse(null);
    }

    private static void refuseDisplaced(String name, @Nullable String formerPath) {
        if (formerPath != null) {
            throw new RefusedException(
                    Reason.STORAGE_FAILED,
                    "its relative path referred to %s before, and %s is not that directory. Move the directory there, or write an absolute path in logs.directories"
                            .formatted(formerPath, name));
        }
    }

    private static void refuseLost(String name, boolean wasHere, FileLayer files)
            throws IOException {
        if (wasHere) {
            throw new RefusedException(
                    Reason.STORAGE_FAILED,
                    name
                            + " has no meta.properties: its contents are lost, or its disk is not"
                            + " mounted. Mount the disk. If it is permanently lost, start a member"
                            + " of a cluster with all its directories empty; on a single node,"
                            + " replace the directory in logs.directories and delete the topics"
                            + " that it stored");
        }
        if (!files.list("logs").isEmpty()) {
            throw new RefusedException(
                    Reason.STORAGE_FAILED,
                    name
                            + " has logs and no meta.properties, so the node that owns them is"
                            + " unknown. Restore that file, or configure an empty directory");
        }
    }

    private void rejectDuplicateId(LogDirectory directory, String id) {
        for (LogDirectory other : all) {
            if (other != directory && id.equals(other.id())) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "the log directories "
                                + other
                                + " and "
                                + directory
                                + " have the same id "
                                + id
                                + ": one is a copy of the other; keep only one of them in"
                                + " logs.directories");
            }
        }
    }

    private static Registration lock(FileLayer files, String name) throws IOException {
        try {
            return files.lock(LOCK);
        } catch (FileSystemException e) {
            throw e; // a disk failure, not a lock conflict
        } catch (IOException e) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "the log directory "
                            + name
                            + " is in use by another Mortise: "
                            + PlainFailure.text(e));
        }
    }

    /** Tests a directory by verifying its id and by writing, forcing and deleting a small file. */
    void probe(LogDirectory directory) throws IOException {
        FileLayer files = Objects.requireNonNull(directory.files());
        if (!directory.isPrimary()) {
            String id = identity.read(files, directory.name());
            if (!Objects.equals(id, directory.id())) {
                throw new IOException(
                        directory
                                + " had the id "
                                + directory.id()
                                + " and now has "
                                + (id == null ? "no id" : id)
                                + ": a different disk is mounted there");
            }
        }
        files.delete(PROBE);
        try (StorageFile file = files.open(PROBE, OpenMode.CREATE_NEW)) {
            file.write(ByteBuffer.allocate(PROBE_BYTES), 0);
            file.force();
        }
        files.delete(PROBE);
        files.forceDirectory("");
    }
}
