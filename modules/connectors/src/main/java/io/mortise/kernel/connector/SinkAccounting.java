// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Stage;
import io.mortise.kernel.connector.convert.StagedRejections;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts a sink's records when the target has stored them, and reports a rejected record only once
 * if its batch is retried. Used by the task's thread.
 */
final class SinkAccounting implements StagedRejections {
    private final SinkProgress progress;

    /** The rejected records of batches that have not completed. */
    private final Set<RecordId> rejected = new HashSet<>();

    /** The offsets that the task has accepted but not stored, in the order of delivery. */
    private final Map<SinkPartition, ArrayDeque<Range>> buffered = new HashMap<>();

    private record RecordId(String topic, int partition, long offset) {
        RecordId(SinkRecord record) {
            this(record.topic(), record.partition(), record.offset());
        }
    }

    private static final class Range {
        long start;
        long end;

        Range(long start) {
            this.start = start;
            this.end = start;
        }
    }

    SinkAccounting(SinkProgress progress) {
        this.progress = progress;
    }

    @Override
    public void add(Stage stage, List<RejectedRecord> records) {
        List<RejectedRecord> unreported =
                records.stream()
                        .filter(it -> !rejected.contains(new RecordId(it.source())))
                        .toList();
        if (!unreported.isEmpty()) {
            progress.rejected().add(stage, unreported);
            unreported.forEach(it -> rejected.add(new RecordId(it.source())));
        }
    }

    /** Counts records that are stored, except for the rejected ones among them. */
    void stored(List<SinkRecord> records) {
        progress.counts().written(removeRejected(records).size());
    }

    /** Remembers records that the task may still hold in memory. */
    void buffered(List<SinkRecord> records) {
        for (SinkRecord record : removeRejected(records)) {
            ArrayDeque<Range> ranges =
                    buffered.computeIfAbsent(
                            new SinkPartition(record.topic(), record.partition()),
                            _ -> new ArrayDeque<>());
            if (ranges.isEmpty() || ranges.getLast().end != record.offset()) {
                ranges.add(new Range(record.offset()));
            }
            ranges.getLast().end++;
        }
    }

    private List<SinkRecord> removeRejected(List<SinkRecord> records) {
        if (rejected.isEmpty()) {
            return records;
        }
        List<SinkRecord> accepted = new ArrayList<>();
        for (SinkRecord record : records) {
            if (!rejected.remove(new RecordId(record))) {
                accepted.add(record);
            }
        }
        return accepted;
    }

    /** Counts the buffered records that the positions of the readers have passed. */
    void settle(List<SinkReader> readers) {
        long stored = 0;
        for (SinkReader reader : readers) {
            ArrayDeque<Range> ranges = buffered.get(reader.name());
            while (ranges != null && !ranges.isEmpty() && reader.isSafe(ranges.getFirst().start)) {
                Range first = ranges.getFirst();
                // A task may also reject a record after the call that handed it over.
                if (rejected.isEmpty()
                        || !rejected.remove(
                                new RecordId(
                                        reader.name().topic(),
                                        reader.name().partition(),
                                        first.start))) {
                    stored++;
                }
                first.start++;
                if (first.start == first.end) {
                    ranges.removeFirst();
                }
            }
        }
        progress.counts().written(stored);
    }

    /** Forgets the buffered records, which a restarted task receives again. */
    void discardBuffered() {
        buffered.clear();
    }
}
