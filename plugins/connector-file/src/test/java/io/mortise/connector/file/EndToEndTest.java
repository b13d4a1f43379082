// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.ConnectorBroker;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Through a whole broker. */
final class EndToEndTest {
    @TempDir private Path data;

    private List<String> written() throws IOException {
        Path folder = data.resolve("connector-file/out");
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(Files::isRegularFile)
                    .sorted()
                    .flatMap(
                            file -> {
                                try {
                                    return Files.readAllLines(file).stream();
                                } catch (IOException e) {
                                    throw new IllegalStateException(e);
                                }
                            })
                    .toList();
        }
    }

    private void awaitWritten(String... lines) {
        ConnectorBroker.await(
                () -> written().equals(List.of(lines)), () -> "not written: " + List.of(lines));
    }

    @Test
    void mqttAndKafkaToAFileAcrossARestart() throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-file")) {
            broker.topic("orders", 1);
            assertThatThrownBy(() -> broker.connector("f", "connector-file", "orders", "{}"))
                    .hasMessageContaining("path");
            broker.connector("f", "connector-file", "orders", "{\"path\": \"out\"}");
            broker.publish("orders/1", "{\"id\": 1}");
            broker.produce("orders", "2", "{\"id\": 2}");
            awaitWritten("{\"id\":1}", "{\"id\":2}");
        }
        try (var broker = ConnectorBroker.start(data, "connector-file")) {
            broker.produce("orders", "3", "{\"id\": 3}");
            awaitWritten("{\"id\":1}", "{\"id\":2}", "{\"id\":3}");
            broker.produce("orders", "4", "no JSON");
            assertThat(broker.awaitState("f", "FAILED").toString())
                    .contains("orders-0 offset 3: the value is not valid JSON");
        }
    }

    @Test
    void waitsAtAnAbandonedTransactionUntilItsTimeOut() throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-file")) {
            broker.topic("orders", 1);
            broker.connector("f", "connector-file", "orders", "{\"path\": \"out\"}");
            try (var producer = broker.beginTransaction("orders", "1", "{\"id\": 1}", 1_000)) {
                broker.publish("orders/2", "{\"id\": 2}");

                awaitWritten("{\"id\":2}");
                assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
            }
        }
    }

    /** With a transform that drops lines. */
    @Test
    void aFileToATopicAcrossARestart() throws Exception {
        Path log = data.resolve("connector-file/in.log");
        Files.createDirectories(log.getParent());
        Files.writeString(log, "one\ndebug\ntwo\n");
        try (var broker = ConnectorBroker.start(data, "connector-file")) {
            broker.topic("lines", 1);
            broker.connector(
                    "f",
                    "connector-file",
                    "",
                    """
                    {"type": "source", "path": "in.log", "topic": "lines", "format": "text",
                     "transforms": "whole,quiet",
                     "transforms.whole.type": "HoistField", "transforms.whole.field": "line",
                     "transforms.quiet.type": "Filter", "transforms.quiet.predicate": "debug",
                     "predicates": "debug", "predicates.debug.type": "FieldMatches",
                     "predicates.debug.field": "line", "predicates.debug.pattern": "debug"}\
                    """);
            assertThat(broker.read("lines", 2)).hasSize(2);
        }
        Files.writeString(log, "three\n", StandardOpenOption.APPEND);
        try (var broker = ConnectorBroker.start(data, "connector-file")) {
            assertThat(broker.read("lines", 3))
                    .extracting(ConsumerRecord::value)
                    .containsExactly(
                            "{\"line\":\"one\"}", "{\"line\":\"two\"}", "{\"line\":\"three\"}");
        }
    }

    @Test
    void linesThatDoNotFitBecomeDeadLetters() throws Exception {
        Path log = data.resolve("connector-file/in.log");
        Files.createDirectories(log.getParent());
        Files.writeString(log, "no JSON\n1\n12345678901234567\n");
        try (var broker = ConnectorBroker.start(data, "connector-file")) {
            broker.topic("lines", 1);
            broker.topic("dead", 1);
            broker.connector(
                    "f",
                    "connector-file",
                    "",
                    """
                    {"type": "source", "path": "in.log", "topic": "lines", "line.max.bytes": "16",
                     "errors.tolerance": "all", "errors.deadletterqueue.topic.name": "dead"}
                    """);
            assertThat(broker.read("dead", 2))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("no JSON", "12345678901234567");
            assertThat(broker.read("lines", 1))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("1");
        }
    }
}
