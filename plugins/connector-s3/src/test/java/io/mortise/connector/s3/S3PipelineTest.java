// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.lake.Clients;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.testing.RateLimit;
import io.mortise.spi.testing.TcpProxy;
import io.mortise.spi.testing.connector.SinkHarness;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Messages of MQTT and Kafka as objects of MinIO. */
@Tag("system")
class S3PipelineTest {
    private static MinioServer minio;

    @TempDir private Path data;

    @BeforeAll
    static void start() throws Exception {
        minio = new MinioServer();
    }

    @AfterAll
    static void end() throws Exception {
        minio.close();
    }

    private static String settings(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(minio.settings());
        all.putAll(more);
        return all.entrySet().stream()
                .map(it -> "\"" + it.getKey() + "\": \"" + it.getValue() + "\"")
                .collect(Collectors.joining(", ", "{", "}"));
    }

    @Test
    void messagesOfAllProtocolsBecomeLinesOnce() throws Exception {
        String settings =
                settings(Map.of("object.max.age.ms", "200", "object.compression", "gzip"));
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-s3")) {
            broker.topic("orders", 1);
            broker.connector("archive", "connector-s3", "orders", settings);
            broker.publish("orders", "{\"id\": 1, \"price\": 12.500}");
            broker.produce("orders", "2", "{\n  \"id\": 2, \"text\": \"a\\nb\"\n}");
            ConnectorBroker.await(() -> lines("orders/").length() > 40, () -> "no objects");
        }
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-s3")) {
            broker.produce("orders", "3", "{\"id\": 3}");
            ConnectorBroker.await(() -> lines("orders/").contains("3}"), () -> "no third line");
        }
        assertThat(lines("orders/"))
                .isEqualTo(
                        "{\"id\":1,\"price\":12.500}\n{\"id\":2,\"text\":\"a\\nb\"}\n{\"id\":3}\n");
    }

    @Test
    void anObjectWithLostRecordsStopsTheSink(@TempDir Path other) throws Exception {
        Path backup = other.resolve("backup");
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-s3")) {
            broker.topic("reused", 1);
            broker.connector(
                    "out", "connector-s3", "reused", settings(Map.of("object.max.records", "2")));
            broker.awaitState("out", "RUNNING");
            broker.produce("reused", null, "1");
            broker.backup(backup);
            broker.produce("reused", null, "2");
            ConnectorBroker.await(() -> !lines("reused/").isEmpty(), () -> "no object");
        }
        try (var broker = ConnectorBroker.restore(backup, other.resolve("data"), "connector-s3")) {
            broker.produce("reused", null, "3");
            assertThat(broker.awaitState("out", "FAILED").toString())
                    .contains("the log has lost", "give object.name another prefix");

            // The second connector finds the object of the first, which has the same branch.
            String moved =
                    settings(
                            Map.of(
                                    "object.max.records",
                                    "2",
                                    "object.name",
                                    "moved/" + ObjectName.DEFAULT));
            for (int i = 0; i < 2; i++) {
                broker.request("DELETE", "/connectors/out", null);
                broker.connector("out", "connector-s3", "reused", moved);
                ConnectorBroker.await(
                        () -> broker.status("out").path("written").asInt() == 2,
                        () -> "not written");
            }
        }
        assertThat(lines("reused/")).isEqualTo("1\n2\n");
        assertThat(lines("moved/")).isEqualTo("1\n3\n");
    }

    @Test
    void rowsOfCsvAreQuotedWhereTheyMustBe() throws Exception {
        String settings =
                settings(
                        Map.of(
                                "object.max.records",
                                "2",
                                "object.format",
                                "csv",
                                "csv.columns",
                                "id, text, more"));
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-s3")) {
            broker.topic("rows", 1);
            broker.connector("rows", "connector-s3", "rows", settings);
            broker.produce("rows", null, "{\"id\": 1.50, \"text\": \"a, \\\"b\\\"\\nc\"}");
            broker.produce("rows", null, "{\"text\": \"d\", \"more\": {\"x\": [1]}}");
            ConnectorBroker.await(() -> !lines("rows/").isEmpty(), () -> "no object");
        }
        assertThat(lines("rows/"))
                .isEqualTo("id,text,more\n1.50,\"a, \"\"b\"\"\nc\",\n,d,\"{\"\"x\"\":[1]}\"\n");
    }

    private static String lines(String prefix) throws Exception {
        return String.join("", minio.objects(prefix).values());
    }

    @Test
    void parquetObjectsAreReadByDuckDb(@TempDir Path downloads) throws Exception {
        String settings =
                settings(
                        Map.of(
                                "object.max.records",
                                "2",
                                "object.format",
                                "parquet",
                                "object.compression",
                                "zstd",
                                "parquet.columns",
                                "id:long, price:decimal(10,2)"));
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-s3")) {
            broker.topic("lake", 1);
            broker.connector("lake", "connector-s3", "lake", settings);
            broker.publish("lake/a", "{\"id\": 1, \"price\": 12.5}");
            broker.produce("lake", "b", "{\"id\": 2}");
            ConnectorBroker.await(() -> !lines("lake/").isEmpty(), () -> "no object");
        }
        String name = "lake/0/00000000000000000000.parquet";
        byte[] object =
                minio.client()
                        .getObjectAsBytes(it -> it.bucket(MinioServer.BUCKET).key(name))
                        .asByteArray();
        assertThat(DuckDb.query(downloads, object, "select id, price, decode(_key) from $file"))
                .containsExactly("1|12.50|a", "2|null|b");
    }

    private static SinkHarness harness(String topic, String maxAgeMillis) {
        Map<String, String> all = new HashMap<>(minio.settings());
        all.putAll(
                Map.of(
                        "object.max.age.ms",
                        maxAgeMillis,
                        "object.max.records",
                        "3",
                        "errors.tolerance",
                        "all"));
        return new SinkHarness(new S3Sink(), topic, all, topic);
    }

    private static void append(SinkHarness harness, String... values) {
        for (int i = 0; i < values.length; i++) {
            harness.append(0, i, null, values[i].getBytes(UTF_8));
        }
    }

    @Test
    void aLateTaskNeitherOverwritesAnObjectNorBeginsOneInsideIt() throws Exception {
        try (var harness = harness("late", "0");
                var late = harness.task();
                var other = harness.task()) {
            append(harness, "0", "1", "2", "3");
            late.start();
            late.put(1);
            other.start();
            other.put(3);

            late.flush();
            assertThat(late.unsafe()).as("the position stays before the object").isOne();
            late.finish();
        }
        assertThat(minio.objects("late/").values()).containsExactly("0\n1\n2\n", "3\n");
    }

    @Test
    void aTopicThatIsMadeAnewIsNotTakenForWritten() throws Exception {
        try (var harness = harness("anew", "0");
                var run = harness.task()) {
            append(harness, "1");
            run.finish();
        }
        try (var harness = harness("anew", "0");
                var run = harness.task()) {
            append(harness, "2");
            assertThatThrownBy(run::finish).hasMessageContaining("holds other records");
        }
    }

    @Test
    void deadLettersAreKeptBeforeTheirObjectIsWritten() throws Exception {
        try (var harness = harness("dead", "60000");
                var run = harness.task()) {
            append(harness, "0", "{", "2", "3");
            run.start();
            assertThatThrownBy(
                            () ->
                                    run.put(
                                            4,
                                            _ -> {
                                                throw new RefusedException(
                                                        Reason.NOT_READY, "not now");
                                            }))
                    .hasMessageContaining("not now");
        }
        assertThat(minio.objects("dead/")).isEmpty();
    }

    @Test
    void routingIsRefusedAndNotIgnored() throws Exception {
        String settings =
                settings(Map.of("transforms", "r", "transforms.r.type", "TimestampRouter"));
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-s3")) {
            broker.publish("routed", "{}");
            broker.connector("routed", "connector-s3", "routed", settings);
            assertThat(broker.awaitState("routed", "FAILED").toString()).contains("object.name");
        }
    }

    private static int port() {
        return URI.create(minio.settings().get("endpoint")).getPort();
    }

    private static Map<String, String> through(String endpoint) {
        Map<String, String> all = new HashMap<>(minio.settings());
        all.put("endpoint", endpoint);
        return all;
    }

    @Test
    void anUploadMayTakeLongerThanTheRequestTimeout() throws Exception {
        String value = '"' + "x".repeat(400_000) + '"';
        var upload = new RateLimit(200_000);
        try (var relay =
                new TcpProxy(it -> it.connect(port()).forward(upload, TcpProxy.Filter.UNCHANGED))) {
            Map<String, String> all = through("http://127.0.0.1:" + relay.port());
            all.putAll(Map.of("timeout.ms", "1000", "object.max.records", "1"));
            try (var harness = new SinkHarness(new S3Sink(), "slow", all, "slow");
                    var run = harness.task()) {
                run.finish();
                harness.append(0, 0, null, value.getBytes(UTF_8));
                run.put(1);
            }
        }
        assertThat(lines("slow/")).isEqualTo(value + "\n");
    }

    @Test
    void onlyStoredRecordsAreCounted() throws Exception {
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-s3")) {
            broker.topic("counted", 1);
            List.of("1", "{", "2", "3", "4").forEach(it -> broker.publish("counted", it));
            broker.connector(
                    "counted",
                    "connector-s3",
                    "counted",
                    settings(Map.of("object.max.records", "3", "errors.tolerance", "all")));
            ConnectorBroker.await(
                    () -> broker.status("counted").path("written").asInt() > 0,
                    () -> "nothing is counted");
            assertThat(broker.status("counted").path("written").asInt()).isEqualTo(3);
            List.of("5", "6").forEach(it -> broker.publish("counted", it));
            ConnectorBroker.await(
                    () -> broker.status("counted").path("written").asInt() == 6,
                    () -> "the second object is not counted");
        }
    }

    @Test
    void theSizeOfAResponseIsLimited() {
        try (var client =
                Clients.open(new Settings(minio.settings()), Duration.ofSeconds(30), 10)) {
            assertThatThrownBy(client::listBuckets).hasMessageContaining("exceeds 10 bytes");
        }
    }

    @Test
    void tlsVerifiesTheCertificateAndTheHostName() throws Exception {
        try (var tls = new TlsCheck(port())) {
            tls.verify(new S3Sink(), address -> through("https://" + address));
        }
    }

    @Test
    void numbersKeepTheirTextAndAnEmptyStringIsNotNull() throws Exception {
        String value = "{\"a\":0.00000000,\"b\":null,\"c\":\"\",\"d\":[-0.0,{}]}";
        for (String format : List.of("json", "csv")) {
            Map<String, String> all = new HashMap<>(minio.settings());
            all.putAll(
                    Map.of(
                            "object.max.age.ms",
                            "0",
                            "object.format",
                            format,
                            "errors.tolerance",
                            "all"));
            if (format.equals("csv")) {
                all.put("csv.columns", "b,a,c,d,e");
            }
            try (var harness = new SinkHarness(new S3Sink(), format, all, "text-" + format);
                    var run = harness.task()) {
                append(harness, value, "{\"a\":1,\"a\":2}");
                run.finish();
            }
        }
        assertThat(lines("text-json/")).isEqualTo(value + "\n");
        assertThat(lines("text-csv/")).isEqualTo("b,a,c,d,e\n,0.00000000,\"\",\"[-0.0,{}]\",\n");
    }

    @Test
    void anotherBrokersObjectWithTheSameTimestampIsNotTakenForWritten(@TempDir Path other)
            throws Exception {
        try (ConnectorBroker first = ConnectorBroker.start(data, "connector-s3");
                ConnectorBroker second = ConnectorBroker.start(other, "connector-s3")) {
            long now = System.currentTimeMillis();
            for (ConnectorBroker site : List.of(first, second)) {
                site.topic("sites", 1);
                try (var producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of("bootstrap.servers", site.bootstrap()),
                                new StringSerializer(),
                                new StringSerializer())) {
                    producer.send(new ProducerRecord<>("sites", 0, now, "k", "1")).get();
                }
                site.connector(
                        "sites",
                        "connector-s3",
                        "sites",
                        settings(Map.of("object.max.age.ms", "0")));
                ConnectorBroker.await(() -> !lines("sites/").isEmpty(), () -> "no object");
            }
            assertThat(second.awaitState("sites", "FAILED").toString())
                    .contains("not this connector's");
        }
    }
}
