// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.enrich;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.http.sink.HttpSink;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector.RetainedClear;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A processor that sends each record to an HTTP server, and emits it with the response. */
public final class EnrichProcessor implements ProcessorConnector {
    private static final String REQUEST = "Request";
    private static final String RESULT = "Result";

    /** Limits the heap that the responses of one task can occupy. */
    private static final long MAX_BYTES_IN_FLIGHT = 64 << 20;

    /** Defines and checks the settings of the connection. */
    private final HttpSink sink = new HttpSink();

    @Override
    public String name() {
        return "enrich";
    }

    @Override
    public String description() {
        return "Calls a model server for each record, and writes the results to a topic.";
    }

    @Override
    public List<Setting> settings() {
        return Stream.concat(
                        sink.settings().stream().filter(it -> !it.name().equals("body")),
                        Stream.of(
                                Setting.text(
                                                "request.template",
                                                "JSON body, with placeholders like ${value.text}")
                                        .orElse("${value}")
                                        .in(REQUEST),
                                Setting.integer(
                                                "requests.max",
                                                "requests that each task has in flight")
                                        .between(1, 1_024)
                                        .orElse("8")
                                        .in(REQUEST),
                                Setting.text("output.topic", "topic that receives the results")
                                        .need()
                                        .in(RESULT),
                                Setting.text(
                                                "response.path",
                                                "part of the response to keep, like"
                                                        + " data.0.embedding; by default all of it")
                                        .in(RESULT),
                                Setting.text(
                                                "response.field",
                                                "top-level field for the result; without it, the"
                                                    + " result replaces the value, and the header"
                                                    + " content-type is removed")
                                        .in(RESULT),
                                Setting.integer(
                                                "response.max.bytes",
                                                "a longer response rejects its record. Multiplied"
                                                        + " by requests.max, at most 64 MiB")
                                        .between(1, 16 << 20)
                                        .orElse("1048576")
                                        .in(RESULT)))
                .toList();
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(sink.validate(settings));
        try {
            new RequestTemplate(settings.text("request.template"));
        } catch (IllegalArgumentException e) {
            faults.add(new SettingFault("request.template", String.valueOf(e.getMessage())));
        }
        if (settings.integer("requests.max") * settings.integer("response.max.bytes")
                > MAX_BYTES_IN_FLIGHT) {
            faults.add(
                    new SettingFault(
                            "requests.max",
                            "times response.max.bytes exceeds 64 MiB: lower one of them"));
        }
        return faults;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        sink.test(context);
    }

    @Override
    public boolean emitsEveryRecord(Settings settings) {
        return true;
    }

    @Override
    public List<String> outputs(Settings settings) {
        return List.of(settings.text("output.topic"));
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return RetainedClear.SKIP;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new EnrichTask(context);
    }

    /** Shows the requests without sending them, because a call may have effects or a price. */
    @Override
    public List<RecordPreview> preview(TaskContext context, List<SinkRecord> records) {
        var enrichment = new Enrichment(context.settings());
        return records.stream().map(it -> preview(context.settings(), enrichment, it)).toList();
    }

    private static RecordPreview preview(
            Settings settings, Enrichment enrichment, SinkRecord record) {
        if (record.value() == null) {
            return new RecordPreview("emit", settings.text("output.topic"), "", "a tombstone");
        }
        try {
            return new RecordPreview(
                    "request",
                    settings.text("url"),
                    new String(enrichment.request(record), UTF_8),
                    "");
        } catch (IllegalArgumentException e) {
            return RecordPreview.rejected(String.valueOf(e.getMessage()));
        }
    }
}
