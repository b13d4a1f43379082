// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.storage.segment.LogSeed.DataFrame;
import io.mortise.storage.segment.file.CommitFile;
import io.mortise.storage.segment.file.EpochRuns;
import io.mortise.storage.segment.file.Frame;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A damaged range of the commit log between two valid frames.
 *
 * @param from the position at which the range starts
 * @param to the position of the next valid frame
 */
record LostFrames(CommitFile file, long from, long to) {
    boolean isBefore(DataFrame found) {
        long number = found.file().order();
        return file.number() < number || (file.number() == number && from < found.filePosition());
    }

    boolean isAfter(DataFrame found) {
        long number = found.file().order();
        return file.number() > number || (file.number() == number && from > found.filePosition());
    }

    /**
     * Returns true if the range is a single frame in which only the header is damaged, and whose
     * batches have exactly the given offsets.
     */
    boolean holds(long base, long end) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, to - from - Frame.SIZE));
        var ignored = file.shared().file().read(bytes, from + Frame.SIZE);
        return !bytes.hasRemaining() && BatchChecks.good(bytes, 0, base, end, new CRC32C());
    }

    /**
     * Returns a placeholder frame for offsets whose bytes cannot be separated from those of other
     * logs. It is one byte long, so that a reader never finds another log's batches in it.
     */
    DataFrame asPartOf(long base, long end) {
        return new DataFrame(file, from, 1, base, end, 0, EpochRuns.UNKNOWN, -1);
    }

    /** Returns the range as a single data frame. Reads of its damaged batches fail. */
    DataFrame asFrame(long base, long end, int batchEpoch) {
        int length = (int) (to - from - Frame.SIZE);
        return new DataFrame(file, from + Frame.SIZE, length, base, end, 0, batchEpoch, -1);
    }
}
