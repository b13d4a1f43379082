// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.partition.file.PartitionFiles;
import io.mortise.spi.LogId;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Stores the id of a partition's log directory in one of its {@link PartitionFiles}, with the
 * suffix {@code .place} and the magic {@code MPPD}. Partitions in the data directory have no such
 * file. Not thread-safe; the methods may block.
 */
public final class PlaceFile {
    private static final int MAGIC = 0x4D505044;
    private static final int VERSION = 1;

    private final SmallFile file;

    /**
     * Creates a handle for the file of one partition.
     *
     * @param states the partition state folder of the data directory
     */
    public PlaceFile(FileLayer states, LogId id) {
        this.file = PartitionFiles.file(states, id, ".place", MAGIC, VERSION);
    }

    String path() {
        return file.path();
    }

    boolean exists() throws IOException {
        return file.exists();
    }

    /** Returns the directory id, or null if the file is missing or damaged. */
    @Nullable String read() throws IOException {
        ByteBuffer body = file.read();
        return body == null ? null : StandardCharsets.UTF_8.decode(body).toString();
    }

    /** Writes the directory id. It is durable when this method returns. */
    public void write(String directoryId) throws IOException {
        file.write(directoryId.getBytes(StandardCharsets.UTF_8));
    }

    public void delete() throws IOException {
        file.delete();
    }
}
