// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.partition.file.PartitionFiles;
import io.mortise.spi.LogId;
import io.mortise.spi.runtime.FileLayer;

import java.io.IOException;

/**
 * One of the {@link PartitionFiles}, with the suffix {@code .rebuilding} and an empty body. It
 * exists while a replica is discarded and copied again, when its other files do not match each
 * other. The methods may block.
 */
final class RebuildMarker {
    private static final int MAGIC = 0x4D505242;
    private static final int VERSION = 1;

    private final SmallFile file;

    RebuildMarker(FileLayer files, LogId id) {
        this.file = PartitionFiles.file(files, id, ".rebuilding", MAGIC, VERSION);
    }

    boolean exists() throws IOException {
        return file.exists();
    }

    void create() throws IOException {
        file.write(new byte[0]);
    }

    void delete() throws IOException {
        file.delete();
    }
}
