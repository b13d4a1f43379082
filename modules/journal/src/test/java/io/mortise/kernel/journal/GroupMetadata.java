// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.journal;

import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.spi.testing.ThreadScheduler;
import io.mortise.spi.testing.VolatileFileLayer;

import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Metadata on a simulated disk, whose changes complete on other threads. */
final class GroupMetadata implements AutoCloseable {
    private final ThreadScheduler scheduler =
            new ThreadScheduler(GroupMetadata.class.getClassLoader());
    private final Metadata metadata;

    GroupMetadata() throws Exception {
        metadata =
                Metadata.open(
                        new LocalMetadataLog(new VolatileFileLayer(1), "metadata", 1 << 20),
                        scheduler,
                        new Random(1));
    }

    Metadata get() {
        return metadata;
    }

    void commit(MetadataRecord record) {
        metadata.change(_ -> Metadata.Change.of(List.of(record))).toCompletableFuture().join();
    }

    @Override
    public void close() throws IOException {
        try (scheduler) {
            metadata.close();
        }
    }
}
