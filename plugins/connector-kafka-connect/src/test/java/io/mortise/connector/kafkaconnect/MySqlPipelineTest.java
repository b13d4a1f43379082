// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.MySqlServer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Debezium's connectors between two tables of MySQL, and of MariaDB. */
@Tag("deep")
final class MySqlPipelineTest {
    private static final String PLUGIN = "connector-kafka-connect";

    @TempDir Path folder;

    private static String json(String... pairs) throws Exception {
        Map<String, String> all = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            all.put(pairs[i], pairs[i + 1]);
        }
        return new ObjectMapper().writeValueAsString(all);
    }

    private static Connection connect(MySqlServer server) throws Exception {
        return DriverManager.getConnection(
                "jdbc:mariadb://127.0.0.1:"
                        + server.port()
                        + "/?user=root&allowPublicKeyRetrieval=true");
    }

    private static void execute(MySqlServer server, String... statements) throws Exception {
        try (Connection connection = connect(server);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static List<String> copies(MySqlServer server) throws Exception {
        List<String> rows = new ArrayList<>();
        try (Connection connection = connect(server);
                Statement statement = connection.createStatement();
                ResultSet result =
                        statement.executeQuery("SELECT id, text FROM shop.copy ORDER BY id")) {
            while (result.next()) {
                rows.add(result.getString(1) + "|" + result.getString(2));
            }
        }
        return rows;
    }

    @Test
    void mysql() throws Exception {
        ConnectorArchive.drop("debezium-connector-mysql", plugins());
        try (MySqlServer server = MySqlServer.mysql()) {
            copies(server, "io.debezium.connector.mysql.MySqlConnector");
        }
    }

    @Test
    void mariadb() throws Exception {
        ConnectorArchive.drop("debezium-connector-mariadb", plugins());
        try (MySqlServer server = MySqlServer.mariadb()) {
            copies(server, "io.debezium.connector.mariadb.MariaDbConnector");
        }
    }

    private Path plugins() {
        return folder.resolve("data").resolve(PLUGIN);
    }

    private void copies(MySqlServer server, String source) throws Exception {
        ConnectorArchive.drop("debezium-connector-jdbc", plugins());
        execute(
                server,
                "CREATE DATABASE shop",
                "CREATE TABLE shop.item (id bigint PRIMARY KEY, text varchar(100))",
                "INSERT INTO shop.item VALUES (0, 'first'), (1, 'second')");
        try (ConnectorBroker broker = ConnectorBroker.start(folder.resolve("data"), PLUGIN)) {
            broker.connector(
                    "source",
                    PLUGIN,
                    "",
                    json(
                            "connector.class", source,
                            "key.converter", "JsonConverter",
                            "value.converter", "JsonConverter",
                            "database.hostname", "127.0.0.1",
                            "database.port", Integer.toString(server.port()),
                            "database.user", "root",
                            "database.password", "",
                            "database.server.id", "4711",
                            "database.include.list", "shop",
                            "table.include.list", "shop.item",
                            "topic.prefix", "db",
                            "schema.history.internal.kafka.bootstrap.servers", broker.bootstrap(),
                            "schema.history.internal.kafka.topic", "history"));
            broker.connector(
                    "sink",
                    PLUGIN,
                    "db.shop.item",
                    json(
                            "connector.class", "JdbcSink",
                            "key.converter", "JsonConverter",
                            "value.converter", "JsonConverter",
                            "connection.url", server.url("shop"),
                            "connection.username", "root",
                            "connection.password", "",
                            "insert.mode", "upsert",
                            "delete.enabled", "true",
                            "primary.key.mode", "record_key",
                            "schema.evolution", "basic",
                            "collection.name.format", "copy"));
            awaitCopies(server, broker, List.of("0|first", "1|second"));
            execute(
                    server,
                    "INSERT INTO shop.item VALUES (2, 'third')",
                    "DELETE FROM shop.item WHERE id = 0",
                    "UPDATE shop.item SET text = 'changed' WHERE id = 1");
            awaitCopies(server, broker, List.of("1|changed", "2|third"));
        }
    }

    private static void awaitCopies(MySqlServer server, ConnectorBroker broker, List<String> rows) {
        ConnectorBroker.await(
                () -> copies(server).equals(rows),
                () -> {
                    try {
                        return "source "
                                + broker.status("source")
                                + " sink "
                                + broker.status("sink");
                    } catch (Exception e) {
                        return e.toString();
                    }
                });
    }
}
