// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.partition.ring.RingMemory;
import io.mortise.spi.Reason;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** The metrics that are aggregated over all partitions. */
public final class PartitionMetrics implements AutoCloseable {
    public final Counter appends;
    public final Counter appendedBytes;
    public final Counter duplicates;
    final Counter failedRounds;
    public final Counter reopenings;

    /**
     * Acknowledged offsets that an engine no longer had after a failure. Any count means data loss.
     */
    public final Counter lostOffsets;

    public final Counter overtakenHolds;
    public final Counter trimmedOffsets;

    /** The number of times that a partition has moved to another engine. */
    public final Counter generations;

    public final Counter compactions;
    public final Counter compactedBytes;

    private final Map<Reason, Counter> refusals = new EnumMap<>(Reason.class);
    private final Registration ringBytes;
    private final Registration unwrittenBytes;

    public PartitionMetrics(Metrics metrics, RingMemory memory) {
        appends =
                metrics.counter(
                        "mortise_partition_appends_total", "Appends that were assigned offsets");
        appendedBytes =
                metrics.counter(
                        "mortise_partition_appended_bytes_total", "Bytes of batches appended");
        duplicates =
                metrics.counter(
                        "mortise_partition_duplicates_total",
                        "Duplicate batches from idempotent producers");
        failedRounds =
                metrics.counter(
                        "mortise_partition_failed_rounds_total",
                        "Write rounds whose write or force failed");
        reopenings =
                metrics.counter(
                        "mortise_partition_reopenings_total", "Logs reopened after a failure");
        lostOffsets =
                metrics.counter(
                        "mortise_partition_lost_offsets_total",
                        "Acknowledged offsets that a storage engine could not recover after a"
                                + " failure");
        overtakenHolds =
                metrics.counter(
                        "mortise_partition_overtaken_holds_total",
                        "Times that records were deleted before a reader with a held position had"
                                + " read them");
        trimmedOffsets =
                metrics.counter(
                        "mortise_partition_trimmed_offsets_total",
                        "Offsets that a storage engine deleted to free space before their retention"
                                + " ended");
        generations =
                metrics.counter(
                        "mortise_partition_generations_total",
                        "Times that a partition switched to another storage engine");
        compactions =
                metrics.counter("mortise_partition_compactions_total", "Completed log compactions");
        compactedBytes =
                metrics.counter(
                        "mortise_partition_compacted_bytes_total",
                        "Bytes of batches that compaction removed");
        for (Reason reason : Reason.values()) {
            refusals.put(
                    reason,
                    metrics.counter(
                            "mortise_partition_refusals_total",
                            "Appends refused",
                            "reason",
                            reason.name().toLowerCase(Locale.ROOT)));
        }
        ringBytes =
                metrics.gauge(
                        "mortise_partition_ring_bytes",
                        "Memory that holds the newest batches",
                        memory::usedBytes);
        unwrittenBytes =
                metrics.gauge(
                        "mortise_partition_unwritten_bytes",
                        "Bytes of batches that have offsets but have not been written to a storage"
                                + " engine yet",
                        memory::unwrittenBytes);
    }

    public void refused(Reason reason) {
        Counter counter = refusals.get(reason);
        if (counter != null) {
            counter.add(1);
        }
    }

    @Override
    public void close() {
        ringBytes.close();
        unwrittenBytes.close();
    }
}
