// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.runtime.Scheduler;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Finds the newest committed records that a sink selects, with bounded effort. Blocks. */
final class LatestRecords {
    private static final int MAX_READS = 256;
    private static final long MAX_OFFSETS = 10_000;
    private static final long MAX_BYTES = 8 << 20;

    private final SinkSelection selection;
    private final Scheduler scheduler;
    private final int limit;
    private final TreeSet<SinkRecord> newest =
            new TreeSet<>(
                    Comparator.comparingLong(SinkRecord::timestampMillis)
                            .thenComparing(SinkRecord::topic)
                            .thenComparingInt(SinkRecord::partition)
                            .thenComparingLong(SinkRecord::offset));
    private long bytes;
    private int reads;
    private boolean incomplete;

    LatestRecords(SinkSelection selection, Scheduler scheduler, int limit) {
        this.selection = selection;
        this.scheduler = scheduler;
        this.limit = limit;
    }

    /** Searches the end of each partition of a topic. */
    void search(Topic topic) {
        for (int i = 0; i < topic.partitionCount(); i++) {
            Partition partition = topic.partition(i);
            if (partition == null) {
                incomplete = true;
            } else {
                search(partition);
            }
        }
    }

    private void search(Partition partition) {
        long to = partition.lastStableOffset();
        long first = Math.max(partition.logStartOffset(), to - MAX_OFFSETS);
        int found = 0;
        for (long window = limit; found < limit && to > first; window *= 8) {
            long from = Math.max(first, to - window);
            try {
                found += scan(partition, from, to);
            } catch (RetriableException | IOException e) {
                throw new RefusedException(
                        Reason.NOT_READY,
                        "cannot read topic " + partition.topic().name() + ": " + e.getMessage());
            }
            to = from;
        }
        incomplete |= found < limit && to > partition.logStartOffset();
    }

    private int scan(Partition partition, long from, long to)
            throws RetriableException, IOException {
        var reader =
                new SinkReader(
                        partition,
                        true,
                        scheduler,
                        LogPosition.at(from),
                        null,
                        selection,
                        ReadGuard.NONE, // A trial is authorized again afterwards.
                        SinkReader.FETCH_BYTES);
        int found = 0;
        while (reader.position().offset() < to && reader.needsRead()) {
            if (++reads > MAX_READS) {
                incomplete = true;
                break;
            }
            reader.read();
            while (reader.hasNext()) {
                SinkRecord record = reader.next().record();
                if (record.offset() < to) {
                    keep(record);
                    found++;
                }
            }
            reader.allSafe();
        }
        return found;
    }

    private void keep(SinkRecord record) {
        newest.add(record);
        bytes += SinkBatch.sizeOf(record);
        while (newest.size() > limit || (bytes > MAX_BYTES && newest.size() > 1)) {
            incomplete |= newest.size() <= limit;
            bytes -= SinkBatch.sizeOf(newest.removeFirst());
        }
    }

    /** Returns the records, oldest first. */
    List<SinkRecord> records() {
        return List.copyOf(newest);
    }

    /** Returns true if a limit or an unavailable partition may have hidden records. */
    boolean incomplete() {
        return incomplete;
    }
}
