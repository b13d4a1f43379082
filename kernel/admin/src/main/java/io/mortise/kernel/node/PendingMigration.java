// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An empty file which says that the sinks in a data directory still need their migration. Opening
 * the directory raises its format version, so the version cannot tell that after a failed start.
 */
public final class PendingMigration {
    private static final String FILE = "migrate-sinks";
    private static final String PROPERTIES = "meta.properties";
    private static final int MAX_PROPERTIES_BYTES = 1 << 16;

    /** The format version of the releases up to 0.5.0. */
    private static final int OLD_VERSION = 1;

    private PendingMigration() {}

    /** Schedules the migration if the directory needs it. Call this before it is opened. */
    public static void detect(FileLayer files) throws IOException {
        if (!files.exists(PROPERTIES)) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(MAX_PROPERTIES_BYTES);
        try (StorageFile file = files.open(PROPERTIES, OpenMode.READ)) {
            while (bytes.hasRemaining() && file.read(bytes, bytes.position()) >= 0) {}
        }
        if (UTF_8.decode(bytes.flip())
                .toString()
                .lines()
                .anyMatch(("format.version=" + OLD_VERSION)::equals)) {
            schedule(files, OLD_VERSION);
        }
    }

    /** Schedules the migration durably if data of this format version needs it. */
    public static void schedule(FileLayer files, int formatVersion) throws IOException {
        if (formatVersion != OLD_VERSION) {
            return;
        }
        if (!files.exists(FILE)) {
            try (StorageFile file = files.open(FILE, OpenMode.CREATE_NEW)) {
                file.force();
            }
        }
        files.forceDirectory("");
    }

    /** Runs the migration if it is scheduled. After a crash, it may run again. */
    public static void run(FileLayer files, Runnable migration) throws IOException {
        if (files.exists(FILE)) {
            migration.run();
            files.delete(FILE);
            files.forceDirectory("");
        }
    }
}
