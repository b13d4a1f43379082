// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration.Request;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Connectors out of files as people write them, that of the connector's page among them. */
@Tag("system")
final class ConnectorFileTest {
    private static final String URL = "\"connection.url\": \"jdbc:postgresql://127.0.0.1:1/x\"";

    @TempDir private static Path data;
    private static EmbeddedBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker =
                EmbeddedBroker.builder(data)
                        .plugins("storage-segment", "protocol-kafka", "connector-jdbc")
                        .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String mortise(String... words) {
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        String[] whole = java.util.Arrays.copyOf(words, words.length + 2);
        whole[words.length] = "--data";
        whole[words.length + 1] = data.toString();
        io.mortise.cli.Main.run(out, out, whole);
        return said.toString();
    }

    private static String create(String name, String json) throws Exception {
        Path file = Files.writeString(data.resolve(name + ".json"), json);
        return mortise(
                "connector",
                "create",
                name,
                "--plugin",
                "connector-jdbc",
                "--config",
                file.toString());
    }

    @Test
    void theExampleTakesTheFirstRecordThatPeopleSend() throws Exception {
        Path page = Path.of(System.getProperty("mortise.root"), "docs/connectors/jdbc.md");
        String text = Files.readString(page);
        Matcher json = Pattern.compile("(?s)```json\n(.*?)```").matcher(text);
        Matcher record = Pattern.compile("echo '(.*)' \\| kcat").matcher(text);
        assertThat(json.find() && record.find()).isTrue();
        try (PostgresServer postgres = new PostgresServer()) {
            String settings =
                    json.group(1)
                            .replace("jdbc:mysql://localhost:3306/shop", postgres.url())
                            .replace("\"shop\"", "\"" + postgres.user() + "\"");
            assertThat(create("orders", settings)).startsWith("connector 'orders' is created");
            send("orders", record.group(1));
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (!rows(postgres).equals(List.of("2|milk|1.5"))) {
                assertThat(System.nanoTime())
                        .as(mortise("connector", "status", "orders"))
                        .isLessThan(deadline);
                TimeUnit.MILLISECONDS.sleep(20);
            }
            mortise("connector", "delete", "orders");
        }
    }

    /** None before the connector has made the table. */
    private static List<String> rows(PostgresServer postgres) throws SQLException {
        boolean made = postgres.rows("SELECT to_regclass('orders')").equals(List.of("orders"));
        return made ? postgres.rows("SELECT * FROM orders") : List.of();
    }

    private static void send(String topic, String value) throws Exception {
        Map<String, Object> config =
                Map.of("bootstrap.servers", "localhost:" + broker.port("kafka"), "acks", "all");
        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, value)).get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void nullIsTheDefaultAndAListItsItems() throws Exception {
        String json =
                """
                {"topics": ["a", "b"], "connection.url": "jdbc:postgresql://127.0.0.1:1/x",
                 "table.name.format": null, "pk.mode": "record_value", "pk.fields": ["id", "line"],
                 "delete.enabled": false}
                """;
        assertThat(create("typed", json)).startsWith("connector 'typed' is created");
        Map<String, String> settings =
                Map.of(
                        "connection.url", "jdbc:postgresql://127.0.0.1:1/x",
                        "pk.mode", "record_value",
                        "pk.fields", "id,line",
                        "delete.enabled", "false");
        String shown = shown("typed");
        settings.forEach(
                (key, value) -> assertThat(shown).contains("\"" + key + "\":\"" + value + "\""));
        assertThat(shown).doesNotContain("table.name.format");
    }

    private static String shown(String name) throws Exception {
        var asked = new Request("GET", "/api/v1/connectors/" + name, Map.of(), null, new byte[0]);
        return new String(
                broker.administration().handle(asked).toCompletableFuture().get().body(), UTF_8);
    }

    @Test
    void refusesWhatWouldBeMisread() throws Exception {
        assertThat(
                        create(
                                "twice",
                                "{\"topics\": \"a\", \"pk.fields\": \"a\", \"pk.fields\": \"b\"}"))
                .startsWith("mortise: ")
                .contains("twice.json", "'pk.fields'", "twice");
        for (String topics : List.of("orders/#", "orders;other", "orders/line1", "a b")) {
            assertThat(create("none", "{\"topics\": \"" + topics + "\", " + URL + "}"))
                    .startsWith("mortise: ")
                    .contains("'" + topics + "' in topics is not a valid topic name");
        }
    }

    @Test
    void secretsStayReferences() throws Exception {
        String settings =
                "{\"topics\": \"a\", \"pk.fields\": \"id\", \"connection.password\": \"%s\", "
                        + URL
                        + "}";
        String reference = "${file:db.properties:password}";
        assertThat(create("refers", settings.formatted(reference)))
                .startsWith("mortise: ")
                .contains("connection.password: ", "there is no file db.properties");
        Path secrets = Files.createDirectories(data.resolve("conf/secrets"));
        Files.writeString(secrets.resolve("db.properties"), "password=geheim4711");
        assertThat(create("refers", settings.formatted(reference)))
                .startsWith("connector 'refers' is created");
        assertThat(shown("refers"))
                .contains("\"connection.password\":\"" + reference + "\"")
                .doesNotContain("geheim4711");
        assertThat(create("holds", settings.formatted("geheim4711"))).contains("is created");
        assertThat(shown("holds"))
                .contains("\"connection.password\":\"***\"")
                .doesNotContain("geheim4711");
    }

    @Test
    void topicsTakeDurationsAndSizes() {
        String[] create = {
            "topic",
            "create",
            "week",
            "--config",
            "retention.ms=7d",
            "--config",
            "segment.bytes=16MB"
        };
        assertThat(mortise(create)).startsWith("topic 'week' is created");
        assertThat(mortise("topic", "describe", "week"))
                .containsPattern("retention.ms +604800000 +topic")
                .containsPattern("segment.bytes +16777216 +topic");
        assertThat(mortise("topic", "config", "week", "--set", "retention.ms=7 fortnights"))
                .startsWith("mortise: ")
                .contains("'7 fortnights' is not allowed");
    }
}
