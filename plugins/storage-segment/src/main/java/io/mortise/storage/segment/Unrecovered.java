// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.storage.segment.LogSeed.DataFrame;
import io.mortise.storage.segment.Overlay.Piece;
import io.mortise.storage.segment.file.Checkpoint;
import io.mortise.storage.segment.file.Checkpoint.Packed;
import io.mortise.storage.segment.file.EpochRuns;
import io.mortise.storage.segment.file.PackFile;

import java.util.ArrayList;
import java.util.List;

/**
 * The retained state of a log that could not be recovered. All its data is kept, and checkpoints
 * pass the state on to the next startup as this startup found it. Guarded by the log's lock.
 */
final class Unrecovered {
    /** The log's pieces in shared files. Their extent positions have no meaning. */
    final Overlay overlay = new Overlay();

    private final LogSeed seed;
    private long maxTimestampMillis = -1;

    Unrecovered(LogSeed seed) {
        this.seed = seed;
        long end = Long.MIN_VALUE;
        int position = 0;
        for (DataFrame found : seed.frames.values()) {
            if (found.end() > end) {
                // Otherwise a pack also holds this range.
                overlay.add(
                        new Piece(
                                position,
                                found.length(),
                                found.base(),
                                found.end(),
                                found.file(),
                                found.filePosition()));
                position += found.length();
                end = found.end();
                maxTimestampMillis = Math.max(maxTimestampMillis, found.maxTimestamp());
            }
        }
    }

    /**
     * Returns the state as recovery found it, updated for pieces that have since moved to packs.
     */
    LogSeed seed() {
        var again = new LogSeed(seed.number, seed.id, seed.startOffset, seed.cut);
        again.voidFrom = seed.voidFrom;
        for (int i = 0; i < overlay.count(); i++) {
            Piece piece = overlay.get(i);
            again.data(
                    new DataFrame(
                            piece.file(),
                            piece.filePosition(),
                            piece.length(),
                            piece.base(),
                            piece.end(),
                            seed.leaderEpoch,
                            EpochRuns.UNKNOWN,
                            maxTimestampMillis));
        }
        return again;
    }

    /** Returns the offset of the last truncation, or {@link Long#MAX_VALUE} if it completed. */
    long unfinishedCut() {
        return seed.voidFrom;
    }

    /**
     * Returns the log's checkpoint entry. It omits {@link #unfinishedCut}, which is recorded in a
     * frame instead.
     */
    Checkpoint.Entry checkpoint() {
        return new Checkpoint.Entry(
                seed.number,
                seed.id,
                seed.startOffset,
                seed.cut,
                packed(overlay, maxTimestampMillis));
    }

    /** Returns the pieces of the overlay that are stored in packs. */
    static List<Packed> packed(Overlay overlay, long maxTimestampMillis) {
        var packed = new ArrayList<Packed>();
        for (int i = 0; i < overlay.count(); i++) {
            Piece piece = overlay.get(i);
            if (piece.file() instanceof PackFile pack) {
                packed.add(
                        new Packed(
                                pack.number(),
                                piece.filePosition(),
                                piece.length(),
                                piece.base(),
                                piece.end(),
                                maxTimestampMillis));
            }
        }
        return packed;
    }
}
