// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A query does not look rows up in a damaged table, unless it tolerates errors. */
class DamagedTableTest {
    private static final String PLUGIN = "connector-sql";
    private static final String SETTINGS =
            """
            {"sql": "SELECT lookup('sites', key).city FROM input", "output.topic": "%1$s", "errors.tolerance": "%1$s"}
            """;

    @TempDir private Path data;

    @Test
    void aQueryStopsAtADamagedRow() throws Exception {
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.request(
                    "POST",
                    "/topics",
                    """
                    {"name": "sites", "partitions": 1, "configs": {"cleanup.policy": "compact"}}
                    """);
            broker.topic("in", 1);
            broker.topic("all", 1);
            broker.produce("sites", "1", "{\"city\": \"Graz\"}");
            broker.produce("sites", "2", "{\"city\": \"Innsbruck\"}");
            broker.produce("sites", "3", "{\"city\": \"Linz\"}");
            broker.produce("in", "3", "{}");
        }
        damage("Innsbruck");
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.connector("strict", PLUGIN, "in", SETTINGS.formatted("none"));
            broker.connector("tolerant", PLUGIN, "in", SETTINGS.formatted("all"));

            assertThat(broker.awaitState("strict", "FAILED").path("lastError").asText())
                    .contains("offsets 1 to 1 of table sites-0 are damaged");
            assertThat(broker.read("all", 1).getFirst().value()).contains("Linz");
        }
    }

    private void damage(String text) throws IOException {
        try (Stream<Path> all = Files.walk(data.resolve("logs/segment"))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                String bytes = Files.readString(file, ISO_8859_1);
                if (bytes.contains(text)) {
                    Files.writeString(
                            file, bytes.replace(text, "?" + text.substring(1)), ISO_8859_1);
                }
            }
        }
    }
}
