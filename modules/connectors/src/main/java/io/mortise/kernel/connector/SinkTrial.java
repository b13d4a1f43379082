// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.RecordConversionException;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One trial run: shows what a sink would write, or what a processor would emit. Blocks. */
public final class SinkTrial {
    /** The largest number of stored records in a trial run. */
    public static final int MAX_RECORDS = 100;

    private static final int MAX_CHARACTERS = 32_768;

    private final TaskGroup group;
    private final SinkConnector sink;
    private final HostedTaskContext context;
    private final List<Topic> topics;
    private final SinkSelection selection;
    private final List<String> notes = new ArrayList<>();

    /** The outcome of a trial run, with notes that concern all records. */
    public record Result(List<String> notes, List<Entry> records) {}

    /** The place of a record, followed by its {@link RecordPreview} without secrets. */
    public record Entry(
            String topic,
            int partition,
            long offset,
            String action,
            String target,
            String content,
            String note) {}

    SinkTrial(TaskGroup group, String brokerId) {
        if (!(group.connector() instanceof SinkConnector connector)) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "only sinks have a trial run, and this connector is a source");
        }
        this.group = group;
        this.sink = connector;
        SinkTopics selected = group.sinkTopics();
        this.topics =
                selected.names().stream()
                        .map(selected::find)
                        .filter(Objects::nonNull)
                        .filter(topic -> !topic.internal())
                        .toList();
        this.context = new HostedTaskContext(group, 0, 0, brokerId);
        topics.forEach(context::qualify);
        this.selection = PluginCall.call(group, () -> new SinkSelection(group));
    }

    Result ofSample(SampleRecord sample) {
        SinkRecord record = sample.stored(group.sinkTopics(), group.plugin().clock().wallMillis());
        SinkRecord selected = selection.select(record, sample::reserved);
        if (selected != null) {
            return run(List.of(selected));
        }
        String reason =
                selection.matches(record)
                        ? selection.hasExpired(record)
                                ? "it has expired"
                                : "it clears a retained message"
                        : "'" + selection.mqttTopic(record) + "' does not match topics.filter";
        return new Result(notes, List.of(entry(record, RecordPreview.skipped(reason))));
    }

    Result ofLatest(int limit) {
        // The log is read outside the plugin call, whose interruption would close the log's files.
        var latest = new LatestRecords(selection, group.services().scheduler(), limit);
        topics.forEach(latest::search);
        if (latest.incomplete()) {
            notes.add("Only a part of the stored records was searched.");
        }
        if (latest.records().isEmpty()) {
            notes.add("No stored record was found for this connector. Try a sample.");
        }
        return run(latest.records());
    }

    private Result run(List<SinkRecord> records) {
        try (var tables =
                PluginCall.call(
                        group,
                        () ->
                                new ProcessorTables(
                                        group, notes::add, new GapPolicy(group, _ -> {})))) {
            tables.loadForTrial();
            return PluginCall.call(group, () -> preview(records, tables));
        }
    }

    private Result preview(List<SinkRecord> records, ProcessorTables tables) throws Exception {
        Conversion conversion = group.conversion();
        List<SinkRecord> converted = new ArrayList<>();
        Map<Integer, RecordPreview> withheld = new HashMap<>();
        for (int i = 0; i < records.size(); i++) {
            try {
                SinkRecord record = conversion.toSink(records.get(i));
                if (record == null) {
                    withheld.put(i, RecordPreview.skipped("a transform drops it"));
                } else {
                    converted.add(record);
                }
            } catch (RecordConversionException e) {
                withheld.put(i, RecordPreview.rejected(String.valueOf(e.getMessage())));
            }
        }
        Iterator<List<RecordPreview>> next = previews(converted, tables).iterator();
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            RecordPreview preview = withheld.get(i);
            for (RecordPreview each : preview == null ? next.next() : List.of(preview)) {
                entries.add(entry(records.get(i), each));
            }
        }
        return new Result(notes, entries);
    }

    /** Returns the previews of each record. Only a processor has several for one record. */
    private List<List<RecordPreview>> previews(List<SinkRecord> records, ProcessorTables tables)
            throws Exception {
        List<RecordPreview> own = sink.preview(context, records);
        if (own != null) {
            return own.stream().map(List::of).toList();
        }
        if (sink instanceof ProcessorConnector processor) {
            return new ProcessorTrial(group, processor, context, tables).run(records);
        }
        notes.add(
                "This sink has no preview of its own. These are the values that it would"
                        + " receive; it may still change or reject them.");
        return records.stream().map(it -> List.of(received(it.value()))).toList();
    }

    /** Shows a value as text, or else in base64. */
    static RecordPreview received(byte @Nullable [] value) {
        if (value == null) {
            return new RecordPreview("receive", "", "", "a tombstone");
        }
        String text = new String(value, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), value)
                ? new RecordPreview("receive", "", text, "")
                : new RecordPreview(
                        "receive",
                        "",
                        Base64.getEncoder().encodeToString(value),
                        "binary, shown in base64");
    }

    private Entry entry(SinkRecord record, RecordPreview preview) {
        return new Entry(
                record.topic(),
                record.partition(),
                record.offset(),
                preview.action(),
                shown(preview.target()),
                shown(preview.content()),
                shown(preview.note()));
    }

    private String shown(String text) {
        String redacted = group.settings().redaction().apply(text);
        return redacted.codePointCount(0, redacted.length()) <= MAX_CHARACTERS
                ? redacted
                : redacted.substring(0, redacted.offsetByCodePoints(0, MAX_CHARACTERS))
                        + "... (truncated)";
    }
}
