// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.partition.file.PartitionFiles;
import io.mortise.kernel.partition.settings.Generation;
import io.mortise.spi.LogId;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Stores the list of a partition's generations in one of its {@link PartitionFiles}, with the
 * suffix {@code .generations} and the magic {@code MPGN}. The file does not exist while the
 * partition has only its first generation. The list cannot be recovered from anywhere else, so
 * there are two copies. Not thread-safe; the methods may block.
 */
public final class GenerationFile {
    private static final int MAGIC = 0x4D50474E;
    private static final int VERSION = 1;

    private final SmallFile file;
    private final SmallFile copy;

    /**
     * Creates a handle for the file of one partition.
     *
     * @param files the partition state folder
     * @param id the id of the partition
     */
    public GenerationFile(FileLayer files, LogId id) {
        this.file = PartitionFiles.file(files, id, ".generations", MAGIC, VERSION);
        this.copy = PartitionFiles.file(files, id, ".generations.copy", MAGIC, VERSION);
    }

    /**
     * Returns the list that was written last, or null if neither copy exists.
     *
     * @throws IOException if no copy is intact, or a copy has a newer version or cannot be read
     */
    @Nullable GenerationList read() throws IOException {
        ByteBuffer body = file.read();
        if (body == null) {
            body = copy.read();
        }
        if (body == null && (file.exists() || copy.exists())) {
            throw new IOException(
                    file.path()
                            + " and "
                            + copy.path()
                            + " (below partitions/ of the data directory) are damaged, so the logs"
                            + " that make up this partition are unknown. Restore one of the two"
                            + " from a backup");
        }
        return body == null ? null : GenerationList.decode(body);
    }

    /** Writes the list that the next opening uses. It is durable when this method returns. */
    void write(GenerationList list) throws IOException {
        byte[] body = list.encode();
        file.write(body);
        copy.write(body);
    }

    /**
     * Records that the partition consists of a single log, which is not the topic's first
     * generation.
     */
    public void writeOnly(LogId id, String engine, long startOffset) throws IOException {
        write(GenerationList.of(new Generation(id.generation(), engine, startOffset)));
    }

    public void delete() throws IOException {
        file.delete();
        copy.delete();
    }
}
