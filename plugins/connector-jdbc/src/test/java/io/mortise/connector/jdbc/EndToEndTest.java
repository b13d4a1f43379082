// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Into tables and out of them, through a broker. */
@Tag("system")
@Tag("no-rerun")
class EndToEndTest {
    private static final int MESSAGES = 300;

    @Test
    void messagesAreInTheTableOnceThoughBrokerAndMySqlEndInTheMiddle(@TempDir Path data)
            throws Exception {
        TestDatabase mysql = TestDatabase.of(Kind.MYSQL);
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-jdbc")) {
            broker.topic("readings", 3);
            broker.connector(
                    "readings",
                    "connector-jdbc",
                    "readings",
                    """
                    {"connection.url": "%s", "connection.user": "shop", "insert.mode": "insert",
                     "auto.create": true}\
                    """
                            .formatted(mysql.url()));
            publish(broker, 0, MESSAGES / 3);
            awaitRows(mysql, "readings", MESSAGES / 3);
            mysql.kill();
            publish(broker, MESSAGES / 3, 2 * MESSAGES / 3);
        }
        mysql.start();
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-jdbc")) {
            publish(broker, 2 * MESSAGES / 3, MESSAGES);
            awaitRows(mysql, "readings", MESSAGES);
            broker.awaitState("readings", "RUNNING");
        }
        List<String> expected = IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList();
        assertThat(mysql.rows("SELECT n FROM readings ORDER BY n")).isEqualTo(expected);
    }

    /** The broker ends between two halves of the rows. */
    @Test
    void rowsOfMySqlAreInPostgreSqlOnceThoughTheBrokerEndsInTheMiddle(@TempDir Path data)
            throws Exception {
        TestDatabase mysql = TestDatabase.of(Kind.MYSQL);
        TestDatabase postgres = TestDatabase.of(Kind.POSTGRESQL);
        mysql.execute("CREATE TABLE parts (id bigint PRIMARY KEY, price decimal(12,4))");
        postgres.execute("CREATE TABLE parts (id bigint, price decimal(12,4))");
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-jdbc")) {
            broker.topic("parts", 2);
            broker.connector(
                    "from-mysql",
                    "connector-jdbc",
                    "",
                    """
                    {"type": "source", "connection.url": "%s", "connection.user": "shop",
                     "table.whitelist": "parts", "poll.interval.ms": 20,
                     "timestamp.delay.interval.ms": 0}\
                    """
                            .formatted(mysql.url()));
            broker.connector(
                    "to-postgres",
                    "connector-jdbc",
                    "parts",
                    """
                    {"connection.url": "%s", "connection.user": "shop", "insert.mode": "insert"}\
                    """
                            .formatted(postgres.url()));
            insertParts(mysql, 0, 2_000);
            awaitRows(postgres, "parts", 2_000);
            insertParts(mysql, 2_000, 4_000);
        }
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-jdbc")) {
            insertParts(mysql, 4_000, 5_000);
            awaitRows(postgres, "parts", 5_000);
            broker.awaitState("from-mysql", "RUNNING");
        }
        String all = "SELECT id, price FROM parts ORDER BY id";
        assertThat(postgres.rows(all)).isEqualTo(mysql.rows(all));
    }

    @Test
    void topicsWithDotsAreRoutedToTablesThatExist(@TempDir Path data) throws Exception {
        TestDatabase postgres = TestDatabase.of(Kind.POSTGRESQL);
        postgres.execute("CREATE TABLE routed (n int)");
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-jdbc")) {
            broker.publish("shop.public.routed", "{\"n\": 1}");
            broker.connector(
                    "routed",
                    "connector-jdbc",
                    "",
                    """
                    {"connection.url": "%s", "connection.user": "shop", "insert.mode": "insert",
                     "topics.regex": "shop[.].*", "transforms": "r", "transforms.r.type": "RegexRouter",
                     "transforms.r.regex": ".*[.](.*)", "transforms.r.replacement": "$1"}\
                    """
                            .formatted(postgres.url()));
            awaitRows(postgres, "routed", 1);
        }
    }

    private static void insertParts(TestDatabase database, int from, int to) throws Exception {
        database.execute(
                "INSERT INTO parts VALUES "
                        + IntStream.range(from, to)
                                .mapToObj(it -> "(" + it + ", " + it + ".1230)")
                                .collect(Collectors.joining(",")));
    }

    private static void publish(ConnectorBroker broker, int from, int to) {
        for (int i = from; i < to; i++) {
            broker.publish("readings/device" + i % 7, "{\"n\": " + i + ", \"ok\": true}");
        }
    }

    private static void awaitRows(TestDatabase database, String table, int count) {
        ConnectorBroker.await(
                () -> database.rows("SELECT COUNT(*) FROM " + table).equals(List.of("" + count)),
                () -> "there are no " + count + " rows");
    }
}
