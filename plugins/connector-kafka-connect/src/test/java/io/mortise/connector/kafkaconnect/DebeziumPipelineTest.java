// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.testing.CannedServer;
import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Debezium's connectors as their makers publish them: from a table of PostgreSQL to another one.
 */
@Tag("deep")
final class DebeziumPipelineTest {
    private static final String PLUGIN = "connector-kafka-connect";
    private static final String ROWS = "SELECT id, text FROM copy ORDER BY id";

    @TempDir Path folder;

    private static String json(Map<String, String> settings, String... more) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        for (int i = 0; i < more.length; i += 2) {
            all.put(more[i], more[i + 1]);
        }
        return new ObjectMapper().writeValueAsString(all);
    }

    private ConnectorBroker start() throws Exception {
        return ConnectorBroker.start(folder.resolve("data"), PLUGIN);
    }

    private static void awaitCopies(PostgresServer server, ConnectorBroker broker, int count) {
        ConnectorBroker.await(
                () -> server.rows(ROWS).size() == count,
                () -> {
                    try {
                        return server.rows(ROWS)
                                + " "
                                + broker.status("source")
                                + " "
                                + broker.status("sink");
                    } catch (Exception e) {
                        return e.toString();
                    }
                });
    }

    @Test
    void tablesAreEqualAfterRestarts() throws Exception {
        Path plugins = folder.resolve("data").resolve(PLUGIN);
        ConnectorArchive.drop("debezium-connector-postgres", plugins);
        ConnectorArchive.drop("debezium-connector-jdbc", plugins);
        try (var server = new PostgresServer()) {
            server.execute("ALTER SYSTEM SET wal_level = logical");
            server.stop();
            server.start();
            server.execute("CREATE TABLE item (id bigint PRIMARY KEY, text varchar(100))");
            server.execute("INSERT INTO item VALUES (0, 'first'), (1, 'second')");
            server.execute("CREATE TABLE copy (id bigint PRIMARY KEY, text varchar(100))");
            Map<String, String> converters =
                    Map.of("key.converter", "JsonConverter", "value.converter", "JsonConverter");
            try (ConnectorBroker broker = start()) {
                broker.connector(
                        "source",
                        PLUGIN,
                        "",
                        json(
                                converters,
                                "connector.class",
                                "io.debezium.connector.postgresql.PostgresConnector",
                                "database.hostname",
                                "127.0.0.1",
                                "database.port",
                                server.url().replaceAll(".*:(\\d+)/.*", "$1"),
                                "database.user",
                                server.user(),
                                "database.password",
                                "none",
                                "database.dbname",
                                "postgres",
                                "table.include.list",
                                "public.item",
                                "plugin.name",
                                "pgoutput",
                                "topic.prefix",
                                "shop"));
                broker.connector(
                        "sink",
                        PLUGIN,
                        "shop.public.item",
                        json(
                                converters,
                                "connector.class",
                                "io.debezium.connector.jdbc.JdbcSinkConnector",
                                "connection.url",
                                server.url(),
                                "connection.username",
                                server.user(),
                                "connection.password",
                                "none",
                                "insert.mode",
                                "upsert",
                                "delete.enabled",
                                "true",
                                "primary.key.mode",
                                "record_key",
                                "collection.name.format",
                                "copy"));
                awaitCopies(server, broker, 2);
            }
            server.execute("INSERT INTO item VALUES (2, 'while nobody looked')");
            try (ConnectorBroker broker = start()) {
                awaitCopies(server, broker, 3);
                server.stop();
                server.start();
                server.execute("INSERT INTO item VALUES (3, 'fourth')");
                server.execute("DELETE FROM item WHERE id = 0");
                server.execute("UPDATE item SET text = 'changed' WHERE id = 1");
                List<String> changed = List.of("1|changed", "2|while nobody looked", "3|fourth");
                ConnectorBroker.await(
                        () -> server.rows(ROWS).equals(changed), () -> "the tables differ");
                assertThat(broker.read("shop.public.item", 7))
                        .as("nothing came twice: 4 rows, an update, a deletion and its tombstone")
                        .hasSize(7);
            }
        }
    }

    private static String capture(String address, String table, String... more) throws Exception {
        return json(
                Map.of(
                        "connector.class", "io.debezium.connector.postgresql.PostgresConnector",
                        "database.hostname", "127.0.0.1",
                        "database.port", address.replaceAll(".*:(\\d+).*", "$1"),
                        "database.user", "shop",
                        "database.dbname", "postgres",
                        "plugin.name", "pgoutput",
                        "publication.autocreate.mode", "filtered",
                        "table.include.list", "public." + table,
                        "slot.name", table,
                        "topic.prefix", table),
                more);
    }

    @Test
    void aSecondConnectorDoesNotTakeThePublication() throws Exception {
        ConnectorArchive.drop(
                "debezium-connector-postgres", folder.resolve("data").resolve(PLUGIN));
        try (var server = new PostgresServer();
                ConnectorBroker broker = start()) {
            server.execute("ALTER SYSTEM SET wal_level = logical");
            server.stop();
            server.start();
            for (String table : List.of("a", "b")) {
                server.execute("CREATE TABLE " + table + " AS SELECT 1 AS n");
            }
            broker.connector("a", PLUGIN, "", capture(server.url(), "a"));
            broker.read("a.public.a", 1);
            broker.connector("b", PLUGIN, "", capture(server.url(), "b"));
            assertThat(broker.awaitState("b", "FAILED").toString()).contains("publication.name");

            broker.connector("c", PLUGIN, "", capture(server.url(), "b", "publication.name", "b"));
            broker.read("b.public.b", 1);
            server.execute("INSERT INTO a VALUES (2)");
            assertThat(broker.read("a.public.a", 2).getLast().value()).contains("{\"n\":2}");
        }
    }

    @Test
    void aRowOfTwoGigabytesIsRefused() throws Exception {
        ConnectorArchive.drop(
                "debezium-connector-postgres", folder.resolve("data").resolve(PLUGIN));
        String login = "R\0\0\0\10\0\0\0\0" + "S\0\0\0\26server_version\0" + "15\0" + "Z\0\0\0\5I";
        String row = "D\177\377\377\360\0\1\177\377\377\346";
        try (var server = new CannedServer((login + row).getBytes(StandardCharsets.ISO_8859_1));
                ConnectorBroker broker = start()) {
            broker.connector(
                    "a", PLUGIN, "", capture(server.address(), "a", "database.sslmode", "disable"));
            ConnectorBroker.await(
                    () -> !broker.status("a").path("lastError").asText().isEmpty(),
                    () -> "the connector reports no error");
            assertThat(broker.status("a").path("lastError").asText()).contains("maxResultBuffer");
        }
    }

    @Test
    void unwrappingKeepsNullInAColumnWithADefault() throws Exception {
        ConnectorArchive.drop(
                "debezium-connector-postgres", folder.resolve("data").resolve(PLUGIN));
        try (var server = new PostgresServer();
                ConnectorBroker broker = start()) {
            server.execute("ALTER SYSTEM SET wal_level = logical");
            server.stop();
            server.start();
            server.execute("CREATE TABLE item (n int DEFAULT 10); INSERT INTO item VALUES (NULL)");
            broker.connector(
                    "source",
                    PLUGIN,
                    "",
                    json(
                            Map.of(
                                    "connector.class",
                                    "io.debezium.connector.postgresql.PostgresConnector",
                                    "database.hostname",
                                    "127.0.0.1",
                                    "database.port",
                                    server.rows("SHOW port").getFirst(),
                                    "database.user",
                                    server.user(),
                                    "database.dbname",
                                    "postgres",
                                    "plugin.name",
                                    "pgoutput",
                                    "topic.prefix",
                                    "shop",
                                    "transforms",
                                    "unwrap",
                                    "transforms.unwrap.type",
                                    "io.debezium.transforms.ExtractNewRecordState")));
            assertThat(broker.read("shop.public.item", 1).getFirst().value())
                    .isEqualTo("{\"n\":null}");
        }
    }
}
