// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.zip.CRC32;

/**
 * External versions that identify the partition of a record. Offsets of different partitions cannot
 * be compared, so only a conflict within one partition proves that a record is outdated.
 */
public final class Versions {
    /** Above all plain offsets, and low enough for clients that read numbers as doubles. */
    private static final long BASE = 1L << 52;

    private static final int TAG_BITS = 12;
    private static final int TAG_MASK = (1 << TAG_BITS) - 1;

    private Versions() {}

    static long of(String topic, int partition, long offset) {
        var hash = new CRC32();
        hash.update(topic.getBytes(UTF_8));
        return BASE + (offset << TAG_BITS) + ((hash.getValue() + partition) & TAG_MASK);
    }

    /** Returns true if two versions are known to come from different partitions or writers. */
    public static boolean differInOrigin(long stored, long sent) {
        return stored >= BASE && (sent < BASE || ((stored ^ sent) & TAG_MASK) != 0);
    }
}
