// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ProcessorOutput.Input;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.SourceRecord;

import java.util.ArrayList;
import java.util.List;

/** Runs a processor's task with an empty state, and describes its output instead of storing it. */
final class ProcessorTrial {
    private static final int MAX_SHOWN_RECORDS = 1_000;
    private static final int MAX_SHOWN_CHARACTERS = 16 << 20;

    private final ProcessorConnector connector;
    private final HostedTaskContext context;
    private final ProcessorState state;
    private final ProcessorOutput output;
    private int shownRecords;
    private long shownCharacters;

    ProcessorTrial(
            TaskGroup group,
            ProcessorConnector connector,
            HostedTaskContext context,
            ProcessorTables tables) {
        this.connector = connector;
        this.context = context;
        this.state = new ProcessorState(group, connector);
        this.output = new ProcessorOutput(group, connector, state, tables, _ -> {}, _ -> {});
        context.output(output);
    }

    /** Returns at least one preview for each record. What the task holds back follows the last. */
    List<List<RecordPreview>> run(List<SinkRecord> records) throws Exception {
        List<List<RecordPreview>> previews = new ArrayList<>();
        if (records.isEmpty()) {
            return previews;
        }
        try (output;
                SinkTask task = connector.task(context)) {
            try {
                task.start(
                        records.stream()
                                .map(it -> new SinkPartition(it.topic(), it.partition()))
                                .distinct()
                                .toList());
                for (SinkRecord record : records) {
                    previews.add(process(task, record));
                }
                previews.getLast().addAll(flush(task, Input.ENDED));
            } finally {
                task.stop();
            }
        }
        return previews;
    }

    private List<RecordPreview> process(SinkTask task, SinkRecord record) throws Exception {
        List<RejectedRecord> rejected = new ArrayList<>();
        try {
            task.put(List.of(record), rejected::addAll);
        } catch (RejectedRecordException e) {
            rejected.add(e.rejected());
        }
        List<RecordPreview> previews = flush(task, Input.MORE);
        rejected.forEach(it -> previews.add(RecordPreview.rejected(it.why())));
        if (previews.isEmpty()) {
            previews.add(RecordPreview.skipped("nothing is emitted at this record"));
        }
        return previews;
    }

    private List<RecordPreview> flush(SinkTask task, Input following) throws Exception {
        output.flush(task::flush, following, null);
        state.applyChanges();
        List<SourceRecord> emitted = output.take();
        List<RecordPreview> previews = new ArrayList<>();
        for (SourceRecord record : emitted) {
            if (shownRecords >= MAX_SHOWN_RECORDS || shownCharacters >= MAX_SHOWN_CHARACTERS) {
                int omitted = emitted.size() - previews.size();
                previews.add(new RecordPreview("emit", "", "", "records not shown: " + omitted));
                break;
            }
            RecordPreview preview = describe(record, following);
            previews.add(preview);
            shownRecords++;
            shownCharacters += preview.content().length();
        }
        return previews;
    }

    private static RecordPreview describe(SourceRecord record, Input following) {
        RecordPreview value = SinkTrial.received(record.value());
        List<String> notes = new ArrayList<>();
        if (record.key() != null) {
            RecordPreview key = SinkTrial.received(record.key());
            notes.add("key " + key.content() + (key.note().isEmpty() ? "" : " (base64)"));
        }
        if (!value.note().isEmpty()) {
            notes.add(value.note());
        }
        if (following == Input.ENDED) {
            notes.add("at the end of the trial run");
        }
        return new RecordPreview("emit", record.topic(), value.content(), String.join("; ", notes));
    }
}
