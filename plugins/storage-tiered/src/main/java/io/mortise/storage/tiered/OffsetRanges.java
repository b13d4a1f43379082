// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.tiered.IndexRebuild.Range;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A set of offsets, as disjoint ranges. Not thread-safe. */
final class OffsetRanges {
    private final TreeMap<Long, Long> ends = new TreeMap<>();

    /** Creates the set of ranges that are sorted and disjoint. */
    OffsetRanges(List<Range> ranges) {
        for (Range range : ranges) {
            boolean continues = !ends.isEmpty() && ends.lastEntry().getValue() == range.from();
            ends.put(continues ? ends.lastKey() : range.from(), range.to());
        }
    }

    /** Removes the offsets of a range, and returns those of them that were in the set, in order. */
    List<Range> remove(long from, long to) {
        if (from >= to) {
            return List.of();
        }
        split(from);
        split(to);
        Map<Long, Long> within = ends.subMap(from, to);
        List<Range> removed =
                within.entrySet().stream()
                        .map(it -> new Range(it.getKey(), it.getValue()))
                        .toList();
        within.clear();
        return removed;
    }

    private void split(long offset) {
        var before = ends.lowerEntry(offset);
        if (before != null && before.getValue() > offset) {
            ends.put(before.getKey(), offset);
            ends.put(offset, before.getValue());
        }
    }
}
