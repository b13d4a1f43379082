// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector.RetainedClear;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;

/** Kafka's own file connectors, unmodified: one task at a time, without a broker. */
final class FileConnectorsTest {
    @TempDir Path folder;

    private static List<String> values(List<SourceRecord> records) {
        return records.stream().map(record -> new String(record.value(), UTF_8)).toList();
    }

    @Test
    void sourceGoesOnWhereItWas() throws Exception {
        Path file = folder.resolve("lines.txt");
        Files.writeString(file, "one\ntwo\n");
        try (var dropped = new DroppedConnectors(folder.resolve("plugins")).withFiles()) {
            var source = dropped.source("FileStreamSource");
            Map<String, String> settings =
                    Map.of("file", file.toString(), "topic", "lines", "transforms", "");
            assertThat(source.guarantee(new Settings(settings))).isEqualTo(Guarantee.EXACTLY_ONCE);
            try (var harness = new SourceHarness(source, "lines", settings)) {
                try (SourceRun run = harness.task()) {
                    run.bring(records -> records.size() == 2);
                }
                Files.writeString(file, "three\n", StandardOpenOption.APPEND);
                try (SourceRun run = harness.task()) {
                    run.bring(records -> records.size() == 3);
                }
                assertThat(values(harness.records())).containsExactly("one", "two", "three");
                assertThat(harness.positions())
                        .containsExactly(
                                Map.entry("{\"filename\":\"" + file + "\"}", "{\"position\":14}"));
            }
        }
    }

    @Test
    void sinkWritesWhatTransformsLeave() throws Exception {
        Path file = folder.resolve("out.txt");
        try (var dropped = new DroppedConnectors(folder.resolve("plugins")).withFiles()) {
            Map<String, String> settings =
                    Map.of(
                            "file", file.toString(),
                            "transforms", "only,one",
                            "transforms.only.type", "Filter",
                            "transforms.only.predicate", "empty",
                            "transforms.one.type",
                                    "org.apache.kafka.connect.transforms.ExtractField$Value",
                            "transforms.one.field", "text",
                            "offset.flush.interval.ms", "1",
                            "predicates", "empty",
                            "predicates.empty.type", "RecordIsTombstone");
            try (var harness =
                            new SinkHarness(
                                    dropped.sink("FileStreamSink"), "out", settings, "lines");
                    SinkRun run = harness.task()) {
                harness.append(0, 0, null, "{\"text\":\"one\"}".getBytes(UTF_8));
                harness.append(0, 1, "gone", null);
                harness.append(1, 0, null, "{\"text\":\"two\"}".getBytes(UTF_8));
                run.start();
                run.finish();
            }
        }
        assertThat(Files.readAllLines(file)).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void onlyPlainConvertersGetTheClearingOfARetainedMessage() throws Exception {
        try (var dropped = new DroppedConnectors(folder.resolve("plugins")).withFiles()) {
            var sink = dropped.sink("FileStreamSink");
            assertThat(sink.retainedClear(new Settings(Map.of()))).isEqualTo(RetainedClear.SKIP);
            assertThat(
                            sink.retainedClear(
                                    new Settings(Map.of("value.converter", "StringConverter"))))
                    .isEqualTo(RetainedClear.DELIVER);
        }
    }
}
