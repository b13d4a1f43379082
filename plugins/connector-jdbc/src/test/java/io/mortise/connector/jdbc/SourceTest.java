// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Database;
import io.mortise.drivers.Drivers;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** What rows become records, and in which order. */
@Tag("system")
class SourceTest {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final Drivers DRIVERS = new Drivers(Path.of("none"));

    private final String table = "s" + NAMES.incrementAndGet();

    private SourceHarness harness(TestDatabase database, String... settings) {
        Map<String, String> all = new HashMap<>(database.settings());
        all.put("poll.interval.ms", "10");
        all.put("timestamp.delay.interval.ms", "0");
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            all.put(parts[0], parts[1]);
        }
        if (!all.containsKey("query") && !all.containsKey("table.blacklist")) {
            all.putIfAbsent("table.whitelist", table);
        }
        return new SourceHarness(new JdbcSourceConnector(DRIVERS), table, all);
    }

    /** Creates the test's table with rows. */
    private TestDatabase table(Kind kind, String columns, String rows) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        database.execute(
                "CREATE TABLE " + table + " (" + columns + ")",
                "INSERT INTO " + table + " VALUES " + rows);
        return database;
    }

    private static List<String> texts(SourceHarness harness) {
        return harness.records().stream()
                .map(record -> text(record.key()) + "=" + text(record.value()))
                .toList();
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "null" : new String(bytes, UTF_8);
    }

    private static void bring(SourceRun run, int count) throws Exception {
        run.bring(records -> records.size() >= count);
    }

    /** A row goes through a topic into a table of the same columns, and nothing is lost. */
    @Test
    void rowsOfPostgreSqlComeBackAsTheyWere() throws Exception {
        roundTrip(
                Kind.POSTGRESQL,
                "id text PRIMARY KEY, n smallint, big bigint, price numeric(10,2), exact numeric,"
                    + " ratio real, wide double precision, ok boolean, at timestamptz, local"
                    + " timestamp(3), day date, time time, doc jsonb, tags text[], grid int[], ip"
                    + " inet, raw bytea, nothing int",
                "('ü\"', 3, 9223372036854775807, 12.50, 12345678901234567890.1234567890, 0.1,"
                    + " 1e300, true, '2026-11-20 12:00:00+02', '2026-11-20 10:00:00.12',"
                    + " '2026-11-20', '10:00', '{\"x\": [1, 2.50]}', '{\"a,b\",NULL,\"\\\"\"}',"
                    + " '{{1,2},{3,4}}', '10.0.0.1', '\\x00ff', NULL), ('nan', 0, 0, 0, 'NaN',"
                    + " 'NaN', '-Infinity', false, NULL, NULL, NULL, NULL, NULL, '{}', NULL, NULL,"
                    + " NULL, 1)");
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void rowsOfMySqlComeBackAsTheyWere(Kind kind) throws Exception {
        roundTrip(
                kind,
                "id varchar(20) PRIMARY KEY, n tinyint unsigned, big bigint unsigned, price"
                    + " decimal(10,2), ratio float, wide double, ok boolean, flag bit(1), bits"
                    + " bit(8), at timestamp(3) NULL, local datetime(6), day date, time time(3),"
                    + " year year, doc json, mood enum('good','it''s'), raw blob, note longtext,"
                    + " nothing int",
                "('ü\"', 255, 18446744073709551615, 12.50, 0.1, 1e300, true, 1, 170,"
                        + " '2026-11-20 10:00:00.12', '2026-11-20 10:00:00.123456', '2026-11-20',"
                        + " '10:00', 2026, '{\"x\":[1,2.5]}', 'it''s', x'00ff', '\\\\ 😀', NULL)");
    }

    @Test
    void outputSettingsOfPostgreSqlChangeNoValue() throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute(
                "CREATE TABLE " + table + " (id int PRIMARY KEY, f float8, i interval, b bytea[])",
                "INSERT INTO "
                        + table
                        + " VALUES (1, 0.1::float8 + 0.2, '1 year -2 days',"
                        + " ARRAY['\\x00ff'::bytea])",
                "CREATE ROLE " + table + " LOGIN SUPERUSER",
                "ALTER ROLE " + table + " SET extra_float_digits = 0",
                "ALTER ROLE " + table + " SET intervalstyle = sql_standard",
                "ALTER ROLE " + table + " SET bytea_output = escape",
                "ALTER ROLE " + table + " SET datestyle = German");
        try (SourceHarness source = harness(database, "mode=bulk", "connection.user=" + table);
                SourceRun run = source.task()) {
            bring(run, 1);
            assertThat(text(source.records().getFirst().value()))
                    .isEqualTo(
                            "{\"id\":1,\"f\":0.30000000000000004,\"i\":\"1 year -2"
                                    + " days\",\"b\":[\"\\\\x00ff\"]}");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void eachRowIsReadOnceWhateverTheTypesOfItsKey(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        database.execute(
                "CREATE TABLE "
                        + table
                        + " (e enum('z', 'a'), f float, t bit(8), b varbinary(4),"
                        + " at timestamp NOT NULL DEFAULT '2026-01-01', PRIMARY KEY (e, f, t, b))",
                "INSERT INTO "
                        + table
                        + " (e, f, t, b) SELECT * FROM (SELECT 'z' e UNION SELECT 'a') e,"
                        + " (SELECT 0.1 f UNION SELECT 0.7) f, (SELECT 9 t UNION SELECT 170) t,"
                        + " (SELECT x'00ff' b UNION SELECT x'80' UNION SELECT x'fe01') b");
        try (SourceHarness source =
                        harness(
                                database,
                                "mode=timestamp",
                                "timestamp.column.name=at",
                                "batch.max.rows=1");
                SourceRun run = source.task()) {
            bring(run, 24);
            assertThat(texts(source)).hasSize(24).doesNotHaveDuplicates();
        }
    }

    /** Releases up to 0.5.0 stored a binary position as text, with U+FFFD for invalid bytes. */
    @Test
    void aBinaryPositionOfAnEarlierReleaseSkipsNoRow() throws Exception {
        TestDatabase mariadb =
                table(
                        Kind.MARIADB,
                        "b varbinary(4) PRIMARY KEY",
                        "('a'), ('b'), (x'6280'), (x'6281'), ('c')");
        try (Database database = Database.open(DRIVERS, mariadb.url(), "shop", "");
                PreparedStatement after =
                        database.connection()
                                .prepareStatement(
                                        "SELECT count(*) FROM " + table + " WHERE b > ?")) {
            Column column = database.describe(table).column("b");
            for (var remaining : Map.of("a", 4, "b\uFFFD", 3, "\\x6280", 2).entrySet()) {
                database.dialect().bindText(after, 1, column, remaining.getKey());
                try (ResultSet count = after.executeQuery()) {
                    count.next();
                    assertThat(count.getInt(1))
                            .as(remaining.getKey())
                            .isEqualTo(remaining.getValue());
                }
            }
        }
    }

    private void roundTrip(Kind kind, String columns, String rows) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        String copy = table + "copy";
        database.execute(
                "CREATE TABLE " + table + " (" + columns + ")",
                "CREATE TABLE " + copy + " (" + columns + ")",
                "INSERT INTO " + table + " VALUES " + rows);
        List<String> original = database.rows("SELECT * FROM " + table + " ORDER BY id");
        var settings = new HashMap<>(database.settings());
        settings.put("pk.fields", "id");
        try (SourceHarness source = harness(database, "mode=bulk");
                SourceRun from = source.task();
                SinkHarness sink =
                        new SinkHarness(new JdbcSinkConnector(DRIVERS), copy, settings, copy);
                SinkRun to = sink.task()) {
            bring(from, original.size());
            long offset = 0;
            for (SourceRecord record : source.records().subList(0, original.size())) {
                assertThat(record.topic()).isEqualTo(table);
                sink.append(0, offset++, text(record.key()), record.value());
            }
            to.finish();
        }
        assertThat(database.rows("SELECT * FROM " + copy + " ORDER BY id")).isEqualTo(original);
    }

    @ParameterizedTest
    @EnumSource
    void changedRowsComeAgainInTheOrderOfTheirTime(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        database.execute(
                "CREATE TABLE " + table + " (id int PRIMARY KEY, changed timestamp(6) NOT NULL)",
                "INSERT INTO "
                        + table
                        + " VALUES (1, '2026-01-01 10:00:00'), (2, '2026-01-01"
                        + " 10:00:00'), (3, '2026-01-01 10:00:00'), (4, '2026-01-01 09:00:00')");
        try (SourceHarness harness =
                harness(
                        database,
                        "mode=timestamp",
                        "timestamp.column.name=changed",
                        "batch.max.rows=2",
                        "topic=changes")) {
            try (SourceRun run = harness.task()) {
                run.start();
                run.commit(run.poll()); // ends between rows of the same time
            }
            try (SourceRun run = harness.task()) {
                bring(run, 4);
                database.execute(
                        "UPDATE "
                                + table
                                + " SET changed = '2026-01-01 11:00:00.000001' WHERE id = 2");
                bring(run, 5);
            }
            assertThat(harness.records())
                    .extracting(it -> text(it.key()))
                    .containsExactly("4", "1", "2", "3", "2");
            assertThat(harness.records()).extracting(SourceRecord::topic).containsOnly("changes");
        }
    }

    /** The greater number is there first: a source that trusted it would never see the smaller. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void aTransactionThatEndsLateLosesNothing(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        database.execute("CREATE TABLE " + table + " (id int PRIMARY KEY)");
        try (SourceHarness harness = harness(database, "timestamp.delay.interval.ms=700");
                SourceRun run = harness.task();
                Connection late = database.connect();
                Statement statement = late.createStatement()) {
            late.setAutoCommit(false);
            statement.execute("INSERT INTO " + table + " VALUES (1)");
            database.execute("INSERT INTO " + table + " VALUES (2)");
            run.start();
            run.commit(run.poll());
            late.commit();
            bring(run, 2);
            assertThat(texts(harness)).containsExactly("1={\"id\":1}", "2={\"id\":2}");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aColumnThatIsAddedWhileItRunsIsRead(Kind kind) throws Exception {
        TestDatabase database = table(kind, "id int PRIMARY KEY", "(1)");
        try (SourceHarness harness = harness(database);
                SourceRun run = harness.task()) {
            bring(run, 1);
            database.execute(
                    "ALTER TABLE " + table + " ADD discount int",
                    "INSERT INTO " + table + " VALUES (2, 30)");
            bring(run, 2);
            assertThat(texts(harness))
                    .containsExactly("1={\"id\":1}", "2={\"id\":2,\"discount\":30}");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PRIMARY KEY", ""})
    void rowsThatShareANumberAreAllRead(String key) throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute(
                "CREATE TABLE " + table + " (id int " + key + ", invoice int NOT NULL)",
                "INSERT INTO " + table + " SELECT n, n / 3 FROM generate_series(0, 29) n");
        try (SourceHarness harness =
                harness(database, "incrementing.column.name=invoice", "batch.max.rows=4")) {
            while (harness.records().size() < 30) {
                try (SourceRun run = harness.task()) {
                    run.start();
                    List<SourceRecord> batch = run.poll();
                    assertThat(batch).isNotEmpty();
                    run.commit(batch);
                }
            }
            assertThat(texts(harness)).hasSize(30).doesNotHaveDuplicates();
        }
    }

    @Test
    void aPositionWithoutTheKeyResumesAfterItsNumber() throws Exception {
        TestDatabase database =
                table(
                        Kind.POSTGRESQL,
                        "id int PRIMARY KEY, invoice int NOT NULL",
                        "(1, 7), (2, 7), (3, 8)");
        try (SourceHarness harness = harness(database, "incrementing.column.name=invoice");
                SourceRun run = harness.task()) {
            var stored = new SourcePosition(table, "{\"invoice\":\"7\"}");
            run.commit(List.of(new SourceRecord(table, -1, -1, null, null, List.of(), stored)));
            bring(run, 2);
            assertThat(texts(harness)).containsExactly("null=null", "3={\"id\":3,\"invoice\":8}");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldTransactionOfPostgreSqlLosesNoRow(boolean ofQuery) throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute(
                "CREATE TABLE " + table + " (id int PRIMARY KEY, at timestamptz DEFAULT now())");
        String delay = "timestamp.delay.interval.ms=1";
        try (Connection slow = database.connect();
                Statement statement = slow.createStatement();
                SourceHarness harness =
                        ofQuery
                                ? harness(
                                        database,
                                        delay,
                                        "query=SELECT * FROM " + table,
                                        "incrementing.column.name=id",
                                        "topic=rows")
                                : harness(
                                        database,
                                        delay,
                                        "mode=timestamp",
                                        "timestamp.column.name=at");
                SourceRun run = harness.task()) {
            slow.setAutoCommit(false);
            statement.execute("SELECT 1");
            database.execute("INSERT INTO " + table + " VALUES (2)");
            run.start();
            for (int i = 0; i < 10; i++) {
                assertThat(run.poll()).isEmpty();
            }
            statement.execute("INSERT INTO " + table + " VALUES (1)");
            slow.commit();
            bring(run, 2);
            assertThat(harness.records()).map(it -> text(it.key())).containsExactly("1", "2");
        }
    }

    @Test
    void anIdleTransactionThatDelaysRowsIsReported() throws Exception {
        TestDatabase database =
                table(Kind.POSTGRESQL, "id int PRIMARY KEY, at timestamptz", "(1, now())");
        try (Connection idle = database.connect();
                Statement statement = idle.createStatement();
                SourceHarness harness =
                        harness(
                                database,
                                "timestamp.delay.interval.ms=1",
                                "poll.interval.ms=200",
                                "mode=timestamp",
                                "timestamp.column.name=at");
                SourceRun run = harness.task()) {
            idle.setAutoCommit(false);
            statement.execute("SELECT 1");
            run.start();
            Await.until(
                    "the warning",
                    () ->
                            assertDoesNotThrow(
                                    () -> run.poll().isEmpty() && !run.warnings().isEmpty()));
            assertThat(run.warnings().getFirst()).contains(table, "open transaction");
            idle.commit();
            bring(run, 1);
            assertThat(run.warnings()).isEmpty();
        }
    }

    @Test
    void tablesAreFoundWhileItRuns() throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute(
                "CREATE SCHEMA " + table, "CREATE TABLE " + table + ".one (id int PRIMARY KEY)");
        try (SourceHarness harness =
                        harness(
                                database,
                                "connection.url=" + database.url() + "?currentSchema=" + table,
                                "table.blacklist=not_this",
                                "table.poll.interval.ms=10",
                                "topic=db-${table}");
                SourceRun run = harness.task()) {
            run.start();
            database.execute(
                    "INSERT INTO " + table + ".one VALUES (1)",
                    "CREATE TABLE " + table + ".no_key (id int)",
                    "CREATE TABLE " + table + ".not_this AS SELECT 1 AS id",
                    "CREATE TABLE " + table + ".two (id int PRIMARY KEY)",
                    "INSERT INTO " + table + ".two VALUES (1)");
            bring(run, 2);
            assertThat(harness.records())
                    .extracting(SourceRecord::topic)
                    .containsExactlyInAnyOrder("db-one", "db-two");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aQueryIsReadByItsNumber(Kind kind) throws Exception {
        TestDatabase database =
                table(
                        kind,
                        "id int PRIMARY KEY, n decimal(6,2), day date",
                        "(1, 1.50, '2026-01-01'), (2, 2, NULL)");
        try (SourceHarness harness =
                        harness(
                                database,
                                "query=SELECT id AS number, n, day FROM " + table + " WHERE n > 0;",
                                "incrementing.column.name=number",
                                "topic=numbers");
                SourceRun run = harness.task()) {
            bring(run, 2);
            assertThat(texts(harness))
                    .containsExactly(
                            "1={\"number\":1,\"n\":1.50,\"day\":\"2026-01-01\"}",
                            "2={\"number\":2,\"n\":2.00,\"day\":null}");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anInvalidQueryIsNotReportedAsAFailureToConnect(Kind kind) throws Exception {
        try (SourceHarness harness =
                        harness(
                                TestDatabase.of(kind),
                                "query=SELECT id FROM WHERE",
                                "incrementing.column.name=id",
                                "topic=numbers");
                SourceRun run = harness.task()) {
            assertThatThrownBy(run::start)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("cannot run the query: SQLSTATE 42");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aRepeatedNameInAJsonColumnIsKept(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        database.execute(
                "CREATE TABLE " + table + " (id int PRIMARY KEY, doc json)",
                "INSERT INTO " + table + " VALUES (1, '{\"a\":1,\"a\":2}')");
        try (SourceHarness harness = harness(database);
                SourceRun run = harness.task()) {
            bring(run, 1);
            assertThat(texts(harness)).containsExactly("1={\"id\":1,\"doc\":{\"a\":1,\"a\":2}}");
        }
    }

    /** The row consists of values that the server's own limit on packets allows. */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    @Tag("deep")
    void aRowOfMoreThanAQuarterOfTheHeapFailsTheConnection(Kind kind) throws Exception {
        int valueBytes = 15_000_000;
        long limit = Math.min(Runtime.getRuntime().maxMemory() / 4, 1 << 30);
        var query = new StringBuilder("query=SELECT id");
        for (int i = 0; i <= limit / valueBytes; i++) {
            query.append(", repeat('x', n) c").append(i);
        }
        TestDatabase database = TestDatabase.of(kind);
        database.execute(
                "CREATE TABLE " + table + " (id int PRIMARY KEY, n int)",
                "INSERT INTO " + table + " VALUES (1, " + valueBytes + ")");
        try (SourceHarness harness =
                        harness(
                                database,
                                query + " FROM " + table,
                                "incrementing.column.name=id",
                                "topic=large");
                SourceRun run = harness.task()) {
            run.start();
            assertThatThrownBy(run::poll)
                    .hasMessageContaining(
                            kind == Kind.MYSQL
                                    ? "a quarter of the broker's heap"
                                    : "maxAllowedPacket");
        }
    }

    @Test
    void aTableWithoutOrderIsNamed() throws Exception {
        TestDatabase database = TestDatabase.of(Kind.MYSQL);
        database.execute("CREATE TABLE " + table + " (id int)");
        try (SourceHarness harness = harness(database);
                SourceRun run = harness.task()) {
            assertThatThrownBy(run::start)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining(
                            "table " + table + " has no primary key that is a single integer");
        }
    }

    @Test
    void settingsThatDoNotGoTogetherAreNamed() {
        var source = new JdbcSourceConnector(DRIVERS);
        Map<String, String> settings = new HashMap<>();
        source.settings().stream()
                .filter(it -> it.defaultValue() != null)
                .forEach(it -> settings.put(it.name(), it.defaultValue()));
        settings.put("connection.url", "jdbc:mysql://x/y");
        settings.put("query", "SELECT 1");
        settings.put("table.whitelist", "a");
        settings.put("mode", "timestamp");
        assertThat(source.validate(new Settings(settings)))
                .extracting(it -> it.setting())
                .containsExactly(
                        "timestamp.column.name",
                        "table.whitelist",
                        "incrementing.column.name",
                        "topic");
    }

    @Test
    void aBusyTableDoesNotStarveTheOthers() throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        String quiet = table + "quiet";
        database.execute(
                "CREATE TABLE " + quiet + " (id int PRIMARY KEY)",
                "CREATE TABLE " + table + " (id int PRIMARY KEY)",
                "INSERT INTO " + table + " SELECT generate_series(1, 1000)");
        try (SourceHarness harness =
                        harness(
                                database,
                                "table.whitelist=" + quiet + "," + table,
                                "batch.max.rows=1",
                                "poll.interval.ms=1");
                SourceRun run = harness.task()) {
            run.start();
            run.commit(run.poll());
            database.execute("INSERT INTO " + quiet + " VALUES (1)");
            while (harness.records().size() < 1000 && !harness.positions().containsKey(quiet)) {
                run.commit(run.poll());
            }
            assertThat(harness.positions()).containsKey(quiet);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRowFromTheFutureHidesNoOthers(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        database.execute(
                "CREATE TABLE "
                        + table
                        + " (id int PRIMARY KEY, at "
                        + (kind == Kind.POSTGRESQL ? "timestamp" : "datetime")
                        + "(6))",
                "INSERT INTO " + table + " VALUES (1, '2020-01-01'), (2, '2999-01-01')");
        try (SourceHarness harness =
                        harness(database, "mode=timestamp", "timestamp.column.name=at");
                SourceRun run = harness.task()) {
            bring(run, 1);
            database.execute("INSERT INTO " + table + " VALUES (3, CURRENT_TIMESTAMP(6))");
            bring(run, 2);
            assertThat(harness.records()).map(it -> text(it.key())).containsExactly("1", "3");
        }
    }

    @Test
    void theZoneOfTheTimeColumnCanBeSet() throws Exception {
        TestDatabase database = TestDatabase.of(Kind.POSTGRESQL);
        database.execute(
                "CREATE TABLE " + table + " (id int PRIMARY KEY, at timestamp)",
                "INSERT INTO "
                        + table
                        + " VALUES (1, now() AT TIME ZONE 'UTC' + interval '15 hours')");
        try (SourceHarness harness =
                        harness(
                                database,
                                "mode=timestamp",
                                "timestamp.column.name=at",
                                "db.timezone=+15:00");
                SourceRun run = harness.task()) {
            bring(run, 1);
            assertThat(harness.records()).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionThatOutlastsTheDelayLosesNoRow(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        database.execute("CREATE TABLE " + table + " (id int PRIMARY KEY)");
        try (Connection slow = database.connect();
                Statement statement = slow.createStatement();
                SourceHarness harness = harness(database, "timestamp.delay.interval.ms=1");
                SourceRun run = harness.task()) {
            slow.setAutoCommit(false);
            statement.execute("INSERT INTO " + table + " VALUES (1)");
            database.execute("INSERT INTO " + table + " VALUES (2)");
            run.start();
            for (int i = 0; i < 10; i++) {
                assertThat(run.poll()).isEmpty();
            }
            slow.commit();
            bring(run, 2);
            assertThat(harness.records()).map(it -> text(it.key())).containsExactly("1", "2");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void unusualValuesOfMySqlAreExact(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        database.execute(
                "CREATE TABLE "
                        + table
                        + " (id int PRIMARY KEY, f float, b bit(64), z int zerofill, p point)",
                "INSERT INTO " + table + " VALUES (1, 1234567, ~0, 42, POINT(1, 2))");
        try (SourceHarness harness = harness(database);
                SourceRun run = harness.task()) {
            bring(run, 1);
            assertThat(texts(harness))
                    .containsExactly(
                            "1={\"id\":1,\"f\":1234567,\"b\":18446744073709551615,\"z\":42,\"p\":\"AAAAAAEBAAAAAAAAAAAA8D8AAAAAAAAAQA==\"}");
        }
    }
}
