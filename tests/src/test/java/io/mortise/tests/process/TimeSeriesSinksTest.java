// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static io.mortise.connector.testing.ConnectorBroker.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** MQTT readings pass through the packaged broker to a real InfluxDB and a real ClickHouse. */
@Tag("system")
@Tag("no-rerun")
class TimeSeriesSinksTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PLUGIN = "connector-http";
    private static final List<String> TEXTS =
            List.of("a b,c=d", "\"q\" 'r' `s`", "C:\\temp", "x v=1 1", "#°€😀", " edge ");

    @TempDir private static Path directory;
    private static SeriesServer influx;
    private static SeriesServer clickHouse;
    private static BrokerProcess broker;
    private static AdminClient admin;

    @BeforeAll
    static void start() throws Exception {
        influx = SeriesServer.influx(directory.resolve("influx"));
        clickHouse = SeriesServer.clickHouse(directory.resolve("clickhouse"));
        broker = new BrokerProcess(directory).start();
        broker.command("plugin", "install", PLUGIN);
        admin = new AdminClient(broker);
    }

    @AfterAll
    static void stop() throws Exception {
        try (var _ = influx;
                var _ = clickHouse;
                var _ = broker) {
            // Closes all three, even if one fails.
        }
    }

    @Test
    void readingsSurviveKillsAndOutages() throws Exception {
        int count = 6_000;
        clickHouse.execute(
                "CREATE TABLE plant (device String, n Int64, celsius Float64)"
                        + " ENGINE = MergeTree ORDER BY n");
        broker.command("topic", "create", "plant", "--partitions", "4");
        Map<String, String> common =
                Map.of(
                        "transforms", "m",
                        "transforms.m.type", "InsertMqttFields",
                        "transforms.m.fields", "device:level.2",
                        "batch.max.records", "50",
                        "errors.retry.delay.max.ms", "500");
        create("points", "plant", toInflux("tags", "device", "integer.fields", "n"), common);
        create("rows", "plant", toClickHouse("table", "plant"), common);
        List<String> sinks = List.of("points", "rows");

        publishReadings(0, count / 3);
        sinks.forEach(sink -> awaitProgress(sink, 1));
        broker.kill();
        broker.start();
        publishReadings(count / 3, count / 2);
        influx.kill();
        clickHouse.kill();
        publishReadings(count / 2, count);
        for (String sink : sinks) {
            awaitState(sink, "RETRYING");
        }
        influx.start();
        clickHouse.start();

        List<String> expected =
                IntStream.range(0, count)
                        .mapToObj(n -> "[\"d%d\",%d,%s]".formatted(n % 7, n, celsius(n)))
                        .toList();
        String rows = "SELECT DISTINCT device, toInt32(n), celsius FROM plant";
        await(() -> clickHouse.select(rows).size() >= count, () -> "" + status("rows"));
        assertThat(sorted(clickHouse.select(rows), 0))
                .isEqualTo(expected.stream().sorted().toList());
        String points = "SELECT device, n, celsius FROM plant";
        await(() -> influx.influxQl(points).size() >= count, () -> "" + status("points"));
        assertThat(sorted(influx.influxQl(points), 1))
                .isEqualTo(expected.stream().sorted().toList());

        // A second delivery of every record must overwrite the same points.
        JsonNode before = influx.influxQl(points);
        create("again", "plant", toInflux("tags", "device", "integer.fields", "n"), common);
        awaitProgress("again", count);
        assertThat(influx.influxQl(points)).isEqualTo(before);
    }

    /** Whole numbers and fractions alternate, which must not change the type of the field. */
    private static String celsius(int n) {
        return n / 2 + (n % 2 == 0 ? "" : ".5");
    }

    private static void publishReadings(int from, int to) throws Exception {
        publish(
                from,
                to,
                n -> "plant/d" + n % 7,
                n -> "{\"n\": %d, \"celsius\": %s}".formatted(n, celsius(n)));
    }

    @Test
    void influxKeepsTextAndRejectsEachBadValueOnce() throws Exception {
        List<String> values = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        long at = 1_767_225_600_000L;
        for (String text : TEXTS) {
            int n = values.size();
            values.add(json(Map.of("at", at + n, "t", text, "s", text + "\\", "v", n)));
            expected.add(json(List.of((at + n) * 1_000_000L, text, text + "\\", n)));
        }
        List<String> bad =
                List.of(
                        "{\"at\": 1767225600001, \"v\": \"warm\"}",
                        "not JSON",
                        "{\"at\": 1767225600002, \"t\": \"a\\nb\", \"v\": 1}",
                        "{\"at\": 1767225600003, \"t\": \"" + "x".repeat(70_000) + "\", \"v\": 1}",
                        "{\"at\": 1767225600004, \"s\": true}",
                        "{\"at\": 1767225600, \"v\": 1}");
        for (int i = 0; i < bad.size(); i++) {
            values.add(2 * i + 1, bad.get(i));
        }

        carry(
                "texts",
                values,
                toInflux("measurement", "a, b=${topic}", "tags", "t", "timestamp.field", "at"));

        assertThat(deadLetters("texts")).isEqualTo(bad);
        assertThat(sorted(influx.influxQl("SELECT t, s, v FROM \"a, b=texts\""), 0))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void influxRejectsAConflictWithinTheFirstBatchAndAnExpiredPoint() throws Exception {
        influx.influxQl("CREATE RETENTION POLICY day ON plant DURATION 1d REPLICATION 1");
        long now = System.currentTimeMillis();
        List<String> values =
                List.of(
                        json(Map.of("at", now, "v", 1)),
                        json(Map.of("at", now, "t", "other", "v", "warm")),
                        json(Map.of("at", 1_000_000_000_000L, "v", 2)),
                        json(Map.of("at", now, "t", "last", "v", 3)));

        carry(
                "fresh",
                values,
                toInflux("retention.policy", "day", "tags", "t", "timestamp.field", "at"));

        assertThat(deadLetters("fresh")).isEqualTo(values.subList(1, 3));
        assertThat(sorted(influx.influxQl("SELECT v FROM day.fresh"), 1))
                .containsExactly("[1]", "[3]");
    }

    @Test
    void aReplayedDeadLetterKeepsTheTimeOfItsReading() throws Exception {
        influx.send("POST", "/write?db=plant", "late v=true".getBytes(UTF_8));
        carry("late", List.of("{\"v\": 1}"), toInflux());
        JsonNode trial =
                admin.call("POST", "/connectors/try", definition("trial", "late", toInflux()));
        String line = trial.at("/records/0/content").asText();
        assertThat(line).startsWith("late v=1 ");
        assertThat(deadLetters("late")).hasSize(1);

        influx.influxQl("DROP MEASUREMENT late");
        admin.call("POST", "/connectors/late/replay");

        await(() -> influx.influxQl("SELECT v FROM late").size() == 1, () -> "" + status("late"));
        assertThat(influx.influxQl("SELECT v FROM late").at("/0/0").asLong() / 1_000_000)
                .isEqualTo(Long.parseLong(line.substring("late v=1 ".length())) / 1_000_000);
    }

    @Test
    void clickHouseKeepsTextAndRejectsEachBadValueOnce() throws Exception {
        String table = "`my db`.`a\\`b\\\\ (n) VALUES`";
        clickHouse.execute("CREATE DATABASE `my db`");
        clickHouse.execute(
                "CREATE TABLE "
                        + table
                        + " (n UInt8, s String, at DateTime, e Enum8('x' = 1), u UUID,"
                        + " f FixedString(2), d Decimal(9, 2)) ENGINE = MergeTree ORDER BY n");
        List<String> bad =
                List.of(
                        "{\"n\": \"warm\"}",
                        "{\"n\": -1}",
                        "{\"s\": 5}",
                        "{\"n\": 300}",
                        "{\"at\": \"soon\"}",
                        "{\"at\": \"junk\"}",
                        "{\"at\": \"\"}",
                        "{\"at\": \"2024-02-31 00:00:00\"}",
                        "{\"at\": 1777629600000}",
                        "{\"at\": \"1767225605\"}",
                        "{\"n\": null}",
                        "{\"d\": \"\"}",
                        "{\"u\": \"zzzzzzzz-zzzz-zzzz-zzzz-zzzzzzzzzzzz\"}",
                        "{\"e\": \"y\"}",
                        "{\"u\": \"y\"}",
                        "{\"f\": \"long\"}",
                        "{\"d\": 1e20}",
                        "{\"other\": 1}",
                        "{\"s\": \"\\ud800\"}",
                        "{\"n\": 1} {\"n\": 2}",
                        "[{\"n\": 1}]",
                        "{\"n\":");
        List<String> values = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (int n = 0; n < bad.size(); n++) {
            String text = TEXTS.get(n % TEXTS.size()) + "\n\\";
            values.add(
                    JSON.writerWithDefaultPrettyPrinter()
                            .writeValueAsString(
                                    Map.of("n", n, "s", text, "at", "2026-05-01T12:00:00+02:00")));
            values.add(bad.get(n));
            expected.add(json(List.of(n, text, "2026-05-01 10:00:00")));
        }

        carry("typed", values, toClickHouse("database", "my db", "table", "a`b\\ (n) VALUES"));

        assertThat(deadLetters("typed")).isEqualTo(bad);
        assertThat(sorted(clickHouse.select("SELECT n, s, at FROM " + table), 0))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void clickHouseRejectsARowThatFailsWithAnUnknownCode() throws Exception {
        clickHouse.execute(
                "CREATE TABLE means (n UInt8, mean UInt8 MATERIALIZED intDiv(8, n)) ENGINE ="
                        + " MergeTree ORDER BY n");
        List<String> values = List.of("{\"n\": 1}", "{\"n\": 0}", "{\"n\": 2}", "{\"n\": 4}");

        carry("means", values, toClickHouse("table", "means"));

        assertThat(deadLetters("means")).containsExactly(values.get(1));
        assertThat(sorted(clickHouse.select("SELECT n FROM means"), 0))
                .containsExactly("[1]", "[2]", "[4]");
    }

    @Test
    void clickHouseStoresTheRecordsTimeAndIgnoresUnknownMembersOnRequest() throws Exception {
        clickHouse.execute("CREATE TABLE loose (n UInt8, ms Int64) ENGINE = MergeTree ORDER BY n");
        carry(
                "loose",
                List.of("{\"n\": 1, \"other\": {\"a\": [1]}}"),
                toClickHouse(
                        "table",
                        "loose",
                        "unknown.fields",
                        "ignore",
                        "transforms",
                        "t",
                        "transforms.t.type",
                        "InsertField",
                        "transforms.t.timestamp.field",
                        "ms"));
        assertThat(sorted(clickHouse.select("SELECT n, ms > 1600000000000 FROM loose"), 0))
                .containsExactly("[1,1]");
    }

    @Test
    void wrongSettingsStopTheConnectorAndRejectNothing() throws Exception {
        admin.createTopic("wrong");
        publish(0, 1, _ -> "wrong", _ -> "{\"n\": 1}");
        Map<String, Map<String, String>> cases =
                Map.of(
                        "database not found", toInflux("database", "none"),
                        "authorization failed", toInflux("password", "wr0ng"),
                        "Code: 60", toClickHouse("table", "none"),
                        "Code: 193", toClickHouse("table", "none", "password", "wr0ng"));
        for (var entry : cases.entrySet()) {
            String name = entry.getKey().replaceAll("\\W", "");
            create(name, "wrong", entry.getValue(), Map.of("errors.tolerance", "all"));
            awaitState(name, "FAILED");
            assertThat(status(name).toString()).contains(entry.getKey());
            assertThat(status(name).path("rejected").asInt()).isZero();
            assertThat(testConnection(entry.getValue())).contains(entry.getKey());
        }
        assertThat(testConnection(toInflux())).isEmpty();
        assertThat(testConnection(toClickHouse("database", "system", "table", "one"))).isEmpty();
    }

    /** Returns the error, or an empty string if the test succeeds. */
    private static String testConnection(Map<String, String> settings) {
        JsonNode result =
                admin.call("POST", "/connectors/test", definition("probe", "wrong", settings));
        return result.path("ok").asBoolean() ? "" : result.toString();
    }

    @Test
    void theSecondWriteApiReachesVictoriaMetrics() throws Exception {
        try (var server = SeriesServer.victoriaMetrics(directory.resolve("victoria"))) {
            long now = System.currentTimeMillis();
            carry(
                    "metrics",
                    List.of(json(Map.of("at", now, "t", "a b,c=d", "v", 21.5))),
                    Map.of(
                            "type",
                            "influx",
                            "url",
                            server.url(),
                            "bucket",
                            "plant",
                            "tags",
                            "t",
                            "timestamp.field",
                            "at"));
            String export = "/api/v1/export?match%5B%5D=metrics_v";
            await(() -> !server.send("GET", export, new byte[0]).isEmpty(), () -> "no series");
            JsonNode series = JSON.readTree(server.send("GET", export, new byte[0]));
            assertThat(series.at("/metric/t").asText()).isEqualTo("a b,c=d");
            assertThat(series.path("values")).hasToString("[21.5]");
            assertThat(series.path("timestamps")).hasToString("[" + now + "]");
        }
    }

    /** Prints the rates of each sink and of plain inserts of the same rows, in alternation. */
    @Test
    @Tag("deep")
    void ratesAgainstPlainInserts() throws Exception {
        int rowCount = 5_000_000;
        int pointCount = 1_000_000;
        long epoch = 1_800_000_000_000L;
        IntFunction<String> row =
                n ->
                        "{\"device\":\"d"
                                + n % 100
                                + "\",\"at\":"
                                + (epoch + n)
                                + ",\"celsius\":"
                                + celsius(n % 90)
                                + ",\"n\":"
                                + n
                                + "}";
        fill("rate", pointCount, row);
        fill("rates", rowCount, row);
        List<byte[]> rows = bodies(rowCount, 100_000, row);
        List<byte[]> points =
                bodies(
                        pointCount,
                        5_000,
                        n ->
                                "rate,device=d%d celsius=%s,n=%di %d000000"
                                        .formatted(n % 100, celsius(n % 90), n, epoch + n));
        for (int round = 0; round < 5; round++) {
            String name = "rate" + round;
            for (String target : List.of("plain", name)) {
                influx.influxQl("CREATE DATABASE " + target);
                clickHouse.execute(
                        "CREATE TABLE "
                                + target
                                + " (device String, at Int64, celsius Float64, n Int64)"
                                + " ENGINE = MergeTree ORDER BY (device, at)");
            }
            Map<String, String> toPoints =
                    toInflux(
                            "database",
                            name,
                            "tags",
                            "device",
                            "integer.fields",
                            "n",
                            "timestamp.field",
                            "at");
            Map<String, String> toRows = toClickHouse("table", name, "batch.linger.ms", "0");
            String insert = "/?query=INSERT+INTO+plain+FORMAT+JSONEachRow";
            System.out.printf(
                    "rows/s: InfluxDB plain %.0f, sink %.0f; ClickHouse plain %.0f, sink %.0f%n",
                    pointCount / insertSeconds(influx, "/write?db=plain", points),
                    pointCount / sinkSeconds(name + "i", "rate", pointCount, toPoints),
                    rowCount / insertSeconds(clickHouse, insert, rows),
                    rowCount / sinkSeconds(name + "c", "rates", rowCount, toRows));
            assertThat(
                            influx.influxQl("SELECT count(n) FROM " + name + "..rate")
                                    .at("/0/1")
                                    .asInt())
                    .isEqualTo(pointCount);
            assertThat(clickHouse.execute("SELECT count() FROM " + name))
                    .isEqualTo(rowCount + "\n");
            for (String target : List.of("plain", name)) {
                influx.influxQl("DROP DATABASE " + target);
                clickHouse.execute("DROP TABLE " + target);
            }
        }
    }

    private static void fill(String topic, int count, IntFunction<String> value) throws Exception {
        broker.command("topic", "create", topic, "--partitions", "1");
        try (var producer = new KafkaClients(broker).producer(Map.of("batch.size", 500_000))) {
            for (int n = 0; n < count; n++) {
                var _ = producer.send(new ProducerRecord<>(topic, value.apply(n)));
            }
        }
    }

    private static List<byte[]> bodies(int count, int size, IntFunction<String> line) {
        return IntStream.range(0, count / size)
                .mapToObj(i -> IntStream.range(i * size, (i + 1) * size).mapToObj(line))
                .map(lines -> lines.collect(Collectors.joining("\n")).getBytes(UTF_8))
                .toList();
    }

    private static double insertSeconds(SeriesServer server, String path, List<byte[]> bodies)
            throws Exception {
        long start = System.nanoTime();
        for (byte[] body : bodies) {
            server.send("POST", path, body);
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private static double sinkSeconds(
            String name, String topic, int count, Map<String, String> settings) {
        long start = System.nanoTime();
        create(name, topic, settings, Map.of());
        await(
                () -> {
                    TimeUnit.MILLISECONDS.sleep(150); // Frequent requests would slow the sink down.
                    return status(name).path("written").asInt() == count;
                },
                () -> "" + status(name));
        return (System.nanoTime() - start) / 1e9;
    }

    private static Map<String, String> toInflux(String... more) {
        return settings(
                Map.of("type", "influx", "url", influx.url(), "api", "v1", "database", "plant"),
                more);
    }

    private static Map<String, String> toClickHouse(String... more) {
        return settings(Map.of("type", "clickhouse", "url", clickHouse.url()), more);
    }

    private static Map<String, String> settings(Map<String, String> base, String... pairs) {
        Map<String, String> all = new HashMap<>(base);
        all.put("username", SeriesServer.USER);
        all.put("password", SeriesServer.PASSWORD);
        for (int i = 0; i < pairs.length; i += 2) {
            all.put(pairs[i], pairs[i + 1]);
        }
        return all;
    }

    private static Map<String, ?> definition(
            String name, String topic, Map<String, String> settings) {
        return Map.of(
                "name", name, "plugin", PLUGIN, "topics", List.of(topic), "settings", settings);
    }

    private static void create(
            String name, String topic, Map<String, String> settings, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(more);
        admin.call("POST", "/connectors", definition(name, topic, all));
    }

    /** Publishes the values before the sink exists, so that they arrive in one batch. */
    private static void carry(String topic, List<String> values, Map<String, String> settings)
            throws Exception {
        broker.command("topic", "create", topic, "--partitions", "1");
        broker.command("topic", "create", topic + "-dead", "--partitions", "1");
        publish(0, values.size(), _ -> topic, values::get);
        create(
                topic,
                topic,
                settings,
                Map.of(
                        "errors.tolerance",
                        "all",
                        "errors.deadletterqueue.topic.name",
                        topic + "-dead"));
        awaitProgress(topic, values.size());
    }

    private static List<String> deadLetters(String topic) {
        return new KafkaClients(broker).committed(topic + "-dead");
    }

    private static void publish(
            int from, int to, IntFunction<String> topic, IntFunction<String> payload)
            throws Exception {
        var client =
                Mqtt3Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.mqttPort())
                        .buildAsync();
        client.connect().get(60, TimeUnit.SECONDS);
        List<CompletableFuture<?>> acknowledgements = new ArrayList<>();
        for (int n = from; n < to; n++) {
            acknowledgements.add(
                    client.publishWith()
                            .topic(topic.apply(n))
                            .qos(MqttQos.AT_LEAST_ONCE)
                            .payload(payload.apply(n).getBytes(UTF_8))
                            .send());
        }
        for (CompletableFuture<?> acknowledgement : acknowledgements) {
            acknowledgement.get(60, TimeUnit.SECONDS);
        }
        client.disconnect().get(60, TimeUnit.SECONDS);
    }

    private static JsonNode status(String name) {
        return admin.call("GET", "/connectors/" + name).path("status");
    }

    private static void awaitState(String name, String state) {
        await(() -> status(name).path("state").asText().equals(state), () -> "" + status(name));
    }

    private static void awaitProgress(String name, int records) {
        await(
                () -> {
                    JsonNode status = status(name);
                    return status.path("written").asInt() + status.path("rejected").asInt()
                            >= records;
                },
                () -> "" + status(name));
    }

    /** Returns each row as a JSON array, without its first {@code skipped} columns. */
    private static List<String> sorted(JsonNode rows, int skipped) {
        return rows.valueStream()
                .map(row -> JSON.createArrayNode().addAll(row.valueStream().skip(skipped).toList()))
                .map(JsonNode::toString)
                .sorted()
                .toList();
    }

    private static String json(Object value) {
        return JSON.valueToTree(value).toString();
    }
}
