// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.drivers.Drivers;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** What a record becomes in real tables, and what becomes of one that fits none. */
@Tag("system")
class SinkTest {
    private static final AtomicInteger NAMES = new AtomicInteger();

    private final JdbcSinkConnector sink = new JdbcSinkConnector(new Drivers(Path.of("none")));

    /** A topic and the table of its name. */
    private final class Carrying implements AutoCloseable {
        final TestDatabase database;
        final String table = "t" + NAMES.incrementAndGet();
        private final SinkHarness harness;
        private final SinkRun run;
        private long next;

        Carrying(Kind kind, String columns, String... settings) throws Exception {
            database = TestDatabase.of(kind);
            if (!columns.isEmpty()) {
                database.execute("CREATE TABLE " + table + " (" + columns + ")");
            }
            Map<String, String> all = new HashMap<>(database.settings());
            all.put("pk.fields", "id");
            for (String setting : settings) {
                String[] parts = setting.split("=", 2);
                all.put(parts[0], parts[1]);
            }
            harness = new SinkHarness(sink, table, all, table);
            run = harness.task();
        }

        Carrying send(@Nullable String key, @Nullable String value) {
            harness.append(0, next++, key, value == null ? null : value.getBytes(UTF_8));
            return this;
        }

        Carrying carry() throws Exception {
            run.finish();
            return this;
        }

        List<String> rows(String columns) throws Exception {
            return database.rows("SELECT " + columns + " FROM " + table + " ORDER BY 1");
        }

        List<String> rejected() {
            return run.rejected().stream().map(RejectedRecord::why).toList();
        }

        @Override
        public void close() throws Exception {
            run.close();
            harness.close();
        }
    }

