// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.segment;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The CRCs of an extent's blocks, computed while its batches are appended. They allow sealing an
 * extent that is not in the page cache without reading it from the disk. Guarded by the log's lock.
 */
final class AppendedCrcs {
    private final CRC32C current = new CRC32C();
    private int[] crcs = new int[2];
    private int count;

    /** The size of the extent that the CRCs describe, or -1 if they describe none. */
    private int size;

    /**
     * Adds a batch.
     *
     * @param position the batch's position in the extent
     * @param beginsBlock true if the index has an entry for the batch
     */
    void add(ByteBuffer batch, int position, boolean beginsBlock) {
        if (position != size) {
            size = -1; // The extent was truncated.
            return;
        }
        if (beginsBlock) {
            crcs = count < crcs.length ? crcs : Arrays.copyOf(crcs, 2 * count);
            count++;
            current.reset();
        }
        size += batch.remaining();
        current.update(batch);
        crcs[count - 1] = (int) current.getValue();
    }

    /** Returns a copy of the CRCs, or null if they do not describe an extent of this size. */
    int @Nullable [] of(int extentSize) {
        return size == extentSize ? Arrays.copyOf(crcs, count) : null;
    }
}
