// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The metadata log of a single node: an append-only file that is forced before an entry is applied.
 * It has no thread of its own: the proposing thread writes and applies each entry under a lock.
 *
 * <p>After a failed write or force the end of the file is unknown, so the next proposal first
 * truncates the file to its durable length. While that fails, proposals fail with
 * METADATA_UNAVAILABLE.
 */
public final class LocalMetadataLog implements MetadataLog {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMetadataLog.class);

    private final FileLayer files;
    private final String directory;
    private final long snapshotBytes;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable StateMachine machine;
    private @Nullable FrameFile active;
    private boolean suspect;
    private long dueBytes;

    /**
     * Creates the log without opening it.
     *
     * @param directory relative to the layer's root, and created if it is missing
     * @param snapshotBytes the log size at which a snapshot replaces the log; the size of the last
     *     snapshot applies if it is larger, so that snapshots cost no more than the log itself
     */
    public LocalMetadataLog(FileLayer files, String directory, long snapshotBytes) {
        this.files = files;
        this.directory = directory;
        this.snapshotBytes = snapshotBytes;
        this.dueBytes = snapshotBytes;
    }

    @Override
    public void start(StateMachine machine) throws IOException {
        lock.lock();
        try {
            files.createDirectories(directory);
            LocalRecovery recovery = new LocalRecovery(files, directory);
            active = recovery.recover(machine);
            this.machine = machine;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        lock.lock();
        try {
            FrameFile file = active;
            StateMachine told = machine;
            if (file == null || told == null) {
                return unavailable("the metadata log is not open");
            }
            append(file, entry);
            told.apply(entry);
            snapshotIfDue(file);
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            suspect = true;
            return unavailable(
                    "the metadata log " + directory + " cannot be written: " + e.getMessage());
        } finally {
            lock.unlock();
        }
    }

    private void append(FrameFile file, byte[] entry) throws IOException {
        if (suspect) {
            file.cutToDurable();
            suspect = false;
        }
        file.append(entry);
        file.force();
    }

    private void snapshotIfDue(FrameFile file) {
        if (file.size() < dueBytes) {
            return;
        }
        try {
            snapshot();
        } catch (IOException e) {
            LOG.warn(
                    "Could not write a metadata snapshot; the metadata log keeps growing until one"
                            + " succeeds: {}",
                    e.toString());
        }
    }

    @Override
    public void snapshot() throws IOException {
        lock.lock();
        try {
            FrameFile old = active;
            StateMachine told = machine;
            if (old == null || told == null || old.nextIndex() == old.firstIndex()) {
                return;
            }
            if (suspect) {
                old.cutToDurable();
                suspect = false;
            }
            long next = old.nextIndex();
            // Switch logs first: entries must never go to a log that a snapshot has made obsolete.
            active = LocalFiles.createLog(files, directory, next);
            old.close();
            List<byte[]> state = told.snapshot();
            String path = directory + "/" + LocalFiles.snapshotName(next);
            SnapshotFile.write(files, directory, path, next, state);
            dueBytes = Math.max(snapshotBytes, bytes(state));
            LocalFiles.deleteBelow(files, directory, next);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Durably replaces the whole state with another node's snapshot. After a failure, the log must
     * be opened again.
     */
    public void install(List<byte[]> snapshot) throws IOException {
        lock.lock();
        try {
            FrameFile old = active;
            StateMachine told = machine;
            if (old == null || told == null) {
                throw new IOException("the metadata log is not open");
            }
            long next = old.nextIndex() + 1;
            active = null;
            old.close();
            String path = directory + "/" + LocalFiles.snapshotName(next);
            SnapshotFile.write(files, directory, path, next, snapshot);
            active = LocalFiles.createLog(files, directory, next);
            suspect = false;
            told.restore(snapshot);
            LocalFiles.deleteBelow(files, directory, next);
        } finally {
            lock.unlock();
        }
    }

    private static long bytes(List<byte[]> chunks) {
        long bytes = 0;
        for (byte[] chunk : chunks) {
            bytes += chunk.length;
        }
        return bytes;
    }

    private static CompletionStage<Void> unavailable(String message) {
        return CompletableFuture.failedFuture(
                new RefusedException(Reason.METADATA_UNAVAILABLE, message));
    }

    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            FrameFile file = active;
            active = null;
            machine = null;
            if (file != null) {
                file.close();
            }
        } finally {
            lock.unlock();
        }
    }
}
