// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.UUID;

/**
 * The last offsets of a partition that the source deleted before the link had read them. Neither
 * side can show that loss later, so it is stored, as "LOCAL-ID FROM TO".
 */
record MissedRange(long from, long to) {
    private static final String KEY_PREFIX = "missed:";

    static String key(String topic, int partition) {
        return KEY_PREFIX + LinkCheckpoint.key(topic, partition);
    }

    /** Returns the range, or null if there is none or the copy's own start has passed it. */
    static @Nullable MissedRange find(Map<String, String> stored, Partition partition) {
        String[] parts =
                stored.getOrDefault(key(partition.topic().name(), partition.index()), "")
                        .split(" ", 3);
        return parts[0].equals(partition.topic().id().uuid().toString())
                        && Long.parseLong(parts[2]) > partition.logStartOffset()
                ? new MissedRange(Long.parseLong(parts[1]), Long.parseLong(parts[2]))
                : null;
    }

    String stored(UUID localId) {
        return localId + " " + from + " " + to;
    }

    String describe() {
        return "the source deleted the offsets %d to %d before they were copied"
                .formatted(from, to - 1);
    }
}
