// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.spi.connector.SinkTask.RejectedRecord;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Map;

/** Tests which values each column type stores, rounds or rejects. */
@Tag("system")
class SinkValuesTest {
    @Test
    void everyTypeOfPostgreSqlTakesItsValue() throws Exception {
        TestDatabase postgres = TestDatabase.of(Kind.POSTGRESQL);
        postgres.execute(
                "CREATE TYPE mood AS ENUM ('good', 'bad')",
                "CREATE DOMAIN price AS numeric(10,2) CHECK (VALUE > 0)");
        try (SinkFixture fixture =
                new SinkFixture(
                        Kind.POSTGRESQL,
                        "id text PRIMARY KEY, n smallint, big bigint, price price, exact numeric,"
                                + " ratio real, ok boolean, at timestamptz, local timestamp(3), day"
                                + " date, time time, doc jsonb, mood mood, tags text[], grid int[],"
                                + " uuid uuid, ip inet, raw bytea, always int GENERATED ALWAYS AS"
                                + " IDENTITY, twice int GENERATED ALWAYS AS (n * 2) STORED",
                        "insert.mode=insert")) {
            fixture.send(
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
                            fixture.rows(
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

    @Test
    void localTimeThatNamesNoSingleInstantIsRejected() throws Exception {
        try (SinkFixture fixture =
                new SinkFixture(
                        Kind.POSTGRESQL,
                        "id int PRIMARY KEY, at timestamptz",
                        "db.timezone=Europe/Berlin",
                        "errors.tolerance=all")) {
            fixture.send("1", "{\"at\": \"2026-03-29T02:30:00\"}")
                    .send("2", "{\"at\": \"2026-10-25T02:30:00\"}")
                    .send("3", "{\"at\": \"2026-10-25T02:30:00+01:00\"}")
                    .send("4", "{\"at\": \"2026-10-25T03:30:00\"}")
                    .carry();
            assertThat(fixture.rows("id, at AT TIME ZONE 'UTC'"))
                    .containsExactly("3|2026-10-25 01:30:00", "4|2026-10-25 02:30:00");
            assertThat(fixture.rejected()).hasSize(2).allMatch(it -> it.contains("clocks change"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void everyTypeOfMySqlTakesItsValue(Kind kind) throws Exception {
        try (SinkFixture fixture =
                new SinkFixture(
                        kind,
                        "id varchar(20) PRIMARY KEY, n tinyint unsigned, big bigint unsigned, price"
                            + " decimal(10,2), ratio float, ok boolean, bit bit(1), at timestamp(3)"
                            + " NULL, local datetime(6), day date, time time, doc json, mood"
                            + " enum('good','it''s'), raw blob, note longtext, auto int"
                            + " AUTO_INCREMENT UNIQUE, twice int AS (n * 2)")) {
            fixture.send(
                            "a",
                            """
                            {"n": 255, "big": 18446744073709551615, "price": "12.5", "ratio": 0.1, "ok": true, "bit": true,
                             "at": "2026-11-20T12:00:00.5+02:00", "local": "2026-11-20 10:00:00.123456", "day": "2026-11-20",
                             "time": "10:00:00", "doc": {"x": [1, 2]}, "mood": "it's", "raw": "AP8=", "note": "\\\\ ' 😀",
                             "auto": 0, "twice": 9}\
                            """)
                    .carry();
            assertThat(
                            fixture.rows(
                                    "id, n, big, price, ratio, ok + 0, bit + 0, UNIX_TIMESTAMP(at),"
                                            + " CAST(local AS char), day, time, json_extract(doc,"
                                            + " '$.x[1]'), mood, hex(raw), note, auto, twice"))
                    .containsExactly(
                            "a|255|18446744073709551615|12.50|0.1|1|1|1795168800.500|2026-11-20"
                                + " 10:00:00.123456|2026-11-20|10:00:00|2|it's|00FF|\\ ' 😀|0|510");
        }
    }

    /** Values, and what is said of each. */
    private static final List<Map.Entry<String, String>> INVALID =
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
        try (SinkFixture fixture =
                new SinkFixture(
                        kind,
                        "id varchar(20) PRIMARY KEY, n int NOT NULL, note varchar(5), price"
                                + " decimal(10,2) CHECK (price > 0), ratio double precision, at"
                                + " timestamp(6) NULL",
                        "errors.tolerance=all")) {
            for (var invalid : INVALID) {
                fixture.send("good" + fixture.nextOffset(), "{\"n\":1}")
                        .send("bad", invalid.getKey());
            }
            fixture.send("last", "{\"n\":3}").carry();
            for (RejectedRecord rejected : fixture.run().rejected()) {
                int which = (int) rejected.source().offset() / 2;
                assertThat(rejected.why())
                        .as(INVALID.get(which).getKey())
                        .contains(INVALID.get(which).getValue());
            }
            assertThat(fixture.run().rejected()).hasSameSizeAs(INVALID);
            assertThat(fixture.rows("id")).hasSize(INVALID.size() + 1).doesNotContain("bad");
        }
    }

    @ParameterizedTest
    @EnumSource
    void digitsAreRoundedOnRequest(Kind kind) throws Exception {
        try (SinkFixture fixture =
                new SinkFixture(
                        kind,
                        "id varchar(20) PRIMARY KEY, n int, price decimal(10,2), at timestamp(3)"
                                + " NULL",
                        "round.values=true")) {
            fixture.send(
                            "a",
                            "{\"n\":1.5,\"price\":1.239,\"at\":\"2026-11-20T10:00:00.123456789\"}")
                    .carry();
            assertThat(fixture.rows("id, n, price")).containsExactly("a|2|1.24");
        }
    }

    /** Each line has a column type, a value that is exact, its text, and values that are not. */
    private void assertOnlyExactValuesFit(Kind kind, String cases) throws Exception {
        List<String[]> lines = cases.lines().map(it -> it.split(" \\| ", -1)).toList();
        var columns = new StringBuilder("id varchar(20) PRIMARY KEY");
        for (int i = 0; i < lines.size(); i++) {
            columns.append(", c").append(i).append(' ').append(lines.get(i)[0]);
        }
        try (SinkFixture fixture =
                new SinkFixture(kind, columns.toString(), "errors.tolerance=all")) {
            for (int i = 0; i < lines.size(); i++) {
                String[] line = lines.get(i);
                fixture.send("exact", "{\"c" + i + "\":" + line[1] + "}");
                for (int inexact = 3; inexact < line.length; inexact++) {
                    fixture.send(i + "/" + inexact, "{\"c" + i + "\":" + line[inexact] + "}");
                }
            }
            assertThat(fixture.carry().rows("id")).containsExactly("exact");
            for (int i = 0; i < lines.size(); i++) {
                assertThat(fixture.rows("concat(c" + i + ")")).containsExactly(lines.get(i)[2]);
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
        try (SinkFixture fixture =
                new SinkFixture(
                        kind,
                        "id int PRIMARY KEY, doc " + type,
                        "errors.tolerance=all",
                        "unknown.fields=ignore")) {
            fixture.send("1", "{\"doc\":" + json + "}")
                    .send("2", "{\"doc\":7,\"ignored\":" + json + "}")
                    .carry();
            assertThat(fixture.rows("id, doc"))
                    .isEqualTo(kept ? List.of("1|" + json, "2|7") : List.of("2|7"));
            assertThat(fixture.rejected())
                    .hasSize(kept ? 0 : 1)
                    .allMatch(it -> it.contains("column 'doc' has the name 'a' twice"));
        }
    }

    @Test
    void roundingAllowsRepeatedNamesDroppedFieldsAndCutSpaces() throws Exception {
        try (SinkFixture fixture =
                new SinkFixture(
                        Kind.POSTGRESQL,
                        "id int PRIMARY KEY, n int, doc jsonb, age interval year, tags"
                                + " varchar(1)[]",
                        "round.values=true")) {
            fixture.send(
                            "{\"id\":1,\"id\":2}",
                            """
                            {"n": 1, "n": 2, "doc": {"a": 1, "a": 2}, "age": "P1Y2M", "tags": ["a "]}
                            """)
                    .carry();
            assertThat(fixture.rows("*")).containsExactly("2|2|{\"a\": 2}|1 year|{a}");
        }
    }

    @Test
    void numbersOfMillionsOfDigitsAreRefusedAndNotComputed() throws Exception {
        try (SinkFixture fixture =
                new SinkFixture(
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
                fixture.send("a", "{\"n\": " + number + "}");
            }
            assertThat(fixture.carry().rows("n")).containsExactly("1");
            assertThat(fixture.rejected()).hasSize(4);
        }
    }

    @ParameterizedTest
    @EnumSource
    void floatingPointColumnsTakeTheNearestValue(Kind kind) throws Exception {
        try (SinkFixture fixture =
                new SinkFixture(
                        kind,
                        "id int PRIMARY KEY, f float4, d float8, m decimal(9,6)",
                        "errors.tolerance=all")) {
            fixture.send("1", "{\"f\":52.5200066,\"d\":0.12345678901234567891}")
                    .send("2", "{\"f\":1e39}")
                    .send("3", "{\"d\":1e-999}")
                    .send("4", "{\"m\":52.5200066}")
                    .carry();
            String asDouble = kind == Kind.POSTGRESQL ? "f::float8" : "CAST(f AS double)";
            assertThat(fixture.rows(asDouble + ", d"))
                    .containsExactly((double) 52.520008f + "|0.12345678901234568");
            assertThat(fixture.rejected()).hasSize(3);
        }
    }
}
