// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.UUID;

/**
 * A fixed-size offset range of a partition, which one {@link Block} covers.
 *
 * @param number the index of the range, counted from offset 0
 */
record Cell(TopicId topic, int partition, long number) {
    /** The number of offsets in a cell, chosen so that a relative offset fits in a {@code char}. */
    static final int OFFSETS = 1 << 16;

    private static final int UUID_LENGTH = 36;
    private static final String UNFINISHED = ".new";

    static Cell of(Partition partition, long offset) {
        return new Cell(partition.topic().id(), partition.index(), offset / OFFSETS);
    }

    long from() {
        return number * OFFSETS;
    }

    long end() {
        return from() + OFFSETS;
    }

    /** Returns the name of the cell's file; see {@link #parse}. */
    @Override
    public String toString() {
        return topic + "-" + partition + "-" + number;
    }

    /**
     * Returns the cell that a complete or unfinished file belongs to, or null if the name is
     * invalid.
     */
    static @Nullable Cell parse(String name) {
        int dash = name.lastIndexOf('-');
        if (dash <= UUID_LENGTH) {
            return null;
        }
        int end = name.endsWith(UNFINISHED) ? name.length() - UNFINISHED.length() : name.length();
        try {
            return new Cell(
                    new TopicId(UUID.fromString(name.substring(0, UUID_LENGTH))),
                    Integer.parseInt(name.substring(UUID_LENGTH + 1, dash)),
                    Long.parseLong(name.substring(dash + 1, end)));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