    @Test
    void everyTypeOfPostgreSqlTakesItsValue() throws Exception {
        TestDatabase postgres = TestDatabase.of(Kind.POSTGRESQL);
        postgres.execute(
                "CREATE TYPE mood AS ENUM ('good', 'bad')",
                "CREATE DOMAIN price AS numeric(10,2) CHECK (VALUE > 0)");
        try (Carrying carrying =
                new Carrying(
                        Kind.POSTGRESQL,
                        "id text PRIMARY KEY, n smallint, big bigint, price price, exact numeric,"
                                + " ratio real, ok boolean, at timestamptz, local timestamp(3), day"
                                + " date, time time, doc jsonb, mood mood, tags text[], grid int[],"
                                + " uuid uuid, ip inet, raw bytea, always int GENERATED ALWAYS AS"
                                + " IDENTITY, twice int GENERATED ALWAYS AS (n * 2) STORED",
                        "insert.mode=insert")) {
            carrying.send(
                            "a",
                            """
                            {"n": 3, "big": 9223372036854775807, "price": 12.50, "exact": 12345678901234567890.123456789,
                             "ratio": 0.1, "ok": true, "at": "2026-11-20T12:00:00+02:00", "local": "2026-11-20T10:00:00.123Z",
                             "day": "2026-11-20", "time": "10:00:00", "doc": {"x": [1, 2]}, "mood": "good",
                             "tags": ["a,b", "\\"", null], "grid": [[1, 2], [3, 4]], "always": 7, "twice": 9,
                             "uuid": "11111111-2222-3333-4444-555555555555", "ip": "10.0.0.1", "raw": "AP8="}\
                            """)
                    .carry();
            assertThat(
                            carrying.rows(
                                    "id, n, big, price, exact, ratio, ok, at AT TIME ZONE 'UTC',"
                                        + " local, day, time, doc->'x', mood, tags, grid, uuid, ip,"
                                        + " raw, always, twice"))
                    .containsExactly(
                            "a|3|9223372036854775807|12.50|12345678901234567890.123456789|0.1|t|2026-11-20"
                                + " 10:00:00|2026-11-20 10:00:00.123|2026-11-20|10:00:00|[1,"
                                + " 2]|good"
                                + "|{\"a,b\",\"\\\"\",NULL}|{{1,2},{3,4}}|11111111-2222-3333-4444-555555555555"
                                + "|10.0.0.1|\\x00ff|7|6");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void everyTypeOfMySqlTakesItsValue(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id varchar(20) PRIMARY KEY, n tinyint unsigned, big bigint unsigned, price"
                            + " decimal(10,2), ratio float, ok boolean, bit bit(1), at timestamp(3)"
                            + " NULL, local datetime(6), day date, time time, doc json, mood"
                            + " enum('good','it''s'), raw blob, note longtext, auto int"
                            + " AUTO_INCREMENT UNIQUE, twice int AS (n * 2)")) {
            carrying.send(
                            "a",
                            """
                            {"n": 255, "big": 18446744073709551615, "price": "12.5", "ratio": 0.1, "ok": true, "bit": true,
                             "at": "2026-11-20T12:00:00.5+02:00", "local": "2026-11-20 10:00:00.123456", "day": "2026-11-20",
                             "time": "10:00:00", "doc": {"x": [1, 2]}, "mood": "it's", "raw": "AP8=", "note": "\\\\ ' 😀",
                             "auto": 0, "twice": 9}\
                            """)
                    .carry();
            assertThat(
                            carrying.rows(
                                    "id, n, big, price, ratio, ok + 0, bit + 0, UNIX_TIMESTAMP(at),"
                                            + " CAST(local AS char), day, time, json_extract(doc,"
                                            + " '$.x[1]'), mood, hex(raw), note, auto, twice"))
                    .containsExactly(
                            "a|255|18446744073709551615|12.50|0.1|1|1|1795168800.500|2026-11-20"
                                + " 10:00:00.123456|2026-11-20|10:00:00|2|it's|00FF|\\ ' 😀|0|510");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUpsertKeepsOneRowPerKeyAndTheLastValueWins(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id varchar(20) PRIMARY KEY, n int, note varchar(20) DEFAULT 'new'",
                        "delete.enabled=true")) {
            for (int i = 0; i < 1_000; i++) {
                carrying.send("k" + i % 10, "{\"n\": " + i + "}");
            }
            carrying.send("k1", null).send("k2", null).send("k2", "{\"note\": \"again\"}").carry();
            assertThat(carrying.rows("id, n, note"))
                    .hasSize(9)
                    .contains("k0|990|new", "k2|null|again", "k9|999|new");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aKeyMayHaveSeveralPartsAndBeAnObject(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id int, line int, n int, PRIMARY KEY (id, line)",
                        "pk.fields=id,line",
                        "delete.enabled=true")) {
            carrying.send("{\"id\": 1, \"line\": 1}", "{\"n\": 1}")
                    .send("{\"id\": 1, \"line\": 2}", "{\"id\": 1, \"line\": 2, \"n\": 2}")
                    .send("{\"id\": 1, \"line\": 1}", null)
                    .carry();
            assertThat(carrying.rows("id, line, n")).containsExactly("1|2|2");
        }
    }

    /** Values, and what is said of each. */
    private static final List<Map.Entry<String, String>> UNFIT =
            List.of(
                    Map.entry("{\"n\":null}", "column 'n' must not be NULL"),
                    Map.entry("{}", "column 'n' must not be NULL"),
                    Map.entry("{\"n\":\"many\"}", "column 'n' is of type int"),
                    Map.entry(
                            "{\"n\":1.5}",
                            "takes no fraction; change its type, or let auto.evolve=true"),
                    Map.entry("{\"n\":3000000000}", "whose range the number exceeds"),
                    Map.entry("{\"n\":1e1000000000}", "whose range the number exceeds"),
                    Map.entry(
                            "{\"n\":1,\"note\":\"toolong\"}",
                            "takes 5 characters, the value has 7"),
                    Map.entry("{\"n\":1,\"extra\":1}", "has no column 'extra'"),
                    Map.entry("{\"n\":1,\"price\":-1}", "SQLSTATE"),
                    Map.entry(
                            "{\"n\":1,\"price\":1.239}",
                            "more digits after the decimal point; round.values=true"),
                    Map.entry("{\"n\":1,\"price\":123456789}", "whose range the number exceeds"),
                    Map.entry("{\"n\":1,\"ratio\":1e400}", "whose range the number exceeds"),
                    Map.entry(
                            "{\"n\":1,\"at\":\"now\"}",
                            "which takes ISO 8601 such as 2026-12-31T23:59:59.5Z"),
                    Map.entry(
                            "{\"n\":1,\"at\":\"2026-11-20T10:00:00.123456789\"}",
                            "digits of a second's fraction"),
                    Map.entry("{\"n\":1,\"at\":\"2026-02-30T10:00:00\"}", "takes ISO 8601"),
                    Map.entry("{\"n\":1,\"n\":2}", "has the name 'n' twice"),
                    Map.entry(
                            "{\"n\":1,\"note\":{\"$oid\":\"a\",\"$oid\":\"b\"}}",
                            "column 'note' has the name '$oid' twice"),
                    Map.entry("{\"n\":1} {}", "not JSON"),
                    Map.entry("[1]", "not a JSON object"),
                    Map.entry("{\"n\":1", "not JSON"));

