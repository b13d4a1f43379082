// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.LogId;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.StorageProblem;
import io.mortise.storage.segment.file.ExtentFile;

import java.io.IOException;

/**
 * Signals a range of an extent that fails its integrity check. The range starts at a batch boundary
 * and ends where reading can continue. Positions are relative to the extent.
 */
final class DamagedRangeException extends IOException {
    private static final long serialVersionUID = 1;

    private final String path;
    private final long offset;
    private final long nextOffset;
    private final int position;
    private final int nextPosition;

    private DamagedRangeException(
            SegmentLog log,
            String what,
            String path,
            long filePosition,
            Place begin,
            Place behind) {
        super(
                "log "
                        + log.name()
                        + ": "
                        + what
                        + " fails its integrity check in file '"
                        + path
                        + "' at position "
                        + filePosition
                        + "; offsets "
                        + begin.offset()
                        + " to "
                        + (behind.offset() - 1)
                        + " cannot be read");
        this.path = path;
        offset = begin.offset();
        nextOffset = behind.offset();
        position = begin.position();
        nextPosition = behind.position();
    }

    /**
     * Creates the exception for a range of damaged batches.
     *
     * @param path the file that holds the bytes
     * @param filePosition the position of the bytes in that file
     */
    static DamagedRangeException batches(
            SegmentLog log, String path, long filePosition, Place begin, Place behind) {
        String what = "the batch at offset " + begin.offset();
        return new DamagedRangeException(log, what, path, filePosition, begin, behind);
    }

    /**
     * Creates the exception for a sealed extent whose index is damaged. It covers the whole extent,
     * because the positions of the batches are unknown.
     */
    static DamagedRangeException index(SegmentLog log, Extent extent) {
        return new DamagedRangeException(
                log,
                "the index",
                extent.name.path(),
                (long) ExtentFile.DATA + extent.size,
                new Place(extent.baseOffset(), 0),
                new Place(extent.endOffset, extent.size));
    }

    long offset() {
        return offset;
    }

    long nextOffset() {
        return nextOffset;
    }

    int position() {
        return position;
    }

    int nextPosition() {
        return nextPosition;
    }

    /** Returns the exception that is thrown to readers. */
    CorruptLogException refusal() {
        return new CorruptLogException(
                getMessage() + "; " + DamageLog.REMEDY, path, offset, nextOffset);
    }

    /** Returns the problem that is reported to operators. */
    StorageProblem problem(LogId log) {
        String problem = String.valueOf(getMessage());
        return new StorageProblem(log, path, offset, nextOffset, problem, DamageLog.REMEDY);
    }
}
