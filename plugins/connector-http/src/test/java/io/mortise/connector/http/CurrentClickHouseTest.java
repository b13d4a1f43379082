// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.connector.http.sink.ClickHouseSink;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The sink with the engine of a current ClickHouse. Debian's server is of 2018. */
@Tag("deep")
class CurrentClickHouseTest {
    private static final int PORT = FreePorts.next();
    private static final String URL = "http://127.0.0.1:" + PORT;

    @TempDir private static Path directory;
    private static ServerProcess engine;

    @BeforeAll
    static void start() throws Exception {
        Path script = directory.resolve("engine.cjs");
        try (InputStream source =
                CurrentClickHouseTest.class.getResourceAsStream("/clickhouse-engine.js")) {
            Files.copy(requireNonNull(source), script);
        }
        Path modules = TestTools.file(TestTools.servers().resolve("chdb/node_modules"));
        engine =
                ServerProcess.start(
                        directory,
                        PORT,
                        List.of(
                                "env",
                                "NODE_PATH=" + modules,
                                "node",
                                "" + script,
                                "" + PORT,
                                "data"));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        engine.kill();
    }

    private static String execute(String sql) throws Exception {
        try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var request =
                    HttpRequest.newBuilder(URI.create(URL)).POST(BodyPublishers.ofString(sql));
            var response = client.send(request.build(), BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    private static void createTable(String columns) throws Exception {
        execute(
                "CREATE OR REPLACE TABLE t (n UInt8, %s) ENGINE = MergeTree ORDER BY n SETTINGS non_replicated_deduplication_window = 100"
                        .formatted(columns));
    }

    private static SinkHarness harness(String table) {
        return new SinkHarness(
                new ClickHouseSink(),
                "rows",
                Map.of("url", URL, "table", table, "errors.tolerance", "all"),
                "plant");
    }

    private static void append(SinkHarness harness, long offset, String value) {
        harness.append(
                new SinkRecord(
                        "plant", "plant", 0, offset, 1, null, value.getBytes(UTF_8), List.of()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    UInt8                               | 255                         | 255                        | 300
                    UInt8                               | "7"                         | 7                          | null
                    UInt64                              | 18446744073709551615        | 18446744073709551615       | -1
                    Float64                             | 0.12345678901234568         | 0.12345678901234568        | ""
                    Decimal(9, 2)                       | 1234567.89                  | 1234567.89                 | 12345678.5
                    Decimal(9, 2)                       | 1.2500                      | 1.25                       | 1.259
                    Decimal64(2)                        | 125e-2                      | 1.25                       | "1e-3"
                    String                              | "°€😀"                      | °€😀                       | "\\ud800"
                    FixedString(2)                      | "ab"                        | ab                         | "long"
                    Enum8('x' = 1)                      | "x"                         | x                          | "y"
                    Bool                                | true                        | true                       | 2
                    IPv4                                | "1.2.3.4"                   | 1.2.3.4                    | "1.2.3.256"
                    IPv6                                | "::1"                       | ::1                        | "x"
                    Date32                              | "1900-01-01"                | 1900-01-01                 | "2024-02-31"
                    DateTime                            | "1767225605"                | 2026-01-01 00:00:05        | 1767225605000
                    DateTime                            | "2026-05-01T12:00:00+02:00" | 2026-05-01 10:00:00        | "soon"
                    DateTime64(3)                       | 1767225605123               | 2026-01-01 00:00:05.123    | 1767225605
                    DateTime64(6)                       | "1767225605.123456"         | 2026-01-01 00:00:05.123456 | 1767225605123
                    Array(Nullable(UInt8))              | [1, null]                   | [1,NULL]                   | [300]
                    Map(String, UInt8)                  | {"a": 1}                    | {'a':1}                    | {"a": 300}
                    Map(String, UInt8)                  | {}                          | {}                         | {"a": null}
                    Map(LowCardinality(String), Array(Int8)) | {"a": [-1]}            | {'a':[-1]}                 | {"a": [128]}
                    Map(String, String)                 | {"a": {"b":null}}           | {'a':'{"b":null}'}         | null
                    SimpleAggregateFunction(max, UInt8) | 255                         | 255                        | 300
                    Tuple(a UInt8, b String)            | {"a": 1, "b": "x"}          | (1,'x')                    | {"a": 1, "b": "x", "c": 2}
                    Tuple(a UInt8, `b, c` Date)         | {"a": 1, "b, c": "2026-02-28"} | (1,'2026-02-28')        | {"a": 1, "b, c": "2026-02-31"}
                    Tuple(UInt8, Nullable(Int8))        | [1, null]                   | (1,NULL)                   | [1, 300]
                    Array(Tuple(a Array(UInt8), b UInt8)) | [{"a": [1], "b": 2}]      | [([1],2)]                  | [{"a": [1], "b": null}]
                    Map(UInt8, String)                  | {"255": "x"}                | {255:'x'}                  | {"300": "x"}
                    Float32                             | 1e30                        | 1e30                       | 1e39
                    Float64                             | "inf"                       | inf                        | "1e400"
                    String                              | "\\ud83d\\ude00"            | 😀                         | "\\ude00"
                    DateTime                            | "2026-01-01T00:00:05.000Z"  | 2026-01-01 00:00:05        | "2026-01-01T00:00:05.9Z"
                    DateTime                            | "1970-01-01T02:00:00+0200"  | 1970-01-01 00:00:00        | "1970-01-01T00:00:00+02:00"
                    DateTime                            | "2026-01-01"                | 2026-01-01 00:00:00        | "2026-01-01T00:00:00+99:99"
                    DateTime('Europe/Berlin')           | "2026-03-29 03:30:00"       | 2026-03-29 03:30:00        | "2026-03-29 02:30:00"
                    DateTime64(3, 'Europe/Berlin')      | "2026-10-25T02:30:00+01:00" | 2026-10-25 02:30:00.000    | "2026-10-25 02:30:00"
                    DateTime64(3)                       | "2026-01-01T00:00:05.1230Z" | 2026-01-01 00:00:05.123    | "2026-01-01T00:00:05.1239Z"
                    DateTime64(3)                       | "1767225605.1230"           | 2026-01-01 00:00:05.123    | "1767225605.1239"
                    Date                                | "2026-01-01"                | 2026-01-01                 | "2026-01-01T23:00:00Z"
                    Time                                | "-100:00:00"                | -100:00:00                 | "12:00"
                    Time                                | 3600                        | 01:00:00                   | 99999999
                    Time64(3)                           | "12:00:00.1230"             | 12:00:00.123               | "12:00:00.1239"
                    Time64(3)                           | 3600                        | 00:00:03.600               | "12:61:00"
                    Enum8('x' = 1)                      | 1                           | x                          | 257
                    Enum16('x' = 1)                     | "1"                         | x                          | 65537
                    Enum8('x' = 1)                      | "x"                         | x                          | "257"
                    Polygon                             | [[[1, 2]]]                  | [[(1,2)]]                  | [[[1, null]]]
                    Variant(Date, UInt8)                | 200                         | 200                        | 300
                    Variant(Date, String)               | "soon"                      | soon                       | "2026-02-31"
                    Variant(Array(UInt8), String)       | null                        | \\N                        | [300]
                    Variant(Array(UInt8), Map(String, UInt8)) | {"a": 1}              | {'a':1}                    | [300]
                    Variant(Array(UInt8), Array(Date), String) | "a"                  | a                          | ["2026-02-31"]
                    JSON(a.b Date, SKIP c)              | {"a": {"b": "2026-02-28"}}  | {"a":{"b":"2026-02-28"}}   | {"a": {"b": "2026-02-31"}}
                    JSON(a UInt8, max_dynamic_paths=9)  | {"b": {}, "a": 1}           | {"a":1}                    | {"b": [], "a": null}
                    JSON                                | {"a": "2026-02-31"}         | {"a":"2026-02-31"}         | 5
                    JSON                                | {"a": {"b": [1]}}           | {"a":{"b":[1]}}            | 5
                    """)
    void valueIsStoredOrRejected(String type, String valid, String stored, String invalid)
            throws Exception {
        createTable("v " + type);
        try (SinkHarness harness = harness("t");
                SinkRun run = harness.task()) {
            List<String> values = List.of(valid, invalid, valid);
            for (int n = 0; n < values.size(); n++) {
                append(harness, n, "{\"n\": %d, \"v\": %s}".formatted(n, values.get(n)));
            }
            run.finish();

            assertThat(execute("SELECT n, v FROM t ORDER BY n").lines())
                    .containsExactly("0\t" + stored, "2\t" + stored);
            assertThat(run.rejected()).hasSize(1);
        }
    }

    @Test
    void repeatedBatchIsDroppedButAnEqualReadingIsKept() throws Exception {
        createTable("v UInt8 DEFAULT 7");
        for (int offset : new int[] {0, 0, 1}) {
            try (SinkHarness harness = harness("t");
                    SinkRun run = harness.task()) {
                append(harness, offset, "{\"n\": 1}");
                run.finish();
            }
        }
        assertThat(execute("SELECT n, v FROM t")).isEqualTo("1\t7\n1\t7\n");
    }

    @Test
    void memberWhoseNameDiffersInCaseIsChecked() throws Exception {
        createTable("v UInt8, t Tuple(a UInt8)");
        try (SinkHarness harness = harness("t");
                SinkRun run = harness.task()) {
            append(harness, 0, "{\"n\": 0, \"V\": 300}");
            append(harness, 1, "{\"n\": 1, \"V\": 200}");
            append(harness, 2, "{\"n\": 2, \"t\": {\"A\": 300}}");
            run.finish();
            assertThat(execute("SELECT n, v FROM t")).isEqualTo("1\t200\n");
            assertThat(run.rejected()).hasSize(2);
        }
    }

    @Test
    void roundValuesLetsTheServerCutDigitsOff() throws Exception {
        createTable("at DateTime, price Decimal(3, 2)");
        var settings = Map.of("url", URL, "table", "t", "round.values", "true");
        try (var harness = new SinkHarness(new ClickHouseSink(), "rows", settings, "plant");
                SinkRun run = harness.task()) {
            append(harness, 0, "{\"at\": \"2026-01-01T00:00:05.9Z\", \"price\": 1.259}");
            run.finish();
            assertThat(execute("SELECT at, price FROM t")).isEqualTo("2026-01-01 00:00:05\t1.25\n");
        }
    }

    @Test
    void alteredTableIsFollowed() throws Exception {
        createTable("v UInt8");
        try (SinkHarness harness = harness("t");
                SinkRun run = harness.task()) {
            append(harness, 0, "{\"n\": 0, \"v\": 300}");
            append(harness, 1, "{\"n\": 1, \"w\": 1}");
            run.finish();
            execute("ALTER TABLE t MODIFY COLUMN v UInt16, ADD COLUMN w Int8");
            append(harness, 2, "{\"n\": 2, \"v\": 300, \"w\": 1}");
            append(harness, 3, "{\"n\": 3, \"w\": 200}");
            run.finish();

            assertThat(execute("SELECT n, v, w FROM t")).isEqualTo("2\t300\t1\n");
            assertThat(run.rejected()).hasSize(3);
        }
    }

    @Test
    void rowThatFailsWithAnUnknownCodeIsRejected() throws Exception {
        createTable("mean UInt8 MATERIALIZED intDiv(8, n)");
        try (SinkHarness harness = harness("t");
                SinkRun run = harness.task()) {
            for (int offset = 0; offset < 4; offset++) {
                append(harness, offset, "{\"n\": " + (offset + 3) % 4 + "}");
            }
            run.finish();

            assertThat(execute("SELECT n FROM t ORDER BY n")).isEqualTo("1\n2\n3\n");
            assertThat(run.rejected()).hasSize(1);
        }
    }

    @Test
    void missingTableStopsTheSink() throws Exception {
        try (SinkHarness harness = harness("none");
                SinkRun run = harness.task()) {
            append(harness, 0, "{\"n\": 1}");
            assertThatThrownBy(run::finish).hasMessageContaining("Code: 60");
            assertThat(run.rejected()).isEmpty();
        }
    }
}
