// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.mapping;

import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.record.BatchHeader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Recognizes batches without records, which delayed records and compaction leave in a log. */
public final class EmptyBatches {
    private EmptyBatches() {}

    /**
     * Returns a copy of the last batch if all batches are empty, and null otherwise. An empty batch
     * is only a header, so the total size rules out most reads without any access to a file.
     */
    public static @Nullable ByteBuffer lastIfAllEmpty(FetchedBatches batches) throws IOException {
        if (batches.sizeInBytes() % BatchHeader.SIZE != 0) {
            return null;
        }
        ByteBuffer last = null;
        for (FetchedBatches.Part part : batches.parts()) {
            if (part instanceof FetchedBatches.Region region && !allEmpty(firstHeader(region))) {
                return null;
            }
            ByteBuffer bytes = SliceBytes.of(part);
            if (!allEmpty(bytes)) {
                return null;
            }
            last = bytes.position(bytes.limit() - BatchHeader.SIZE);
        }
        return last == null ? null : ByteBuffer.allocate(BatchHeader.SIZE).put(last).flip();
    }

    private static ByteBuffer firstHeader(FetchedBatches.Region region) throws IOException {
        return SliceBytes.of(
                new FetchedBatches.Region(region.file(), region.position(), BatchHeader.SIZE));
    }

    private static boolean allEmpty(ByteBuffer batches) {
        for (int at = batches.position(); at < batches.limit(); at += BatchHeader.SIZE) {
            if (BatchHeader.sizeInBytes(batches, at) != BatchHeader.SIZE) {
                return false;
            }
        }
        return true;
    }
}
