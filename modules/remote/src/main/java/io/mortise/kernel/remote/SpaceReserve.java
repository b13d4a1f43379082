// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file that gives its space up when the disk is full. Deleting objects needs a few commits of the
 * metadata, and another program may have used up the storage engine's reserve.
 */
public record SpaceReserve(FileLayer files) {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReserve.class);
    private static final String NAME = "remote-reserve";
    private static final int BYTES = 1 << 20;
    private static final long CREATE_ABOVE_BYTES = 32L * BYTES;

    /** Creates or deletes the file, depending on the free space. Call it regularly; it blocks. */
    public void adjust() {
        try {
            long free = files.usableBytes();
            if (free < BYTES) {
                files.delete(NAME);
            } else if (free > CREATE_ABOVE_BYTES && !files.exists(NAME)) {
                try (StorageFile file = files.open(NAME, FileLayer.OpenMode.CREATE_NEW)) {
                    file.write(ByteBuffer.allocate(BYTES), 0);
                    file.force();
                }
            }
        } catch (IOException e) {
            LOG.debug("Cannot create or delete the file {}; retrying", NAME, e);
        }
    }
}
