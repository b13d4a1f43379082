// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.SharedServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Change capture brings the dates of MySQL and MariaDB that the calendar lacks as their text. */
@Tag("deep")
class ZeroDatesTest {
    private static final String COLUMNS =
            " (id int, k date, a date, b datetime, c datetime(3) NOT NULL, d timestamp(2) NULL,"
                    + " e time(1), PRIMARY KEY (id, k))";

    /** The SQL values of each row after its id, and the JSON that they become. */
    private static final String[][] ROWS = {
        {
            "0, 0, 0, 0, 0, NULL",
            "'k':'0000-00-00','a':'0000-00-00','b':'0000-00-00T00:00:00',"
                    + "'c':'0000-00-00T00:00:00.000','d':'0000-00-00T00:00:00.00Z','e':null}"
        },
        {
            "'2026-00-05', '2026-03-00', '2026-00-05 01:02:03', '2026-03-00 23:59:59.12', NULL,"
                    + " NULL",
            "'k':'2026-00-05','a':'2026-03-00','b':'2026-00-05T01:02:03',"
                    + "'c':'2026-03-00T23:59:59.120','d':null,'e':null}"
        },
        {
            "'2026-02-31', '2026-04-31', '2026-02-29 10:00', '2026-11-31 10:00', NULL, NULL",
            "'k':'2026-02-31','a':'2026-04-31','b':'2026-02-29T10:00:00',"
                    + "'c':'2026-11-31T10:00:00.000','d':null,'e':null}"
        },
        {
            "'0000-01-02', NULL, NULL, '0000-12-31 10:00:00.5', NULL, NULL",
            "'k':'0000-01-02Z','a':null,'b':null,'c':'0000-12-31T10:00:00.5Z','d':null,'e':null}"
        },
        {
            "'2024-02-29', '9999-12-31', '2024-02-29 10:00', '9999-12-31 23:59:59.999',"
                    + " '2026-01-02 03:04:05.06', '-25:00:01.5'",
            "'k':'2024-02-29Z','a':'9999-12-31Z','b':'2024-02-29T10:00:00Z',"
                + "'c':'9999-12-31T23:59:59.999Z','d':'2026-01-02T03:04:05.06Z','e':'-25:00:01.5'}"
        }
    };

    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private final Pipelines pipelines = SHARED.server();

