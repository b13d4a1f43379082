// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A format of this plugin in a connector of another one, behind transforms. */
final class EndToEndTest {
    private static final String SETTINGS =
            """
            {"path": "out", "value.format": "json-schema",
             "value.format.schema": "%s",
             "errors.tolerance": "all",
             "transforms": "note", "transforms.note.type": "InsertField",
             "transforms.note.topic.field": "from"}\
            """;

    @TempDir private Path data;

    @Test
    void recordsOfASchemaToAFile() throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-file", "formats")) {
            broker.topic("orders", 1);
            assertThatThrownBy(
                            () ->
                                    broker.connector(
                                            "c",
                                            "connector-file",
                                            "orders",
                                            SETTINGS.formatted("{")))
                    .hasMessageContaining(
                            "value.format: json-schema: schema is not a valid JSON Schema");
            broker.connector(
                    "c",
                    "connector-file",
                    "orders",
                    SETTINGS.formatted("{\\\"required\\\": [\\\"id\\\"]}"));
            broker.produce("orders", null, "{\"id\": 1}");
            broker.produce("orders", null, "{\"it\": 2}");
            broker.produce("orders", null, "{\"id\": 3}");
            Path file = data.resolve("connector-file/out/orders-0-00000000000000000000.jsonl");
            ConnectorBroker.await(
                    () ->
                            Files.readAllLines(file)
                                    .equals(
                                            List.of(
                                                    "{\"id\":1,\"from\":\"orders\"}",
                                                    "{\"id\":3,\"from\":\"orders\"}")),
                    () -> file + " has other lines");
        }
    }
}
