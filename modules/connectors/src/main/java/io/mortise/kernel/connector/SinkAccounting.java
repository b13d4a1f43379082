// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Stage;
import io.mortise.kernel.connector.convert.StagedRejections;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Counts a sink's records when the target has stored them, and reports a rejected record only once
 * if its batch is retried. Used by the task's thread.
 */
final class SinkAccounting implements StagedRejections {
    private final SinkProgress progress;
    private final Predicate<SinkRecord> needsLetter;

    /** The rejected records that the positions have not passed, and that a retry delivers again. */
    private final Map<SinkPartition, RejectedOffsets> rejected = new HashMap<>();

    /** The offsets that the task has accepted but not stored, in the order of delivery. */
    private final Map<SinkPartition, ArrayDeque<Range>> buffered = new HashMap<>();

    private static final class Range {
        long start;
        long end;

        Range(long start) {
            this.start = start;
            this.end = start;
        }
    }

    SinkAccounting(SinkProgress progress, Predicate<SinkRecord> needsLetter) {
        this.needsLetter = needsLetter;
        this.progress = progress;
    }

    @Override
    public void add(Stage stage, List<RejectedRecord> records) {
        List<RejectedRecord> unreported =
                records.stream().filter(it -> !isRejected(it.source())).toList();
        if (!unreported.isEmpty()) {
            progress.rejected().add(stage, unreported, needsLetter);
            for (RejectedRecord each : unreported) {
                rejected.computeIfAbsent(partition(each.source()), _ -> new RejectedOffsets())
                        .add(each.source());
            }
        }
    }

    private static SinkPartition partition(SinkRecord record) {
        return new SinkPartition(record.topic(), record.partition());
    }

    private boolean isRejected(SinkRecord record) {
        RejectedOffsets offsets = rejected.get(partition(record));
        return offsets != null && offsets.contains(record);
    }

    /** Counts records that are stored, except for the rejected ones among them. */
    void stored(List<SinkRecord> records) {
        progress.counts().written(withoutRejected(records).size());
    }

    /** Remembers records that the task may still hold in memory. */
    void buffered(List<SinkRecord> records) {
        for (SinkRecord record : withoutRejected(records)) {
            ArrayDeque<Range> ranges =
                    buffered.computeIfAbsent(partition(record), _ -> new ArrayDeque<>());
            if (ranges.isEmpty() || ranges.getLast().end != record.offset()) {
                ranges.add(new Range(record.offset()));
            }
            ranges.getLast().end++;
        }
    }

    private List<SinkRecord> withoutRejected(List<SinkRecord> records) {
        return rejected.isEmpty()
                ? records
                : records.stream().filter(it -> !isRejected(it)).toList();
    }

    /** Counts the buffered records that the positions of the readers have passed. */
    void settle(List<SinkReader> readers) {
        long stored = 0;
        for (SinkReader reader : readers) {
            ArrayDeque<Range> ranges = buffered.get(reader.name());
            RejectedOffsets offsets = rejected.get(reader.name());
            while (ranges != null && !ranges.isEmpty() && reader.isSafe(ranges.getFirst().start)) {
                Range first = ranges.getFirst();
                // A task may also reject a record after the call that handed it over.
                if (offsets == null || !offsets.containsOffset(first.start)) {
                    stored++;
                }
                first.start++;
                if (first.start == first.end) {
                    ranges.removeFirst();
                }
            }
            if (offsets != null) {
                offsets.removeBefore(reader.neededFrom());
                if (offsets.isEmpty()) {
                    rejected.remove(reader.name());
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