    @AfterEach
    void deleteConnectors() throws Exception {
        pipelines.deleteConnectors();
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, dates_mysql, false, ''",
        "MYSQL, dates_compressed, true, 2",
        "MARIADB, dates_mariadb, false, ''"
    })
    void theFirstCopyAndTheChangesAreExact(
            Store store, String table, boolean compressed, String fetchSize) throws Exception {
        pipelines.execute(store, "CREATE TABLE " + table + COLUMNS);
        change(store, false, insert(table, 10));
        String topic =
                fetchSize.isEmpty()
                        ? pipelines.capture(store, table, "unwrap=false")
                        : pipelines.capture(
                                store, table, "unwrap=false", "snapshot.fetch.size=" + fetchSize);
        pipelines.broker.read(topic, ROWS.length);
        change(store, compressed, insert(table, 20));
        change(store, compressed, "DELETE FROM " + table + " WHERE id >= 20");

        List<String> values = new ArrayList<>();
        for (var record : pipelines.broker.read(topic, 4 * ROWS.length)) {
            if (record.value() != null) {
                values.add(record.value().replace('"', '\''));
            }
        }
        assertThat(values).hasSize(3 * ROWS.length);
        for (int i = 0; i < values.size(); i++) {
            assertThat(values.get(i)).contains(ROWS[i % ROWS.length][1]);
        }
        assertThat(pipelines.broker.status(table).path("rejected").asLong()).isZero();
    }

    @Test
    void theOldFormatOfDatetimeIsExact() throws Exception {
        pipelines.execute(
                Store.MARIADB,
                "SET GLOBAL mysql56_temporal_format = OFF",
                "CREATE TABLE dates_old (id int PRIMARY KEY, a datetime, b datetime)",
                "SET GLOBAL mysql56_temporal_format = ON",
                "INSERT INTO dates_old VALUES (1, '2026-00-05 01:02:03', '2026-12-31 23:59:58')");
        String topic = pipelines.capture(Store.MARIADB, "dates_old");
        pipelines.broker.read(topic, 1);
        pipelines.execute(Store.MARIADB, "INSERT INTO dates_old SELECT 2, a, b FROM dates_old");
        assertThat(pipelines.broker.read(topic, 2).getLast().value().replace('"', '\''))
                .isEqualTo("{'id':2,'a':'2026-00-05T01:02:03','b':'2026-12-31T23:59:58Z'}");
    }

    @Test
    void aDateColumnOfASinkRejectsTheText() throws Exception {
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE dates_sent (id int PRIMARY KEY, a date)",
                "INSERT INTO dates_sent VALUES (1, 0), (2, '2026-01-02')");
        pipelines.connector(
                "dates_sink",
                Store.MYSQL,
                pipelines.capture(Store.MYSQL, "dates_sent"),
                "errors.tolerance=all",
                "table.name.format=dates_received",
                "auto.create=true",
                "pk.fields=id");
        pipelines.awaitRejected("dates_sink", 1);
        pipelines.awaitRows(Store.MYSQL, "SELECT a FROM dates_received", "2026-01-02");
    }

    @Test
    void aModeThatCannotHoldThemReportsTheFirstCopyAndTheChanges() throws Exception {
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE dates_numeric (id int PRIMARY KEY, a date)",
                "INSERT INTO dates_numeric VALUES (1, 0)");
        String topic =
                pipelines.capture(
                        Store.MYSQL,
                        "dates_numeric",
                        "time.precision.mode=connect",
                        "errors.tolerance=all");
        pipelines.awaitRejected("dates_numeric", 1);
        pipelines.execute(
                Store.MYSQL, "INSERT INTO dates_numeric VALUES (2, 0), (3, 0), (4, '1970-01-03')");
        assertThat(pipelines.broker.read(topic, 4))
                .extracting(it -> it.value().replaceAll(".*:|}", ""))
                .containsExactly("null", "null", "null", "2");
        pipelines.awaitRejected("dates_numeric", 2);
        assertThat(pipelines.broker.status("dates_numeric").path("lastRejected").toString())
                .contains(
                        "column a of shop.dates_numeric is copied",
                        "column a of shop.dates_numeric has a date");
    }

    @Test
    void aSnapshotQueryOfTheUserIsReported() throws Exception {
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE dates_selected (id int PRIMARY KEY, a datetime)",
                "INSERT INTO dates_selected VALUES (1, 0), (2, 0)");
        String topic =
                pipelines.capture(
                        Store.MYSQL,
                        "dates_selected",
                        "snapshot.select.statement.overrides=shop.dates_selected",
                        "snapshot.select.statement.overrides.shop.dates_selected=SELECT * FROM"
                                + " shop.dates_selected");
        pipelines.broker.read(topic, 2);
        pipelines.awaitRejected("dates_selected", 1);
        assertThat(pipelines.broker.status("dates_selected").path("lastRejected").toString())
                .contains("column a of shop.dates_selected is copied");
    }

    private static String insert(String table, int firstId) {
        List<String> rows = new ArrayList<>();
        for (String[] row : ROWS) {
            rows.add("(" + (firstId + rows.size()) + ", " + row[0] + ")");
        }
        return "INSERT INTO " + table + " VALUES " + String.join(", ", rows);
    }

    /** Runs a statement, and checks that the server compressed it if that was requested. */
    private void change(Store store, boolean compressed, String sql) throws Exception {
        try (Connection connection = pipelines.connect(store);
                Statement statement = connection.createStatement()) {
            statement.execute("SET sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00'");
            if (!compressed) {
                statement.execute(sql);
                return;
            }
            String events;
            try (ResultSet end = statement.executeQuery("SHOW BINARY LOG STATUS")) {
                assertThat(end.next()).isTrue();
                events = "SHOW BINLOG EVENTS IN '" + end.getString(1) + "' FROM " + end.getLong(2);
            }
            statement.execute("SET binlog_transaction_compression = ON");
            statement.execute(sql);
            List<String> types = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery(events)) {
                while (rows.next()) {
                    types.add(rows.getString("Event_type"));
                }
            }
            assertThat(types).contains("Transaction_payload");
        }
    }
}
