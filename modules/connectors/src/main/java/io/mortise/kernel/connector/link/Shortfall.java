// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A stored reason why the source lacks records of a promoted partition. A partition has at most one
 * of each kind, stored as "OFFSET COUNT REASON".
 *
 * @param partition see {@link LinkCheckpoint#key}
 * @param offset the first offset that is affected
 * @param count the number of offsets, for the kinds that name one
 * @param reason the source's error, for the kinds that have one
 */
record Shortfall(Kind kind, String partition, long offset, long count, String reason) {
    private static final int MAX_REASON_LENGTH = 300;

    /** The reasons. Only {@link #REFUSED} and {@link #BLOCKED} are ever removed. */
    enum Kind {
        /** Retention has deleted records here before they were copied back. */
        EXPIRED,
        /** A client has deleted records within {@code count} offsets of an unlimited topic. */
        PURGED,
        /** Compaction may have removed tombstones. See {@link TombstoneWatch}. */
        COMPACTED,
        /** The source refuses the content of the next record. */
        REFUSED,
        /** The source refuses any record of the partition. */
        BLOCKED,
        /** A forced return has left out {@code count} records that the source refuses. */
        SKIPPED,
        /** The source has lost records that it had. */
        TRUNCATED
    }

    Shortfall {
        reason = reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH));
    }

    static @Nullable Shortfall find(Map<String, String> stored, Kind kind, String partition) {
        String text = stored.get(key(kind, partition));
        if (text == null) {
            return null;
        }
        String[] parts = text.split(" ", 3);
        return new Shortfall(
                kind, partition, Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2]);
    }

    static List<Shortfall> all(Map<String, String> stored, String partition) {
        return Stream.of(Kind.values())
                .map(it -> find(stored, it, partition))
                .filter(Objects::nonNull)
                .toList();
    }

    private static String key(Kind kind, String partition) {
        return kind.name().toLowerCase(Locale.ROOT) + ":" + partition;
    }

    String key() {
        return key(kind, partition);
    }

    String stored() {
        return offset + " " + count + " " + reason;
    }

    String describe() {
        return switch (kind) {
            case EXPIRED ->
                    "records of partition %s from offset %d were deleted here before they were copied back"
                            .formatted(partition, offset);
            case PURGED ->
                    "a client deleted records of partition %s among the offsets %d to %d here before they were copied back"
                            .formatted(partition, offset, offset + count - 1);
            case COMPACTED ->
                    "compaction may have removed tombstones of partition %s from offset %d here before they were copied back"
                            .formatted(partition, offset);
            case REFUSED, BLOCKED ->
                    "partition %s is not copied back from offset %d, because the source refuses %s (%s)"
                            .formatted(
                                    partition,
                                    offset,
                                    kind == Kind.REFUSED ? "that record" : "the topic",
                                    reason);
            case SKIPPED ->
                    "records of partition %s that the source refuses were left out: %d, the first at offset %d (%s)"
                            .formatted(partition, count, offset, reason);
            case TRUNCATED ->
                    "the source has lost records of partition %s, from its offset %d or earlier"
                            .formatted(partition, offset);
        };
    }
}
