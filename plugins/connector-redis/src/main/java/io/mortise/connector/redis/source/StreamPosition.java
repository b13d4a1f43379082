// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.source;

/**
 * The position of a source in a stream.
 *
 * @param id the id of the last entry that was read
 * @param count the number of entries that were added to the stream and are no longer unread, or
 *     {@link #UNKNOWN}
 */
record StreamPosition(String id, long count) {
    static final long UNKNOWN = -1;

    private static final int COUNT_FEATURE_LEVEL = 23;

    /** Parses {@code ID} or {@code ID/COUNT}. */
    static StreamPosition parse(String text) {
        String[] parts = text.split("/", 2);
        return new StreamPosition(parts[0], parts.length == 1 ? UNKNOWN : Long.parseLong(parts[1]));
    }

    String text(int featureLevel) {
        return count == UNKNOWN || featureLevel < COUNT_FEATURE_LEVEL ? id : id + "/" + count;
    }

    /** Returns the position after the next entry. */
    StreamPosition next(String entryId) {
        return new StreamPosition(entryId, count == UNKNOWN ? UNKNOWN : count + 1);
    }

    /** Compares two entry ids by timestamp and then by sequence number, which may be omitted. */
    static int compare(String id, String other) {
        int times = Long.compareUnsigned(part(id, 0), part(other, 0));
        return times != 0 ? times : Long.compareUnsigned(part(id, 1), part(other, 1));
    }

    private static long part(String id, int index) {
        String[] parts = id.split("-", 2);
        return index < parts.length ? Long.parseUnsignedLong(parts[index]) : 0;
    }
}
