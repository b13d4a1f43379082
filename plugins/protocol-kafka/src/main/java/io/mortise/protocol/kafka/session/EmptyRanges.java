// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The offset ranges without records that one connection's fetches have found, at most one per
 * partition. Some clients advance only past records and repeat their fetch offset; this cache saves
 * reading the range again for each of their fetches. Used on the event loop.
 */
public final class EmptyRanges {
    private static final int MAX_PARTITIONS = 1024;

    /**
     * Offsets that hold no records.
     *
     * @param end exclusive
     * @param lastBatch a copy of the last batch in the range, or no bytes if that batch has earlier
     *     records
     */
    public record Range(long start, long end, ByteBuffer lastBatch) {}

    /** Includes the epoch because a new leader may have truncated the log. */
    private record Key(TopicId topic, int partition, int leaderEpoch) {
        static Key of(Partition log) {
            return new Key(log.topic().id(), log.index(), log.leaderEpoch());
        }
    }

    private final SequencedMap<Key, Range> ranges = new LinkedHashMap<>();

    /**
     * Returns the range that contains the offset, or null. Forgets a range that the client has
     * left.
     */
    public @Nullable Range find(Partition log, long offset) {
        Range range = ranges.isEmpty() ? null : ranges.get(Key.of(log));
        if (range != null && (offset < range.start() || offset >= range.end())) {
            ranges.remove(Key.of(log));
            return null;
        }
        return range;
    }

    /** Replaces the partition's range. */
    public void put(Partition log, Range range) {
        ranges.putLast(Key.of(log), range);
        if (ranges.size() > MAX_PARTITIONS) {
            ranges.pollFirstEntry();
        }
    }
}
