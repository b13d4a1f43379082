// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.partition.file.PartitionFiles;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.spi.LogId;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Stores a snapshot of a {@link PartitionState} in one of the {@link PartitionFiles}, with the
 * magic {@code MPST}. Not thread-safe; the methods may block.
 */
public final class StateFile {
    private static final int MAGIC = 0x4D505354;
    private static final int VERSION = 2;

    private final SmallFile file;
    private long offset = -1;

    public StateFile(FileLayer files, LogId id) {
        this.file = PartitionFiles.file(files, id, "", MAGIC, VERSION);
    }

    /** Returns the last snapshot, or null if there is none and the whole log must be replayed. */
    public @Nullable PartitionState read() throws IOException {
        ByteBuffer body = file.read();
        PartitionState state = body == null ? null : PartitionState.decode(body);
        offset = state == null ? -1 : state.offset();
        return state;
    }

    void write(byte[] state) throws IOException {
        file.write(state);
        offset = PartitionState.offset(state);
    }

    /** Returns the log end offset at the time of the stored snapshot, or -1 if there is none. */
    long offset() {
        return offset;
    }

    void delete() throws IOException {
        file.delete();
        offset = -1;
    }
}
