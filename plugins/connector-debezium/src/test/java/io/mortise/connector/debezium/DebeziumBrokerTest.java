// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.MySqlServer;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;

/** From a real database through the broker to a Kafka consumer. */
@Tag("system")
class DebeziumBrokerTest {
    private static final String PLUGIN = "connector-debezium";

    @TempDir private Path data;

    private static List<String> texts(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(it -> it.key() + " " + it.value()).toList();
    }

    /** Broker and database are stopped in the middle: each change comes once. */
    @Test
    void postgresql() throws Exception {
        try (var server = new PostgresServer()) {
            server.execute("CREATE TABLE item (id int PRIMARY KEY, price numeric(9,2), day date)");
            server.execute("INSERT INTO item VALUES (1, 1.10, '2026-02-28')");
            String port = server.url().replaceAll(".*:([0-9]+)/.*", "$1");
            String settings =
                    """
                    {"type": "postgresql", "database.hostname": "127.0.0.1", "database.port": %s,
                     "database.user": "%s", "database.dbname": "postgres", "unwrap": true}
                    """
                            .formatted(port, server.user());
            try (var broker = ConnectorBroker.start(data, PLUGIN)) {
                broker.connector("shop", PLUGIN, "", settings);
                ConnectorBroker.await(
                        () -> broker.status("shop").toString().contains("wal_level = logical"),
                        () -> "nothing is said of wal_level");
                server.execute("ALTER SYSTEM SET wal_level = logical");
                server.stop();
                server.start();
                broker.request("POST", "/connectors/shop/restart", null);
                broker.read("shop.public.item", 1);
                server.execute("INSERT INTO item VALUES (2, 2.20, '2026-03-01')");
                broker.read("shop.public.item", 2);
            }
            server.execute("UPDATE item SET price = 3 WHERE id = 2");
            try (var broker = ConnectorBroker.start(data, PLUGIN)) {
                broker.read("shop.public.item", 3);
                server.stop();
                server.start();
                server.execute("DELETE FROM item WHERE id = 1");
                assertThat(texts(broker.read("shop.public.item", 4)))
                        .containsExactlyInAnyOrder(
                                "{\"id\":1} {\"id\":1,\"price\":1.10,\"day\":\"2026-02-28Z\"}",
                                "{\"id\":2} {\"id\":2,\"price\":2.20,\"day\":\"2026-03-01Z\"}",
                                "{\"id\":2} {\"id\":2,\"price\":3.00,\"day\":\"2026-03-01Z\"}",
                                "{\"id\":1} null");
            }
        }
    }

    /** Its driver is brought by the user. */
    @Test
    void mysql() throws Exception {
        var driver = new com.mysql.cj.jdbc.Driver();
        var root = new Properties();
        root.setProperty("user", "root");
        try (var server = MySqlServer.mysql();
                Connection connection = driver.connect(server.url(""), root);
                Statement statement = connection.createStatement();
                var broker = ConnectorBroker.start(data, PLUGIN)) {
            statement.execute("CREATE DATABASE shop");
            statement.execute("CREATE TABLE shop.item (id int PRIMARY KEY, name varchar(9))");
            statement.execute("INSERT INTO shop.item VALUES (1, 'tea')");
            broker.connector(
                    "changes",
                    PLUGIN,
                    "",
                    """
                    {"type": "mysql", "database.hostname": "127.0.0.1", "database.port": %d,
                     "database.user": "root", "database.server.id": 7,
                     "database.include.list": "shop"}
                    """
                            .formatted(server.port()));
            Path drivers = data.resolve(PLUGIN).resolve("drivers");
            ConnectorBroker.await(
                    () -> broker.status("changes").toString().contains(drivers.toString()),
                    () -> "nothing is said of the driver");
            Files.createDirectories(drivers);
            Path jar =
                    Path.of(
                            driver.getClass()
                                    .getProtectionDomain()
                                    .getCodeSource()
                                    .getLocation()
                                    .toURI());
            Files.copy(jar, drivers.resolve("mysql.jar"));
            broker.request("POST", "/connectors/changes/restart", null);
            broker.read("changes.shop.item", 1);
            statement.execute("UPDATE shop.item SET name = 'milk'");
            assertThat(broker.read("changes.shop.item", 2).getLast().value())
                    .contains(
                            "\"before\":{\"id\":1,\"name\":\"tea\"}",
                            "\"after\":{\"id\":1,\"name\":\"milk\"}",
                            "\"op\":\"u\"");
        }
    }

    @Test
    void mongodb() throws Exception {
        try (var server = new MongoReplicaSet();
                var broker = ConnectorBroker.start(data, PLUGIN)) {
            server.items().insertOne(new Document("_id", 1).append("name", "tea"));
            broker.connector(
                    "documents",
                    PLUGIN,
                    "",
                    """
                    {"type": "mongodb", "mongodb.connection.string": "%s",
                     "collection.include.list": "shop.item", "unwrap": true}
                    """
                            .formatted(server.uri()));
            broker.read("documents.shop.item", 1);
            server.items().deleteOne(new Document("_id", 1));
            assertThat(texts(broker.read("documents.shop.item", 2)))
                    .containsExactly(
                            "{\"_id\": 1} {\"_id\": 1, \"name\": \"tea\"}", "{\"_id\": 1} null");
        }
    }

    @Test
    void namesWrongSettings() throws Exception {
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            assertThatThrownBy(
                            () ->
                                    broker.connector(
                                            "wrong",
                                            PLUGIN,
                                            "",
                                            """
                                            {"type": "postgresql", "database.hostname": "localhost",
                                             "database.usr": "x", "database.dbname": "shop",
                                             "offset.storage": "x", "snapshot.mode": "never"}
                                            """))
                    .hasMessageContainingAll(
                            "database.usr",
                            "did you mean 'database.user'",
                            "the broker keeps positions",
                            "no_data");
        }
    }
}
