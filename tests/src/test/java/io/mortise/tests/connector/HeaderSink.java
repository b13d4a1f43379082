// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A plugin whose sink appends a line with the value and the headers of each record to a file. */
public final class HeaderSink implements ConnectorProvider, SinkConnector {
    @Override
    public List<Connector> connectors() {
        return List.of(this);
    }

    @Override
    public String name() {
        return "headers";
    }

    @Override
    public String description() {
        return "Writes values and headers";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.text("file", "An existing file.").need(),
                Setting.text("publisher", "Whether the sink needs the publisher.").need());
    }

    @Override
    public void test(TaskContext context) {
        // There is no connection to test.
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public boolean needsPublisher(Settings settings) {
        return Boolean.parseBoolean(settings.text("publisher"));
    }

    @Override
    public List<RecordPreview> preview(TaskContext context, List<SinkRecord> records) {
        return records.stream().map(it -> new RecordPreview("write", "", line(it), "")).toList();
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new Task(Path.of(context.settings().text("file")));
    }

    private static String line(SinkRecord record) {
        return new String(record.value(), UTF_8)
                + record.headers().stream()
                        .map(it -> " " + it.name() + "=" + new String(it.value(), UTF_8))
                        .collect(Collectors.joining());
    }

    record Task(Path file) implements SinkTask {
        @Override
        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
            return Map.of();
        }

        @Override
        public void put(List<SinkRecord> records, Rejections rejections) throws IOException {
            Files.write(
                    file,
                    records.stream().map(HeaderSink::line).toList(),
                    StandardOpenOption.APPEND);
        }

        @Override
        public void stop() {
            // No call blocks.
        }

        @Override
        public void close() {
            // Nothing stays open.
        }
    }
}
