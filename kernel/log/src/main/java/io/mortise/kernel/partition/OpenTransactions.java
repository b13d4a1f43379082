// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how long the oldest open transaction of each partition has held back its last stable
 * offset. Ages are as precise as the interval between calls, and begin anew at a restart. One
 * thread at a time may take samples.
 */
public final class OpenTransactions {
    private static final Comparator<Oldest> ORDER =
            Comparator.comparing(Oldest::age).reversed().thenComparing(Oldest::partition);

    private final Collection<PartitionLog> logs;
    private volatile Map<Partition, FirstSeen> open = Map.of();

    private record FirstSeen(long offset, long nanos) {}

    /**
     * A transaction that is the oldest open one in some partitions. {@code partition} is the one
     * that it has held back longest, and it begins there at {@code offset}.
     *
     * @param partition names the topic, the partition and, unless it is the default one, the tenant
     * @param partitions the number of partitions that it holds back
     */
    public record Oldest(String partition, long offset, Duration age, int partitions) {
        private Oldest merge(Oldest other) {
            Oldest first = ORDER.compare(this, other) <= 0 ? this : other;
            return new Oldest(
                    first.partition, first.offset, first.age, partitions + other.partitions);
        }
    }

    OpenTransactions(Collection<PartitionLog> logs) {
        this.logs = logs;
    }

    /** Takes a sample, and returns the transactions of at least that age, the oldest first. */
    public List<Oldest> olderThan(Duration minimumAge, long nowNanos) {
        Map<Partition, FirstSeen> stillOpen = new HashMap<>();
        Map<Long, Oldest> byProducer = new HashMap<>();
        for (PartitionLog log : logs) {
            long highWatermark = log.highWatermark();
            long offset = log.lastStableOffset();
            if (offset >= highWatermark) {
                continue;
            }
            FirstSeen seen = open.get(log);
            if (seen == null || seen.offset != offset) {
                seen = new FirstSeen(offset, nowNanos);
            }
            stillOpen.put(log, seen);
            Duration age = Duration.ofNanos(nowNanos - seen.nanos);
            if (age.compareTo(minimumAge) >= 0) {
                byProducer.merge(
                        oldestProducer(log),
                        new Oldest(log.toString(), offset, age, 1),
                        Oldest::merge);
            }
        }
        open = stillOpen;
        return byProducer.values().stream().sorted(ORDER).toList();
    }

    /**
     * Returns the producer id of the oldest open transaction, or -1 if the partition only waits for
     * a marker to be committed.
     */
    private static long oldestProducer(Partition partition) {
        return partition.producers().stream()
                .filter(it -> it.transactionStartOffset() >= 0)
                .min(Comparator.comparingLong(Partition.Producer::transactionStartOffset))
                .map(Partition.Producer::id)
                .orElse(-1L);
    }

    /**
     * Returns the age of the transaction that begins at an offset, or null if no sample has seen
     * it. Any thread.
     */
    public @Nullable Duration age(Partition partition, long offset, long nowNanos) {
        FirstSeen seen = open.get(partition);
        return seen == null || seen.offset != offset
                ? null
                : Duration.ofNanos(nowNanos - seen.nanos);
    }
}
