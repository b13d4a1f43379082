// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote.service;

import io.mortise.kernel.backup.BackupException;
import io.mortise.kernel.backup.BackupRun;
import io.mortise.kernel.backup.BackupScan;
import io.mortise.kernel.backup.BackupSource;
import io.mortise.kernel.backup.BackupSummary;
import io.mortise.kernel.backup.PreviousBackup;
import io.mortise.kernel.metadata.BackupGaps;
import io.mortise.kernel.remote.StoreKeys;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;

/**
 * The backups in an object store. Each is a backup file in parts, followed by an object with its
 * size. The methods block.
 *
 * @param scratch a folder for the file, which nothing else uses
 */
record RemoteBackups(ObjectStore store, FileLayer scratch) {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteBackups.class);
    private static final String PREVIOUS = "previous";
    private static final int PART_BYTES = 8 << 20;

    /** Writes, verifies and uploads a backup. Returns the records that it lacks. */
    BackupGaps upload(BackupSource source, long epoch, long token) throws IOException {
        for (String abandoned : scratch.list("")) {
            scratch.delete(abandoned);
        }
        String name = HexFormat.of().toHexDigits(token);
        String completion = StoreKeys.ofBackupCompletion(epoch, token);
        BackupRun.Result made;
        try {
            made =
                    BackupRun.createWithGaps(
                            source,
                            scratch,
                            name,
                            BackupRun.Scope.FOR_STORE,
                            new PreviousBackup(scratch, PREVIOUS, this::downloadPrevious));
        } finally {
            scratch.delete(PREVIOUS);
        }
        long size = made.bytes();
        try (StorageFile file = scratch.open(name, OpenMode.WRITE)) {
            BackupScan.verify(scratch, name);
            ByteBuffer part = ByteBuffer.allocate(Math.clamp(size, 1, PART_BYTES));
            for (long position = 0; file.read(part.clear(), position) > 0; position += PART_BYTES) {
                store.put(partKey(completion, position), part.flip());
            }
            store.put(completion, ByteBuffer.allocate(Long.BYTES).putLong(0, size));
            shrink(file);
            return made.gaps();
        } finally {
            scratch.delete(name);
        }
    }

    private boolean downloadPrevious() throws IOException {
        String completion = StoreKeys.newestBackup(store);
        try {
            if (completion != null) {
                download(completion, PREVIOUS);
            }
            return completion != null;
        } catch (BackupException damaged) {
            LOG.warn("Cannot keep records from the previous backup: {}", damaged.getMessage());
            return false;
        }
    }

    /** A file system that frees a large file at once delays all forces meanwhile. */
    private static void shrink(StorageFile file) {
        try {
            for (long size = file.size() - PART_BYTES; size > 0; size -= PART_BYTES) {
                file.truncate(size);
                file.force();
            }
        } catch (IOException e) {
            LOG.warn("Cannot truncate the local copy of a backup; deleting it at once", e);
        }
    }

    private static String partKey(String completion, long position) {
        return StoreKeys.ofBackupPart(completion, position / PART_BYTES);
    }

    /** Returns the key that identifies the newest complete backup. */
    String newest() throws IOException {
        String completion = StoreKeys.newestBackup(store);
        if (completion == null) {
            throw new BackupException(
                    "the object store has no complete backup; check its bucket and prefix");
        }
        return completion;
    }

    /** Downloads a backup to a file, and validates it. */
    BackupSummary download(String completion, String name) throws IOException {
        scratch.delete(name);
        try (StorageFile file = scratch.open(name, OpenMode.CREATE_NEW)) {
            byte[] size = store.read(completion, 0, Long.BYTES);
            if (size.length != Long.BYTES) {
                throw new BackupException("the object " + completion + " is damaged");
            }
            for (long position = 0;
                    position < ByteBuffer.wrap(size).getLong();
                    position += PART_BYTES) {
                file.write(
                        ByteBuffer.wrap(store.read(partKey(completion, position), 0, PART_BYTES)),
                        position);
            }
        } catch (NoSuchFileException missing) {
            throw new BackupException(
                    "the object "
                            + missing.getFile()
                            + " is missing. If the broker is running and has replaced its backup,"
                            + " try again");
        }
        return BackupScan.verify(scratch, name);
    }
}