    @ParameterizedTest
    @EnumSource
    void whatDoesNotFitIsNamedAndItsNeighboursGoIn(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id varchar(20) PRIMARY KEY, n int NOT NULL, note varchar(5), price"
                                + " decimal(10,2) CHECK (price > 0), ratio double precision, at"
                                + " timestamp(6) NULL",
                        "errors.tolerance=all")) {
            for (var unfit : UNFIT) {
                carrying.send("good" + carrying.next, "{\"n\":1}").send("bad", unfit.getKey());
            }
            carrying.send("last", "{\"n\":3}").carry();
            for (RejectedRecord rejected : carrying.run.rejected()) {
                int which = (int) rejected.source().offset() / 2;
                assertThat(rejected.why())
                        .as(UNFIT.get(which).getKey())
                        .contains(UNFIT.get(which).getValue());
            }
            assertThat(carrying.run.rejected()).hasSameSizeAs(UNFIT);
            assertThat(carrying.rows("id")).hasSize(UNFIT.size() + 1).doesNotContain("bad");
        }
    }

    /** The database refuses the third of five, the connector the fifth. */
    @ParameterizedTest
    @EnumSource
    void aRecordThatIsNotToleratedStopsBehindThoseBeforeIt(Kind kind) throws Exception {
        try (Carrying carrying = new Carrying(kind, "id int PRIMARY KEY, n int CHECK (n > 0)")) {
            carrying.send("1", "{}").send("2", "{}").send("3", "{\"n\":-1}").send("4", "{}");
            carrying.send("5", "no JSON");
            assertThatThrownBy(carrying::carry)
                    .isInstanceOf(RejectedRecordException.class)
                    .hasMessageContaining("SQLSTATE");
            assertThat(carrying.rows("id")).containsExactly("1", "2");
            carrying.run.stop();
            assertThat(carrying.run.start()).containsValue(2L);
        }
    }

    @ParameterizedTest
    @EnumSource
    void digitsAreRoundedOnRequest(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id varchar(20) PRIMARY KEY, n int, price decimal(10,2), at timestamp(3)"
                                + " NULL",
                        "round.values=true")) {
            carrying.send(
                            "a",
                            "{\"n\":1.5,\"price\":1.239,\"at\":\"2026-11-20T10:00:00.123456789\"}")
                    .carry();
            assertThat(carrying.rows("id, n, price")).containsExactly("a|2|1.24");
        }
    }

    /** Each line has a column type, a value that is exact, its text, and values that are not. */
    private void assertOnlyExactValuesFit(Kind kind, String cases) throws Exception {
        List<String[]> lines = cases.lines().map(it -> it.split(" \\| ", -1)).toList();
        var columns = new StringBuilder("id varchar(20) PRIMARY KEY");
        for (int i = 0; i < lines.size(); i++) {
            columns.append(", c").append(i).append(' ').append(lines.get(i)[0]);
        }
        try (Carrying carrying = new Carrying(kind, columns.toString(), "errors.tolerance=all")) {
            for (int i = 0; i < lines.size(); i++) {
                String[] line = lines.get(i);
                carrying.send("exact", "{\"c" + i + "\":" + line[1] + "}");
                for (int inexact = 3; inexact < line.length; inexact++) {
                    carrying.send(i + "/" + inexact, "{\"c" + i + "\":" + line[inexact] + "}");
                }
            }
            assertThat(carrying.carry().rows("id")).containsExactly("exact");
            for (int i = 0; i < lines.size(); i++) {
                assertThat(carrying.rows("concat(c" + i + ")")).containsExactly(lines.get(i)[2]);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void narrowColumnsOfMySqlChangeOnlyFloatingPoint(Kind kind) throws Exception {
        assertOnlyExactValuesFit(
                kind,
                """
                float(7,3) | 1.2391 | 1.239 | 12345
                double(10,2) | 1.239 | 1.24 | 1e9
                year | 0 | 0000 | 26 | 2026.5
                enum('a','B','it''s') | "it's" | it's | "b" | 1 | "1" | "a "
                set('a','b') | "a,b" | a,b | 3 | "A"
                binary(2) | "YWI=" | ab | "YQ=="
                char(4) | "a   " | a | "a "
                tinytext | "%1$s " | %1$s  | "%1$s  " | "%1$s \\n"
                tinytext CHARACTER SET utf16 | "%1$s" | %1$s | "%1$s "
                text | "a " | a  | "%2$s  "
                """
                        .formatted("ü".repeat(127), "ü".repeat(32_767)));
    }

    @Test
    void narrowColumnsOfPostgreSqlChangeNoValue() throws Exception {
        TestDatabase.of(Kind.POSTGRESQL)
                .execute("CREATE DOMAIN cents AS numeric(10,2)", "CREATE DOMAIN fee AS cents");
        assertOnlyExactValuesFit(
                Kind.POSTGRESQL,
                """
                money | 1.230 | $1.23 | 1.239
                money[] | [1.5] | {$1.50} | [1.239]
                fee | 1.23 | 1.23 | 1.239
                interval(0) | "P1.5D" | 1 day 12:00:00 | "PT1.6S" | "1.6 seconds" | "00:00:01.6" | 1.6
                char(4) | "abcd" | abcd | "a "
                interval | "PT1.000001S" | 00:00:01.000001 | "PT1.0000006S"
                timetz(0) | "10:00:00.0+02" | 10:00:00+02 | "10:00:00.6+02"
                name | "a" | a | "%s"
                "char" | "a" | a | "abc"
                "char"[] | ["a"] | {a} | ["abc"]
                varchar(2)[] | [["a "]] | {{"a "}} | [["a  "]] | "{\\"a  \\"}"
                char(3)[] | "{ abc , NULL }" | {abc,NULL} | ["abc "] | ["a "]
                numeric(3,1)[] | "[0:0]={1.5}" | [0:0]={1.5} | "{1.55}"
                jsonb[] | [{"a":1}] | {"{\\"a\\": 1}"} | [{"a":1,"a":2}] | ["{\\"a\\":1,\\"a\\":2}"]
                interval | "1.5 years" | 1 year 6 mons | "P1.05Y"
                interval year | "P1Y12M0DT0H0M0S" | 2 years | "1 year 2 mons" | "1-2" | "P1.5Y" | "360 days" | 1
                interval year to month | "-1-2" | -1 years -2 mons | "P1M1D" | "1.5 months"
                interval day | "@ 1 mon 2 weeks ago" | -1 mons -14 days | "24:00:00" | "PT1M" | "P0000-00-01T01:00:00"
                interval day to hour | "1.5 days" | 1 day 12:00:00 | "1 02:30" | "01:00.0"
                interval minute | "3 04:05:00" | 3 days 04:05:00 | "04:05:06" | "PT1.5M"
                interval day to second | "P1Y2DT3.5S" | 1 year 2 days 00:00:03.5
                interval year[] | ["1 year"] | {"1 year"} | ["1 year 1 day"] | "{P1M}"
                """
                        .formatted("a".repeat(64)));
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL,json,true",
        "POSTGRESQL,jsonb,false",
        "MYSQL,json,false",
        "MARIADB,json,true"
    })
    void aRepeatedNameInAJsonColumnIsKeptOrRejected(Kind kind, String type, boolean kept)
            throws Exception {
        String json = "[{\"a\":1.50,\"b\":{\"a\":0},\"a\":\"x\"}]";
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id int PRIMARY KEY, doc " + type,
                        "errors.tolerance=all",
                        "unknown.fields=ignore")) {
            carrying.send("1", "{\"doc\":" + json + "}")
                    .send("2", "{\"doc\":7,\"ignored\":" + json + "}")
                    .carry();
            assertThat(carrying.rows("id, doc"))
                    .isEqualTo(kept ? List.of("1|" + json, "2|7") : List.of("2|7"));
            assertThat(carrying.rejected())
                    .hasSize(kept ? 0 : 1)
                    .allMatch(it -> it.contains("column 'doc' has the name 'a' twice"));
        }
    }

    @Test
    void roundingAllowsRepeatedNamesDroppedFieldsAndCutSpaces() throws Exception {
        try (Carrying carrying =
                new Carrying(
                        Kind.POSTGRESQL,
                        "id int PRIMARY KEY, n int, doc jsonb, age interval year, tags"
                                + " varchar(1)[]",
                        "round.values=true")) {
            carrying.send(
                            "{\"id\":1,\"id\":2}",
                            """
                            {"n": 1, "n": 2, "doc": {"a": 1, "a": 2}, "age": "P1Y2M", "tags": ["a "]}
                            """)
                    .carry();
            assertThat(carrying.rows("*")).containsExactly("2|2|{\"a\": 2}|1 year|{a}");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aKeyThatContradictsItsFieldIsRejected(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(kind, "id decimal(5,2) PRIMARY KEY, n int", "errors.tolerance=all")) {
            carrying.send("1", "{\"id\": 1.0, \"n\": 1}")
                    .send("2", "{\"id\": 7, \"n\": 2}")
                    .send("{\"id\": 3}", "{\"id\": null, \"n\": 3}")
                    .carry();
            assertThat(carrying.rows("id, n")).containsExactly("1.00|1", "3.00|3");
            assertThat(carrying.rejected())
                    .singleElement()
                    .asString()
                    .contains("key and its value differ in column 'id'", "pk.mode=record_value");
        }
    }

    @Test
    void aKeyAgreesWithItsFieldWhateverTheirJsonTypes() throws Exception {
        try (Carrying carrying =
                new Carrying(Kind.POSTGRESQL, "", "auto.create=true", "errors.tolerance=all")) {
            carrying.send("1", "{\"id\": 1}")
                    .send("true", "{\"id\": true}")
                    .send("\"hall\"", "{\"id\": \"hall\"}")
                    .send("2", "{\"id\": 3}")
                    .carry();
            assertThat(carrying.rows("id")).containsExactlyInAnyOrder("1", "true", "\"hall\"");
            assertThat(carrying.rejected()).singleElement().asString().contains("differ");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aMissingPartitionIsRetriedAndRejectsNoRecord(Kind kind) throws Exception {
        boolean postgres = kind == Kind.POSTGRESQL;
        try (Carrying carrying = new Carrying(kind, "", "errors.tolerance=all")) {
            String table = carrying.table;
            carrying.database.execute(
                    "CREATE TABLE %s (id int PRIMARY KEY) PARTITION BY RANGE (id) %s"
                            .formatted(
                                    table, postgres ? "" : "(PARTITION a VALUES LESS THAN (1))"));
            carrying.send("5", "{}");
            carrying.run.start();
            assertThatThrownBy(() -> carrying.run.put(1))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("no partition");
            carrying.run.stop();
            carrying.database.execute(
                    postgres
                            ? "CREATE TABLE %1$sb PARTITION OF %1$s DEFAULT".formatted(table)
                            : "ALTER TABLE %s ADD PARTITION (PARTITION b VALUES LESS THAN (9))"
                                    .formatted(table));
            assertThat(carrying.carry().rows("id")).containsExactly("5");
            assertThat(carrying.rejected()).isEmpty();
        }
    }

    @Test
    void anAmbiguousKeyAndOverlongUtf8AreRejected() throws Exception {
        try (Carrying carrying =
                new Carrying(
                        Kind.POSTGRESQL, "id int PRIMARY KEY, t text", "errors.tolerance=all")) {
            carrying.send("{\"id\":1,\"id\":2}", "{}");
            carrying.harness.append(0, 1, "3", "{\"t\":\"\301\201\"}".getBytes(ISO_8859_1));
            assertThat(carrying.carry().rejected())
                    .satisfiesExactly(
                            it -> assertThat(it).contains("key has the name 'id' twice"),
                            it -> assertThat(it).contains("Invalid UTF-8"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void aKeyWithATrailingSpaceDeletesNoOtherRow(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(kind, "", "auto.create=true", "delete.enabled=true")) {
            carrying.send("a", "{}").send("ü", "{}").send("a ", null).send("ü", null).carry();
            assertThat(carrying.rows("id")).containsExactly("a");
        }
    }

    /** By MySQL's ON DUPLICATE KEY, these would write over another record's row. */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void noOtherRowIsWrittenOver(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id varchar(20) COLLATE utf8mb4_general_ci PRIMARY KEY, mail varchar(20)"
                                + " UNIQUE",
                        "errors.tolerance=all",
                        "delete.enabled=true")) {
            carrying.send("a", "{\"mail\":\"x\"}")
                    .send("A", "{\"mail\":\"y\"}")
                    .send("b", "{\"mail\":\"x\"}")
                    .send("A", null)
                    .carry();
            assertThat(carrying.rows("id, mail")).containsExactly("a|x");
            assertThat(carrying.rejected())
                    .hasSize(2)
                    .allSatisfy(why -> assertThat(why).contains("another row"));
        }
    }

    @Test
    void aRowThatBreaksADeferredConstraintIsFoundAndItsNeighboursGoIn() throws Exception {
        TestDatabase.of(Kind.POSTGRESQL).execute("CREATE TABLE shops (id int PRIMARY KEY)");
        try (Carrying carrying =
                new Carrying(
                        Kind.POSTGRESQL,
                        "id text PRIMARY KEY, shop int REFERENCES shops DEFERRABLE INITIALLY"
                                + " DEFERRED",
                        "errors.tolerance=all")) {
            carrying.send("a", "{\"shop\":null}").send("b", "{\"shop\":7}").send("c", "{}").carry();
            assertThat(carrying.rows("id")).containsExactly("a", "c");
            assertThat(carrying.rejected()).singleElement().asString().contains("SQLSTATE 23503");
        }
    }

    /** The table is not in the first schema of the search path, and rows go in batches. */
    @Test
    void urlsOfPostgreSqlMayHaveOptions() throws Exception {
        TestDatabase postgres = TestDatabase.of(Kind.POSTGRESQL);
        postgres.execute("CREATE SCHEMA first", "CREATE SCHEMA second");
        String url =
                postgres.url() + "?reWriteBatchedInserts=true&options=-csearch_path=first,second";
        try (Carrying carrying =
                new Carrying(Kind.POSTGRESQL, "", "connection.url=" + url, "auto.create=false")) {
            postgres.execute(
                    "CREATE TABLE second." + carrying.table + " (id int PRIMARY KEY, n int)");
            for (int i = 0; i < 10; i++) {
                carrying.send("1", "{\"n\":" + i + "}");
            }
            carrying.carry();
            assertThat(postgres.rows("SELECT id, n FROM second." + carrying.table))
                    .containsExactly("1|9");
        }
    }

    @ParameterizedTest
    @EnumSource
    void tablesAndColumnsAreMadeOnRequest(Kind kind) throws Exception {
        try (Carrying carrying = new Carrying(kind, "", "auto.create=true", "auto.evolve=true")) {
            carrying.send("a", "{\"temperature\":21,\"ok\":true,\"empty\":null}")
                    .send("A", "{\"temperature\":21.5,\"where\":{\"room\":\"hall\"}}")
                    .send("c", "{\"note\":\"\\\"x\\\" 😀\"}")
                    .carry();
            assertThat(carrying.rows("id, CAST(temperature AS decimal(5,1)), note"))
                    .hasSize(3)
                    .contains("a|21.0|null", "A|21.5|null", "c|null|\"x\" 😀");
            assertThat(
                            carrying.database
                                    .rows("SELECT * FROM " + carrying.table)
                                    .getFirst()
                                    .split("\\|"))
                    .hasSize(5);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDeletionBeforeTheTableExistsHasNoEffect(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(kind, "", "auto.create=true", "delete.enabled=true")) {
            carrying.send("a", null).carry();
            carrying.send("b", null).send("b", "{\"n\":1}").carry();
            assertThat(carrying.rows("id, n")).containsExactly("b|1");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anIntColumnIsWidenedForALargerInteger(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id int PRIMARY KEY, n int NOT NULL",
                        "pk.mode=record_value",
                        "errors.tolerance=all",
                        "auto.evolve=true")) {
            carrying.send(null, "{\"id\":1,\"n\":1}")
                    .send(null, "{\"id\":3000000000,\"n\":-3000000000}")
                    .send(null, "{\"id\":2,\"n\":null}")
                    .carry();
            assertThat(carrying.rows("id, n")).containsExactly("1|1", "3000000000|-3000000000");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aColumnThatIsAddedMeanwhileIsFound(Kind kind) throws Exception {
        try (Carrying carrying = new Carrying(kind, "id int PRIMARY KEY")) {
            carrying.send("1", "{}").carry();
            carrying.database.execute("ALTER TABLE " + carrying.table + " ADD COLUMN n int");
            carrying.send("2", "{\"n\":2}").carry();
            assertThat(carrying.rows("id, n")).containsExactly("1|null", "2|2");
        }
    }

    /** What passes by itself does not stop a connector. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void aDatabaseThatIsReadOnlyForAMomentIsTriedAgain(Kind kind) throws Exception {
        TestDatabase database = TestDatabase.of(kind);
        try (Carrying carrying = new Carrying(kind, "id int PRIMARY KEY")) {
            carrying.send("1", "{}").carry();
            carrying.run.stop();
            database.setReadOnly(true);
            carrying.send("2", "{}");
            assertThatThrownBy(
                            () -> {
                                carrying.run.start();
                                carrying.run.put(1);
                            })
                    .isInstanceOf(RetriableException.class);
            database.setReadOnly(false);
            carrying.run.stop();
            carrying.carry();
            assertThat(carrying.rows("id")).containsExactly("1", "2");
        }
    }

    /** Definitions and tables of 0.3 go on. */
    @Test
    void thePositionsOfAnEarlierVersionAreGoneOnFrom() throws Exception {
        TestDatabase postgres = TestDatabase.of(Kind.POSTGRESQL);
        postgres.execute("CREATE SCHEMA old");
        try (Carrying carrying =
                new Carrying(
                        Kind.POSTGRESQL,
                        "",
                        "connection.url=" + postgres.url() + "?currentSchema=old")) {
            postgres.execute(
                    "CREATE TABLE old.mortise_offsets (connector text NOT NULL, topic text NOT"
                            + " NULL, partition integer NOT NULL, next_offset bigint NOT NULL,"
                            + " PRIMARY KEY (connector, topic, partition))",
                    "CREATE TABLE old." + carrying.table + " (id int PRIMARY KEY)",
                    "INSERT INTO old.mortise_offsets VALUES ('%1$s', '%1$s', 0, 1)"
                            .formatted(carrying.table));
            carrying.send("1", "{}").send("2", "{}").carry();
            assertThat(postgres.rows("SELECT id FROM old." + carrying.table)).containsExactly("2");
            assertThat(
                            postgres.rows(
                                    "SELECT next_offset FROM old.mortise_offsets WHERE partition ="
                                            + " 0"))
                    .containsExactly("2");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTableThatCannotBeWrittenIsNamedBeforeAnythingIsRead(Kind kind) throws Exception {
        try (Carrying carrying = new Carrying(kind, "")) {
            assertThatThrownBy(carrying::carry)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("table " + carrying.table + " does not exist");
        }
        try (Carrying carrying = new Carrying(kind, "id int")) {
            assertThatThrownBy(carrying::carry)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("no primary key or unique index of id alone");
        }
    }

    @Test
    void aTableWithoutTransactionsIsRefused() throws Exception {
        try (Carrying carrying = new Carrying(Kind.MYSQL, "")) {
            carrying.database.execute(
                    "CREATE TABLE " + carrying.table + " (id int PRIMARY KEY) ENGINE=MyISAM");
            assertThatThrownBy(carrying::carry)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("MyISAM, which has no transactions");
        }
    }

    @Test
    void settingsThatDoNotGoTogetherAreNamed() {
        Map<String, String> settings = new HashMap<>();
        sink.settings().forEach(it -> settings.put(it.name(), String.valueOf(it.defaultValue())));
        settings.put("connection.url", "jdbc:oracle:thin:@x?password=secret");
        settings.put("pk.fields", "");
        settings.put("delete.enabled", "true");
        settings.put("db.timezone", "Mars");
        assertThat(sink.validate(new Settings(settings)))
                .extracting(it -> it.setting())
                .containsExactly("connection.url", "pk.fields", "delete.enabled", "db.timezone");
        assertThat(sink.validate(new Settings(settings)).toString()).doesNotContain("secret");
    }

    @ParameterizedTest
    @EnumSource
    void aRecordThatCanMakeNoColumnStopsNoOthers(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "",
                        "pk.mode=record_value",
                        "auto.create=true",
                        "auto.evolve=true",
                        "errors.tolerance=all")) {
            carrying.send(null, "{\"n\": 1}").send(null, "{\"id\": 1, \"order\": 1}");
            for (String name : List.of("", "x".repeat(70), "a\\u0000", "a ", "😀")) {
                carrying.send(null, "{\"id\": 2, \"" + name + "\": 1}");
            }
            carrying.send(null, "{\"id\": 2, \"xmin\": 1, \"XMIN\": 1}");
            carrying.send(null, "{\"id\": 3, \"a?`\\\"\": 1}").carry();
            assertThat(carrying.rows("id")).containsExactly("1", "3");
            assertThat(carrying.rejected()).hasSize(7);
        }
    }

    @Test
    void numbersOfMillionsOfDigitsAreRefusedAndNotComputed() throws Exception {
        try (Carrying carrying =
                new Carrying(
                        Kind.POSTGRESQL,
                        "id text PRIMARY KEY, n int",
                        "round.values=true",
                        "errors.tolerance=all")) {
            for (String number :
                    List.of(
                            "1e-300000000",
                            "1e2147483647",
                            "1e99999999999",
                            '"' + "1".repeat(5_000_000) + '"',
                            "1.2")) {
                carrying.send("a", "{\"n\": " + number + "}");
            }
            assertThat(carrying.carry().rows("n")).containsExactly("1");
            assertThat(carrying.rejected()).hasSize(4);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCreatedColumnKeepsTheDigitsOfItsFirstValue(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind, "", "auto.create=true", "auto.evolve=true", "errors.tolerance=all")) {
            carrying.send("a", "{\"exact\":123456789012.345678,\"n\":1}")
                    .send("b", "{\"n\":1.5}")
                    .send("d", "{\"n\":0.10000000000000001}")
                    .carry();
            assertThat(carrying.rows("id, CAST(exact AS decimal(24,6))"))
                    .containsExactly("a|123456789012.345678", "b|null", "d|null");
            assertThat(carrying.rejected()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void floatingPointColumnsTakeTheNearestValue(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(
                        kind,
                        "id int PRIMARY KEY, f float4, d float8, m decimal(9,6)",
                        "errors.tolerance=all")) {
            carrying.send("1", "{\"f\":52.5200066,\"d\":0.12345678901234567891}")
                    .send("2", "{\"f\":1e39}")
                    .send("3", "{\"d\":1e-999}")
                    .send("4", "{\"m\":52.5200066}")
                    .carry();
            String asDouble = kind == Kind.POSTGRESQL ? "f::float8" : "CAST(f AS double)";
            assertThat(carrying.rows(asDouble + ", d"))
                    .containsExactly((double) 52.520008f + "|0.12345678901234568");
            assertThat(carrying.rejected()).hasSize(3);
        }
    }

    @ParameterizedTest
    @EnumSource
    void debeziumsPlaceholderDoesNotReplaceAValue(Kind kind) throws Exception {
        try (Carrying carrying =
                new Carrying(kind, "id varchar(9) PRIMARY KEY, n int, body text NOT NULL")) {
            carrying.send("a", "{\"n\":1,\"body\":\"large\"}")
                    .send("a", "{\"n\":2,\"body\":\"__debezium_unavailable_value\"}")
                    .carry();
            assertThat(carrying.rows("n, body")).containsExactly("2|large");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTopicWithDotsIsExplained(Kind kind) throws Exception {
        Map<String, String> settings = new HashMap<>(TestDatabase.of(kind).settings());
        settings.putAll(Map.of("pk.fields", "id", "auto.create", "true"));
        try (var harness = new SinkHarness(sink, "dots", settings, "site.public.orders");
                SinkRun run = harness.task()) {
            harness.append(0, 0, "1", "{}".getBytes(UTF_8));
            assertThatThrownBy(run::finish).hasMessageContaining("table.name.format=${table}");
        }
    }
}
