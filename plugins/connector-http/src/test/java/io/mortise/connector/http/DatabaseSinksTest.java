// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mortise.connector.http.sink.ClickHouseSink;
import io.mortise.connector.http.sink.InfluxSink;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The requests of the InfluxDB and ClickHouse sinks, and responses that only a mock can give. */
class DatabaseSinksTest {
    private static final String TOKEN = "insert_deduplication_token";

    private record Request(String uri, String authorization, String body) {}

    private final List<Request> writes = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private volatile String answer = "";
    private volatile String knownSettings = TOKEN + "\nasync_insert\ntimezone=Europe/Berlin\n";
    private volatile String description = "";
    private volatile Predicate<String> isUnavailable = _ -> false;
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            boolean query = body.endsWith("FORMAT TabSeparated");
            if (isUnavailable.test(body)) {
                exchange.sendResponseHeaders(503, -1);
                return;
            }
            if (!query) {
                String login = exchange.getRequestHeaders().getFirst("Authorization");
                writes.add(new Request(exchange.getRequestURI().toString(), login, body));
            }
            byte[] text =
                    (!query ? answer : body.startsWith("DESCRIBE") ? description : knownSettings)
                            .getBytes(UTF_8);
            exchange.sendResponseHeaders(query ? 200 : status, text.length == 0 ? -1 : text.length);
            exchange.getResponseBody().write(text);
        }
    }

    private SinkHarness harness(String type) {
        return harness(type, "all");
    }

    private SinkHarness harness(String type, String tolerance) {
        boolean influx = type.equals("influx");
        SinkConnector sink = influx ? new InfluxSink() : new ClickHouseSink();
        Map<String, String> settings =
                new HashMap<>(
                        influx
                                ? Map.of("bucket", "a&b", "org", "my org", "token", "t0ken")
                                : Map.of("table", "readings"));
        settings.put("url", "http://127.0.0.1:" + server.getAddress().getPort() + "/");
        settings.put("errors.tolerance", tolerance);
        return new SinkHarness(sink, "series", settings, "plant");
    }

    private static void append(SinkHarness harness, long offset, String value) {
        harness.append(
                new SinkRecord(
                        "plant", "plant", 0, offset, 1, null, value.getBytes(UTF_8), List.of()));
    }

    @Test
    void influxUsesTheSecondApiByDefault() throws Exception {
        try (var harness = harness("influx");
                SinkRun run = harness.task()) {
            append(harness, 0, "21");
            append(harness, 1, "21.5");
            run.finish();
            assertThat(writes)
                    .containsExactly(
                            new Request(
                                    "/api/v2/write?bucket=a%26b&org=my+org",
                                    "Token t0ken",
                                    "plant value=21 1000000\nplant value=21.5 1000001\n"));
        }
    }

    @Test
    void influxDividesABatchWhosePointsAreLarge() throws Exception {
        try (var harness = harness("influx");
                SinkRun run = harness.task()) {
            for (int i = 0; i < 12; i++) {
                append(harness, i, "{\"" + "k".repeat(40_000) + "\": [" + "1,".repeat(24) + "1]}");
            }
            run.start();
            run.put(12);
            assertThat(writes).map(it -> it.body().lines().count()).containsExactly(9L, 3L);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    influx     | 422 | failure writing points to database: partial write | true
                    influx     | 400 | parsing failed for write_lp endpoint              | true
                    influx     | 400 | dml handler error: schema conflict: table plant   | true
                    influx     | 413 | too large                                         | true
                    influx     | 400 | something new                                     | false
                    influx     | 500 | partial write: timeout                            | false
                    influx     | 200 | <html>Sign in</html>                              | false
                    clickhouse | 500 | Code: 469. Constraint is violated                 | true
                    clickhouse | 400 | Code: 691. (while reading the value of key e)     | true
                    clickhouse | 500 | Code: 49. Logical error                           | false
                    clickhouse | 500 | Code: 241. (while reading the value of key s)     | false
                    clickhouse | 500 | Code: 252. Too many parts                         | false
                    clickhouse | 400 | Code: 9999. Something new                         | false
                    clickhouse | 200 | Code: 159. Timeout exceeded                       | false
                    clickhouse | 200 | <html>Sign in</html>                              | false
                    clickhouse | 400 | Bad Request                                       | false
                    """)
    void onlyKnownFailuresRejectARecordAtOnce(String type, int code, String text, boolean rejected)
            throws Exception {
        status = code;
        answer = text;
        try (var harness = harness(type);
                SinkRun run = harness.task()) {
            append(harness, 0, "{\"v\": 1}");
            run.start();
            if (rejected) {
                run.put(1);
            } else {
                assertThatThrownBy(() -> run.put(1)).isInstanceOf(RetriableException.class);
            }
            assertThat(run.rejected()).hasSize(rejected ? 1 : 0);
        }
    }

    @Test
    void clickHouseInsertsTheValidRowsOfABatchTogether() throws Exception {
        description = "v\tUInt8\t\t\n";
        try (var harness = harness("clickhouse");
                SinkRun run = harness.task()) {
            for (int i = 0; i < 100; i++) {
                append(harness, i, "{\"v\": " + (i % 10 == 3 ? 300 : i) + "}");
            }
            run.start();
            run.put(100);
            assertThat(run.rejected()).hasSize(10);
            assertThat(writes).map(it -> it.body().lines().count()).containsExactly(90L);
        }
    }

    @Test
    void theNextBatchIsTakenBeforeTheServerHasAnswered() throws Exception {
        var answered = new CompletableFuture<Boolean>();
        isUnavailable = body -> body.startsWith("{") && answered.join();
        try (var harness = harness("clickhouse");
                SinkRun run = harness.task()) {
            IntStream.range(0, 2_000).forEach(i -> append(harness, i, row(i)));
            run.start();
            run.put(1_000);
            run.flush();
            assertThat(run.unsafe()).isEqualTo(1_000);

            answered.complete(false);
            run.put(1_000);
            run.flush();
            assertThat(run.unsafe()).isEqualTo(1_000);
            run.flush();
            assertThat(run.unsafe()).isZero();
            assertThat(storedRows()).isEqualTo(rows(2_000, -1));
        }
    }

    /**
     * Each of the first requests fails in turn, with an invalid row in the second batch or none.
     */
    @ParameterizedTest
    @CsvSource({"all, -1", "all, 1000", "all, 1500", "none, 1000", "none, 1500"})
    void overlappingBatchesStoreEachRowOnceAndInOrder(String tolerance, int invalid)
            throws Exception {
        description = "v\tUInt16\t\t\n";
        for (int failing = 0; failing < 8; failing++) {
            writes.clear();
            var requestsLeft = new AtomicInteger(failing);
            isUnavailable = _ -> requestsLeft.getAndDecrement() == 0;
            try (var harness = harness("clickhouse", tolerance);
                    SinkRun run = harness.task()) {
                IntStream.range(0, 3_000)
                        .forEach(i -> append(harness, i, row(i == invalid ? -1 : i)));

                if (tolerance.equals("all")) {
                    carry(run);
                    assertThat(storedRows()).isEqualTo(rows(3_000, invalid));
                } else {
                    assertThatThrownBy(() -> carry(run))
                            .isInstanceOf(RejectedRecordException.class);
                    assertThat(storedRows()).isEqualTo(rows(invalid, -1));
                }
            }
        }
    }

    private static void carry(SinkRun run) throws Exception {
        run.start();
        for (boolean more = true; more; ) {
            try {
                more = run.put(1_000);
                run.flush();
                run.commit();
            } catch (RetriableException _) {
                run.stop();
                run.start();
                more = true;
            }
        }
    }

    private static String row(int value) {
        return "{\"v\": " + value + "}";
    }

    private static List<String> rows(int count, int omitted) {
        return IntStream.range(0, count).filter(i -> i != omitted).mapToObj(i -> row(i)).toList();
    }

    private List<String> storedRows() {
        return writes.stream().flatMap(it -> it.body().lines()).toList();
    }

    @Test
    void clickHouseRepeatsItsTokenOnlyForTheSameRecords() throws Exception {
        try (var harness = harness("clickhouse");
                SinkRun run = harness.task()) {
            append(harness, 0, "{\"v\": 1}");
            status = 503;
            run.start();
            assertThatThrownBy(() -> run.put(1)).isInstanceOf(RetriableException.class);
            run.stop();
            status = 200;
            run.finish();
            append(harness, 1, "{\"v\": 1}");
            run.finish();
            harness.truncate(1);
            append(harness, 1, "{\"v\": 2}");
            try (SinkRun restored = harness.task()) {
                restored.finish();
            }
        }
        List<String> uris = writes.stream().map(Request::uri).toList();
        assertThat(uris).hasSize(4).allMatch(it -> it.contains("async_insert=0&" + TOKEN + "="));
        assertThat(uris.get(1)).isEqualTo(uris.get(0));
        assertThat(uris.subList(1, 4)).doesNotHaveDuplicates();
    }

    @Test
    void clickHouseWithoutTokensDoesNotDeduplicateByContent() throws Exception {
        knownSettings = "";
        try (var harness = harness("clickhouse");
                SinkRun run = harness.task()) {
            harness.append(0, 0, null, "{\"v\": 1}".getBytes(UTF_16LE));
            harness.append(0, 1, null, null);
            append(harness, 2, "\ufeff{\"v\": 1}");
            append(harness, 3, " {\"v\": 1}");
            run.finish();
            assertThat(run.rejected()).hasSize(3);
        }
        assertThat(writes).hasSize(1);
        assertThat(writes.getFirst().uri()).contains("insert_deduplicate=0").doesNotContain(TOKEN);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    UInt8                    | 300              | true
                    UInt64                   | 1000             | false
                    Float64                  | null             | true
                    Float64                  | ""               | true
                    Float64                  | "-1.5e3"         | false
                    Nullable(Float64)        | null             | false
                    Nullable(Decimal(9, 2))  | ""               | true
                    Decimal(9, 2)            | 1.239            | true
                    Decimal(9, 2)            | "1.239"          | true
                    Decimal(9, 2)            | -1234567.8900    | false
                    Decimal(9, 2)            | 12345678         | true
                    Decimal(9, 2)            | 125e-2           | false
                    Decimal(9, 2)            | 1e-3             | true
                    Decimal(9, 2)            | "1e2147483647"   | true
                    Decimal(2, 2)            | 0.000            | false
                    Array(Decimal(38, 0))    | [1, 0.5]         | true
                    String                   | null             | true
                    Array(Float32)           | [1, null]        | true
                    Array(Nullable(Float32)) | [1, null]        | false
                    Array(Nullable(Float32)) | null             | true
                    Map(String, UInt8)       | {"a": 1}         | false
                    DateTime                 | 1767225          | true
                    DateTime                 | "1767225600"     | false
                    DateTime                 | "2026-01-01 00:00:05.9" | true
                    DateTime                 | "2026-03-29 02:30:00"   | true
                    DateTime('UTC')          | "2026-03-29 02:30:00"   | false
                    Date                     | "2026-01-01 23:00:00"   | true
                    DateTime64(3)            | 1767225600       | true
                    DateTime64(3)            | 1767225600000    | false
                    DateTime64(3)            | "1767225600.5"   | false
                    DateTime64(3)            | 1767225600000000 | true
                    DateTime64(6)            | 1767225600000    | true
                    """)
    void clickHouseChecksTheLastColumnOfAWideTable(String type, String value, boolean rejected)
            throws Exception {
        description = "other\tUInt8\t\t\n".repeat(1_000) + "v\t" + type + "\t\t\n";
        try (var harness = harness("clickhouse");
                SinkRun run = harness.task()) {
            append(harness, 0, "{\"v\": " + value + "}");
            run.finish();
            assertThat(run.rejected()).hasSize(rejected ? 1 : 0);
            assertThat(writes).hasSize(rejected ? 0 : 1);
        }
    }
}
