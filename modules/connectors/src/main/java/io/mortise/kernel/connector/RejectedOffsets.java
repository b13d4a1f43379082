// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The records of one partition that a sink has rejected and may read again. Consecutive offsets
 * share an entry, because a sink that holds one record back can reject any number after it. Not
 * thread-safe.
 */
final class RejectedOffsets {
    /** The runs of consecutive offsets, by their first offset. */
    private final NavigableMap<Long, Run> runs = new TreeMap<>();

    /** Offsets up to {@code end} (exclusive), and the range of their timestamps. */
    private record Run(long end, long minTimestamp, long maxTimestamp) {
        Run including(SinkRecord record) {
            return new Run(
                    Math.max(end, record.offset() + 1),
                    Math.min(minTimestamp, record.timestampMillis()),
                    Math.max(maxTimestamp, record.timestampMillis()));
        }
    }

    void add(SinkRecord record) {
        long offset = record.offset();
        if (containsOffset(offset) && !contains(record)) {
            runs.clear(); // The log has lost the records of these runs.
        }
        Map.Entry<Long, Run> before = runs.floorEntry(offset);
        if (before != null && before.getValue().end() >= offset) {
            runs.put(before.getKey(), before.getValue().including(record));
        } else {
            long timestamp = record.timestampMillis();
            runs.put(offset, new Run(offset + 1, timestamp, timestamp));
        }
    }

    /** The timestamp distinguishes a record that reuses an offset, as in a recreated topic. */
    boolean contains(SinkRecord record) {
        Run run = runAt(record.offset());
        return run != null
                && record.timestampMillis() >= run.minTimestamp()
                && record.timestampMillis() <= run.maxTimestamp();
    }

    boolean containsOffset(long offset) {
        return runAt(offset) != null;
    }

    private @Nullable Run runAt(long offset) {
        Map.Entry<Long, Run> entry = runs.floorEntry(offset);
        return entry != null && offset < entry.getValue().end() ? entry.getValue() : null;
    }

    /** Forgets the runs that lie entirely before an offset. */
    void removeBefore(long offset) {
        while (!runs.isEmpty() && runs.firstEntry().getValue().end() <= offset) {
            runs.pollFirstEntry();
        }
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }
}
