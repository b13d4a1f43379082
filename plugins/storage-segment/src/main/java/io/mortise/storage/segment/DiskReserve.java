// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.storage.segment.file.CommitFile;

import java.io.IOException;

/**
 * Keeps disk space free for the writes that the engine needs to recover: truncations, copies and
 * checkpoints. The kernel refuses client records when free space reaches the reserve. This class
 * refuses all appends at a quarter of the reserve, which leaves the difference for the kernel's own
 * state.
 */
final class DiskReserve {
    private static final long MAX_CREDIT_BYTES = 4 << 20;

    private static final int LAST_RESERVE_DIVISOR = 4;

    private final FileLayer files;
    private final long reserveBytes;

    /** The number of bytes that may be appended before the free space is checked again. */
    private long credit;

    DiskReserve(FileLayer files, long reserveBytes) {
        this.files = files;
        this.reserveBytes = reserveBytes;
    }

    /** Returns the free space above the reserve in bytes. May be called from any thread. */
    long bytesAbove() throws IOException {
        return reserveBytes == 0 ? Long.MAX_VALUE : files.usableBytes() - reserveBytes;
    }

    /** Makes the next call of {@link #require} read the free space. Writer thread. */
    void checkAtNextAppend() {
        credit = 0;
    }

    /** Refuses an append that would leave less than a quarter of the reserve. Writer thread. */
    void require(SegmentLog log, int bytes) throws IOException {
        credit -= bytes;
        if (credit >= 0 || reserveBytes == 0) {
            return;
        }
        long usable = files.usableBytes();
        // An append is written twice at most.
        long left = usable - reserveBytes / LAST_RESERVE_DIVISOR - 2L * bytes;
        if (left < 0) {
            throw new IOException(
                    "log "
                            + log.name()
                            + ": an append of "
                            + bytes
                            + " bytes at offset "
                            + log.endOffset()
                            + " to '"
                            + CommitFile.DIRECTORY
                            + "' or '"
                            + log.active().name.path()
                            + "' is refused: the disk has "
                            + usable
                            + " bytes left, reserveBytes is "
                            + reserveBytes
                            + "; free space on the disk, and appends will be accepted again");
        }
        credit = Math.min(MAX_CREDIT_BYTES, left / 4);
    }
}
