// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.kernel.metadata.BackupGaps;
import io.mortise.kernel.partition.ReclaimablePartition;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.storage.LogExtent;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Decides from which offset a backup for the store copies each partition that is not tiered: from
 * the first record that a reader has pending.
 *
 * <p>If these records exceed the budget, each partition gets an equal share of it, and what one
 * leaves unused goes to the others. A large backlog thus displaces no small one. It loses its
 * oldest records, as it would by retention, so that no transaction is separated from its marker.
 */
final class PendingRecords {
    private static final int MAX_RANGES = 1_000;

    private final Map<Key, Long> starts = new HashMap<>();
    private final List<String> ranges = new ArrayList<>();
    private long omittedOffsets;
    private long unlistedOffsets;

    private record Key(TopicId topic, int partition) {}

    /** The records of a partition from an offset on. */
    private record Tail(Partition partition, long from, List<LogExtent> extents, long bytes) {
        static Tail of(Partition partition, long needed) {
            long from = Math.max(needed, partition.logStartOffset());
            List<LogExtent> extents =
                    partition instanceof ReclaimablePartition log ? log.extents() : List.of();
            return new Tail(
                    partition,
                    from,
                    extents,
                    extents.stream().mapToLong(it -> bytesFrom(it, from)).sum());
        }

        /** Estimates a size by assuming that the offsets of an extent are equally large. */
        private static long bytesFrom(LogExtent extent, long from) {
            long offsets = extent.endOffset() - Math.max(from, extent.baseOffset());
            return offsets <= 0 ? 0 : (long) Math.ceil(offsets * bytesPerOffset(extent));
        }

        private static double bytesPerOffset(LogExtent extent) {
            return (double) extent.sizeBytes() / (extent.endOffset() - extent.baseOffset());
        }

        /** Returns the first offset from which the tail has at most a size. */
        long startWithin(long maxBytes) {
            long left = maxBytes;
            for (LogExtent extent : extents.reversed()) {
                long size = bytesFrom(extent, from);
                if (size > left) {
                    return extent.endOffset() - (long) (left / bytesPerOffset(extent));
                }
                left -= size;
            }
            return from;
        }
    }

    /** Surveys the readers of some partitions. Blocks. */
    PendingRecords(List<Partition> partitions, PendingReaders readers, long budgetBytes) {
        List<Long> needed = partitions.isEmpty() ? List.of() : readers.firstNeeded(partitions);
        List<Tail> tails =
                IntStream.range(0, partitions.size())
                        .mapToObj(i -> Tail.of(partitions.get(i), needed.get(i)))
                        .sorted(Comparator.comparingLong(Tail::bytes))
                        .toList();
        long left = budgetBytes;
        for (int i = 0; i < tails.size(); i++) {
            Tail tail = tails.get(i);
            long share = Math.min(tail.bytes(), left / (tails.size() - i));
            left -= share;
            keep(tail, tail.startWithin(share));
        }
    }

    private void keep(Tail tail, long start) {
        Partition partition = tail.partition();
        starts.put(new Key(partition.topic().id(), partition.index()), start);
        long omitted = start - tail.from();
        omittedOffsets += omitted;
        if (ranges.size() == MAX_RANGES) {
            unlistedOffsets += omitted;
        } else if (omitted > 0) {
            ranges.add(
                    ("topic '%s' partition %d of tenant '%s': offsets %d to %d, because the pending"
                                    + " messages exceed a backup's limit. Tier the topic")
                            .formatted(
                                    partition.topic().name(),
                                    partition.index(),
                                    partition.topic().tenant().name(),
                                    tail.from(),
                                    start - 1));
        }
    }

    /** Returns the first offset to copy. A partition that was not surveyed is copied whole. */
    long start(TopicId topic, int partition) {
        return starts.getOrDefault(new Key(topic, partition), 0L);
    }

    /** Returns the pending records that exceed the budget. */
    BackupGaps gaps() {
        List<String> listed = new ArrayList<>(ranges);
        if (unlistedOffsets > 0) {
            listed.add(unlistedOffsets + " offsets of further partitions that are not tiered");
        }
        return new BackupGaps(omittedOffsets, listed);
    }
}
