// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.Drivers;
import io.mortise.connector.debezium.source.DebeziumConnector;
import io.mortise.connector.testing.MySqlServer;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.TcpProxy;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;

/** MySQL and MariaDB, with a driver that lies in a folder. */
abstract class BinlogSourceKit extends SourceConnectorTck {
    private static Database database;
    private static Driver driver;
    private static MySqlServer server;
    private static Drivers drivers;

    @TempDir private static Path folder;

    /** In each subclass before all tests. */
    static void use(Database kind, Driver connecting, MySqlServer running) throws Exception {
        database = kind;
        driver = connecting;
        server = running;
        Path jar =
                Path.of(
                        driver.getClass()
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        Files.copy(jar, folder.resolve("driver.jar"));
        drivers = new Drivers(folder);
        execute("CREATE DATABASE shop");
        execute("CREATE TABLE shop.item (id bigint PRIMARY KEY, text varchar(100))");
    }

    @AfterAll
    static void stopServer() throws Exception {
        drivers.close();
        server.close();
    }

    private static void execute(String... statements) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", "root");
        try (Connection connection = driver.connect(server.url(""), properties);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    @Override
    protected SourceConnector connector() {
        return new DebeziumConnector(database, drivers);
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of(
                "database.hostname", "127.0.0.1",
                "database.port", String.valueOf(server.port()),
                "database.user", "root",
                "database.server.id", "77",
                "database.include.list", "shop",
                "poll.interval.ms", "50",
                "unwrap", "true");
    }

    @Override
    protected void give(List<Long> numbers) throws Exception {
        Snapshots.awaitEnd();
        execute(
                "INSERT INTO shop.item VALUES "
                        + numbers.stream()
                                .map(it -> "(%d, 'record %d')".formatted(it, it))
                                .collect(joining(",")));
    }

    @Override
    protected void away() throws Exception {
        server.stop();
    }

    @Override
    protected void back() throws Exception {
        server.start();
    }

    @Test
    void aChangedPrimaryKeyArrivesWholeThoughTheTaskEndsBehindItsFirstRecord() throws Exception {
        execute("CREATE DATABASE other");
        execute("CREATE TABLE other.moved (id int PRIMARY KEY)");
        execute("INSERT INTO other.moved VALUES (1)");
        Map<String, String> settings = new HashMap<>(settings());
        settings.putAll(
                Map.of(
                        "database.include.list",
                        "other",
                        "unwrap",
                        "false",
                        "max.batch.size",
                        "1",
                        "poll.interval.ms",
                        "1000"));
        try (var harness = new SourceHarness(connector(), "moved", settings)) {
            try (SourceRun run = harness.task()) {
                run.bring(records -> has(records, "r"));
                execute("UPDATE other.moved SET id = 2");
                run.bring(records -> has(records, "d"));
            }
            try (SourceRun run = harness.task()) {
                run.bring(records -> has(records, "c"));
            }
        }
    }

    @Test
    void tinyintIsPublishedWithSixteenBits() throws Exception {
        execute("CREATE DATABASE tiny");
        execute("CREATE TABLE tiny.item (id tinyint PRIMARY KEY)");
        execute("INSERT INTO tiny.item VALUES (1)");
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("database.include.list", "tiny");
        settings.put("schemas.enable", "true");
        try (var harness = new SourceHarness(connector(), "tiny", settings);
                SourceRun run = harness.task()) {
            run.bring(records -> !ids(records).isEmpty());
            assertThat(harness.records())
                    .filteredOn(it -> it.topic().endsWith(".item"))
                    .extracting(it -> new String(it.value(), UTF_8))
                    .singleElement(STRING)
                    .contains("\"type\":\"int16\"");
        }
    }

    @Test
    void snapshotModeNeverReadsExistingRowsFromTheLog() throws Exception {
        execute("CREATE DATABASE logged");
        execute("CREATE TABLE logged.item (id int PRIMARY KEY)");
        execute("INSERT INTO logged.item VALUES (1)");
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("database.include.list", "logged");
        settings.put("snapshot.mode", "never");
        settings.put("unwrap", "false");
        try (var harness = new SourceHarness(connector(), "logged", settings);
                SourceRun run = harness.task()) {
            run.bring(records -> has(records, "c"));
            assertThat(has(harness.records(), "r")).isFalse();
        }
    }

    @Test
    void aConnectionThatEndsInsideATransactionRepeatsNoRow() throws Exception {
        execute("CREATE DATABASE cut");
        execute("CREATE TABLE cut.item (id int PRIMARY KEY, text varchar(10))");
        execute("INSERT INTO cut.item VALUES (1, '')");
        var armed = new AtomicBoolean(true);
        try (var proxy =
                new TcpProxy(
                        link ->
                                link.connect(server.port())
                                        .forward(TcpProxy.Filter.UNCHANGED, cutAfterMark(armed)))) {
            Map<String, String> settings = new HashMap<>(settings());
            settings.put("database.include.list", "cut");
            settings.put("database.port", String.valueOf(proxy.port()));
            settings.put("database.ssl.mode", database == Database.MYSQL ? "disabled" : "disable");
            try (var harness = new SourceHarness(connector(), "cut", settings);
                    SourceRun run = harness.task()) {
                run.bring(records -> !ids(records).isEmpty());
                Snapshots.awaitEnd();
                execute(
                        "BEGIN",
                        "INSERT INTO cut.item VALUES (2, '')",
                        "INSERT INTO cut.item VALUES (3, concat('MA', 'RK'))",
                        "INSERT INTO cut.item VALUES (4, '')",
                        "COMMIT");
                run.bring(records -> ids(records).contains("4"));

                assertThat(armed).isFalse();
                assertThat(ids(harness.records())).containsExactly("1", "2", "3", "4");
            }
        }
    }

    private static List<String> ids(List<SourceRecord> records) {
        return records.stream()
                .filter(it -> it.topic().endsWith(".item"))
                .map(it -> new String(it.value(), UTF_8).replaceAll("\\D", ""))
                .toList();
    }

    /** Forwards whole packets, and ends the connection once, after the one that has the mark. */
    private static TcpProxy.Filter cutAfterMark(AtomicBoolean armed) {
        var pending = new StringBuilder();
        return (bytes, count, to) -> {
            pending.append(new String(bytes, 0, count, ISO_8859_1));
            while (pending.length() >= 4) {
                int end =
                        4
                                + pending.charAt(0)
                                + (pending.charAt(1) << 8)
                                + (pending.charAt(2) << 16);
                if (pending.length() < end) {
                    return;
                }
                String packet = pending.substring(0, end);
                pending.delete(0, end);
                to.write(packet.getBytes(ISO_8859_1));
                if (packet.contains("MARK") && armed.getAndSet(false)) {
                    throw new IOException("the test ends the connection");
                }
            }
        };
    }

    private static boolean has(List<SourceRecord> records, String operation) {
        return records.stream()
                .anyMatch(
                        it ->
                                it.value() != null
                                        && new String(it.value(), UTF_8)
                                                .contains("\"op\":\"" + operation + "\""));
    }
}
