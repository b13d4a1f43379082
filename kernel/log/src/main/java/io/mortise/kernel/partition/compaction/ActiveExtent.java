// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.compaction;

import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.kernel.partition.settings.CompactionSettings;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;

import java.io.IOException;
import java.util.List;

/**
 * Keeps compaction out of the extent that receives the appends, as Kafka spares its active segment.
 * The engines close an extent only when it is full, so it also counts as closed at the age at which
 * Kafka would roll it. Not thread-safe.
 */
final class ActiveExtent {
    /** The first offset of the extent that has not been compacted, or -1 before the first look. */
    private long firstOffset = -1;

    private long firstTimestampMillis;
    private long firstSeenMillis;

    /**
     * Returns the offset at which compaction must stop. May block.
     *
     * @param dirtyFrom the first offset that has not been compacted
     * @param stableEnd the result if nothing is spared
     */
    long compactableEnd(
            LogStorage storage,
            CompactionSettings settings,
            long dirtyFrom,
            long stableEnd,
            long nowMillis)
            throws IOException {
        List<LogExtent> extents = storage.extents();
        long from =
                extents.isEmpty() ? stableEnd : Math.max(dirtyFrom, extents.getLast().baseOffset());
        if (from >= stableEnd) {
            return stableEnd;
        }
        if (from != firstOffset) {
            firstTimestampMillis = timestampAt(storage, from, stableEnd, nowMillis);
            firstSeenMillis = nowMillis;
            firstOffset = from;
        }
        // Records that arrive with old timestamps do not make an extent old, but their spread does.
        long spreadMillis = extents.getLast().maxTimestampMillis() - firstTimestampMillis;
        long ageMillis = Math.max(spreadMillis, nowMillis - firstSeenMillis);
        boolean closed =
                ageMillis > settings.segmentMillis()
                        || nowMillis - firstTimestampMillis > settings.maxLagMillis();
        return closed ? stableEnd : from;
    }

    private static long timestampAt(LogStorage storage, long from, long end, long nowMillis)
            throws IOException {
        try (LogSlice slice = storage.read(from, end, 1)) {
            long timestamp = slice.sizeInBytes() == 0 ? -1 : firstTimestamp(slice);
            return timestamp < 0 ? nowMillis : timestamp;
        }
    }

    /** Returns the newest timestamp in the first batch of a slice that is not empty. */
    static long firstTimestamp(LogSlice slice) throws IOException {
        var first = SliceBytes.of(slice.parts().getFirst());
        return BatchHeader.maxTimestamp(first, first.position());
    }
}
