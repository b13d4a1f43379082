// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import java.util.List;

/**
 * A data object, or a page that lists data objects.
 *
 * @param bytes the size of the batches
 * @param ageMillis the time by which it expires: its highest timestamp, but at most the time of its
 *     upload
 * @param blocks empty for a page
 */
record IndexEntry(
        String key,
        long baseOffset,
        long endOffset,
        long bytes,
        long maxTimestamp,
        long ageMillis,
        List<Block> blocks) {
    static IndexEntry page(String key, List<IndexEntry> entries) {
        return new IndexEntry(
                key,
                entries.getFirst().baseOffset,
                entries.getLast().endOffset,
                entries.stream().mapToLong(IndexEntry::bytes).sum(),
                entries.stream().mapToLong(IndexEntry::maxTimestamp).max().orElseThrow(),
                entries.stream().mapToLong(IndexEntry::ageMillis).max().orElseThrow(),
                List.of());
    }

    boolean isPage() {
        return blocks.isEmpty();
    }

    boolean overlaps(long from, long to) {
        return baseOffset < to && endOffset > from;
    }
}
