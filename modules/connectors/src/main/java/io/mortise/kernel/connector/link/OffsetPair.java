// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Relates a range of local offsets to the source's, for records that were copied back. The range
 * consists of offsets without a record, followed by {@code count} records whose offsets are
 * consecutive on both sides. It is stored as "TO REMOTE-END COUNT", under a key that ends in FROM.
 *
 * @param partition see {@link LinkCheckpoint#key}
 * @param to the local offset after the last record
 * @param remoteEnd the offset after the same record in the source
 */
record OffsetPair(String partition, long from, long to, long remoteEnd, long count) {
    static final String KEY_PREFIX = "pair:";

    /** Returns the pairs among a link's positions, by partition and first offset. */
    static Map<String, NavigableMap<Long, OffsetPair>> all(Map<String, String> stored) {
        Map<String, NavigableMap<Long, OffsetPair>> all = new HashMap<>();
        stored.forEach(
                (key, value) -> {
                    if (key.startsWith(KEY_PREFIX)) {
                        String[] parts =
                                (key.substring(KEY_PREFIX.length()) + " " + value).split(" ", 5);
                        var pair =
                                new OffsetPair(
                                        parts[0],
                                        Long.parseLong(parts[1]),
                                        Long.parseLong(parts[2]),
                                        Long.parseLong(parts[3]),
                                        Long.parseLong(parts[4]));
                        all.computeIfAbsent(pair.partition, _ -> new TreeMap<>())
                                .put(pair.from, pair);
                    }
                });
        return all;
    }

    /**
     * Returns the pairs for the records of one partition in one transaction.
     *
     * @param from the local offset after the previous transaction's last record
     */
    static List<OffsetPair> of(String partition, long from, long[] local, long[] remote) {
        List<OffsetPair> pairs = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < local.length; i++) {
            if (i + 1 == local.length
                    || local[i + 1] != local[i] + 1
                    || remote[i + 1] != remote[i] + 1) {
                long start = pairs.isEmpty() ? from : pairs.getLast().to;
                pairs.add(
                        new OffsetPair(
                                partition, start, local[i] + 1, remote[i] + 1, i + 1L - first));
                first = i + 1;
            }
        }
        return pairs;
    }

    /** Returns the pair whose range has an offset, or null. */
    static @Nullable OffsetPair find(@Nullable NavigableMap<Long, OffsetPair> pairs, long offset) {
        Map.Entry<Long, OffsetPair> floor = pairs == null ? null : pairs.floorEntry(offset);
        return floor != null && offset < floor.getValue().to ? floor.getValue() : null;
    }

    /** Returns the source's offset of the first record at or after a local offset in the range. */
    long remoteOffset(long offset) {
        return remoteEnd - Math.min(count, to - offset);
    }

    long remoteStart() {
        return remoteEnd - count;
    }

    String key() {
        return KEY_PREFIX + partition + " " + from;
    }

    String stored() {
        return to + " " + remoteEnd + " " + count;
    }
}
