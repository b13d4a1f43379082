// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.source;

import static io.mortise.connector.redis.client.RedisClient.text;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The reply to XINFO STREAM. Entry ids are not consecutive, so only counting shows whether entries
 * were deleted before they were read.
 *
 * @param added the number of entries that were ever added
 * @param firstId the id of the oldest entry, or null if the stream is empty
 * @param lastId the id of the newest entry, or null if the stream is empty
 */
record StreamInfo(long added, long length, @Nullable String firstId, @Nullable String lastId) {
    /** Returns null for an error, as for a missing stream, and before Redis 7. */
    static @Nullable StreamInfo of(@Nullable Object reply) {
        Map<String, @Nullable Object> fields = fields(reply);
        return fields.get("entries-added") instanceof Long added
                        && fields.get("length") instanceof Long length
                ? new StreamInfo(
                        added, length, id(fields.get("first-entry")), id(fields.get("last-entry")))
                : null;
    }

    /** Returns a group's position in the reply to XINFO GROUPS, or null if it is not there. */
    static @Nullable StreamPosition positionOf(String group, @Nullable Object reply) {
        for (Object each : reply instanceof List<?> groups ? groups : List.of()) {
            Map<String, @Nullable Object> fields = fields(each);
            if (fields.get("name") instanceof byte[] name
                    && text(name).equals(group)
                    && fields.get("last-delivered-id") instanceof byte[] id) {
                return new StreamPosition(
                        text(id),
                        fields.get("entries-read") instanceof Long count
                                ? count
                                : StreamPosition.UNKNOWN);
            }
        }
        return null;
    }

    /**
     * Returns the number of added entries that cannot be read after an id. It is unknown for an id
     * between the oldest and the newest entry.
     */
    long countUpTo(String id) {
        if (firstId == null || lastId == null || StreamPosition.compare(id, lastId) >= 0) {
            return added;
        }
        return StreamPosition.compare(id, firstId) < 0 ? added - length : StreamPosition.UNKNOWN;
    }

    private static @Nullable String id(@Nullable Object entry) {
        return entry instanceof List<?> parts ? text(parts.getFirst()) : null;
    }

    private static Map<String, @Nullable Object> fields(@Nullable Object reply) {
        Map<String, @Nullable Object> fields = new HashMap<>();
        if (reply instanceof List<?> pairs) {
            for (int i = 0; i + 1 < pairs.size(); i += 2) {
                fields.put(text(pairs.get(i)), pairs.get(i + 1));
            }
        }
        return fields;
    }
}
