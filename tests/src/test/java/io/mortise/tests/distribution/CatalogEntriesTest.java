// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Every entry of the catalogue installs, and its connectors get as far as connecting. Camel's
 * entries are left to the deep {@code KameletStartsTest} and {@code ConnectorCrashesTest}.
 */
@Tag("system")
class CatalogEntriesTest {
    private static final String HOST = "connector-kafka-connect";
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final String DEBEZIUM =
            """
            {"connector.class": "$TYPE", "topic.prefix": "$NAME",
             "database.hostname": "127.0.0.1", "database.port": "$PORT", "database.user": "u",
             "database.password": "p", "database.dbname": "d", "database.names": "d",
             "schema.history.internal": "io.debezium.relational.history.MemorySchemaHistory"}
            """;

    @TempDir private Path folder;

    @Test
    void everyEntryInstallsAndStarts() throws Exception {
        try (var broker = new BrokerProcess(folder)) {
            broker.start();
            broker.command("plugin", "install", HOST);
            String jars = ConnectorArchive.catalogJars().toString();
            JsonNode entries =
                    JSON.readTree(broker.command("connector", "catalog", "-o", "json"))
                            .path("entries");
            assertThat(entries).isNotEmpty();
            List<String> connectors = new ArrayList<>();
            for (JsonNode entry : entries) {
                String name = entry.path("name").asText();
                if (name.startsWith("camel-")) {
                    continue;
                }
                assertThat(broker.command("connector", "install", name, "--from", jars))
                        .contains("is installed");
                for (JsonNode type : entry.path("types")) {
                    String connector = name + "-" + connectors.size();
                    create(broker, connector, type.path("type").asText());
                    connectors.add(connector);
                }
            }
            for (String connector : connectors) {
                Await.until(
                        "the refused connection of " + connector,
                        () -> status(broker, connector).contains("refused"));
            }
        }
    }

    private void create(BrokerProcess broker, String name, String type) throws Exception {
        Path file =
                Files.writeString(
                        folder.resolve(name + ".json"),
                        DEBEZIUM.replace("$TYPE", type)
                                .replace("$NAME", name)
                                .replace("$PORT", String.valueOf(FreePorts.next())));
        broker.command("connector", "create", name, "--plugin", HOST, "--config", file.toString());
    }

    private static String status(BrokerProcess broker, String name) {
        try {
            return broker.command("connector", "status", name);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
