// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Stage;
import io.mortise.kernel.connector.convert.StagedRejections;
import io.mortise.kernel.connector.settings.Redaction;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Handles a task's rejected records: counts them, keeps the most recent for the status, and writes
 * dead letters if configured. Written by the task's thread and readable from any thread.
 */
final class RejectedRecords implements StagedRejections {
    /** The offset of a record that is not stored in any topic. */
    static final long NOWHERE = -1;

    private static final int SHOWN = 5;

    private final @Nullable DeadLetterWriter letters;
    private final Clock clock;
    private final Redaction redaction;
    private final TaskCounts counts;
    private final ArrayDeque<String> newest = new ArrayDeque<>();

    /**
     * Creates the handler of one task.
     *
     * @param letters the dead-letter writer, or null if the connector has no dead-letter topic
     */
    RejectedRecords(@Nullable DeadLetterWriter letters, TaskGroup group, TaskCounts counts) {
        this.letters = letters;
        this.clock = group.plugin().clock();
        this.redaction = group.settings().redaction();
        this.counts = counts;
    }

    @Override
    public void add(Stage stage, List<RejectedRecord> rejected) {
        add(stage, rejected, _ -> true);
    }

    /** Reports all records, but writes dead letters only for those that match the predicate. */
    void add(Stage stage, List<RejectedRecord> rejected, Predicate<SinkRecord> needsLetter) {
        List<RejectedRecord> records =
                rejected.stream()
                        .map(it -> new RejectedRecord(it.source(), redaction.apply(it.why())))
                        .toList();
        if (letters != null) {
            List<RejectedRecord> unwritten =
                    records.stream().filter(it -> needsLetter.test(it.source())).toList();
            letters.keep(stage, unwritten, clock.wallMillis());
        }
        counts.rejected(records.size());
        records.forEach(this::show);
    }

    private void show(RejectedRecord refused) {
        SinkRecord record = refused.source();
        String text =
                record.offset() == NOWHERE
                        ? "for %s: %s".formatted(record.topic(), refused.why())
                        : "%s-%d offset %d: %s"
                                .formatted(
                                        record.topic(),
                                        record.partition(),
                                        record.offset(),
                                        refused.why());
        synchronized (newest) {
            newest.addFirst(text);
            if (newest.size() > SHOWN) {
                newest.removeLast();
            }
        }
    }

    List<String> newest() {
        synchronized (newest) {
            return List.copyOf(newest);
        }
    }
}
