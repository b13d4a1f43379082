// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Records that a database refuses are kept in a topic, and tried again when somebody says so. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("system")
class ConnectorDeadLettersTest {
    private static final String DEAD = "orders-dead";

    @TempDir private Path data;

    @Test
    void whatTheDatabaseRefusesIsKeptAndGoesInOnceItIsMended() throws Exception {
        try (PostgresServer postgres = new PostgresServer();
                EmbeddedBroker broker =
                        EmbeddedBroker.builder(data)
                                .plugins("storage-segment", "protocol-kafka", "connector-jdbc")
                                .start()) {
            postgres.execute("CREATE TABLE orders (id text NOT NULL, amount integer NOT NULL)");
            create(broker, postgres);
            produce(broker, "a", "{\"amount\": 1}");
            produce(broker, "b", "{\"amount\": 2, \"colour\": \"red\"}");
            produce(broker, "c", "{\"amount\": 3, \"size\": 7}");
            produce(broker, "d", "{\"amount\": 4}");
            awaitRows(postgres, "a|1", "d|4");

            List<ConsumerRecord<String, String>> dead = dead(broker, 2);
            assertThat(dead).extracting(ConsumerRecord::key).containsExactly("b", "c");
            assertThat(dead.getFirst().value()).contains("red");
            assertThat(header(dead.getFirst(), "topic")).isEqualTo("orders");
            assertThat(header(dead.getFirst(), "offset")).isEqualTo("1");
            assertThat(header(dead.getFirst(), "connector.name")).isEqualTo("orders");
            assertThat(header(dead.getFirst(), "exception.message")).contains("colour");

            postgres.execute("ALTER TABLE orders ADD COLUMN colour text");
            ask(broker, "POST", "/api/v1/connectors/orders/replay", "");
            awaitRows(postgres, "a|1", "b|2", "d|4");
            assertThat(dead(broker, 3)).extracting(ConsumerRecord::key).endsWith("c");
            assertThat(header(dead(broker, 3).getLast(), "offset")).isEqualTo("2");

            postgres.execute("ALTER TABLE orders ADD COLUMN size integer");
            ask(broker, "POST", "/api/v1/connectors/orders/replay", "");
            awaitRows(postgres, "a|1", "b|2", "c|3", "d|4");
            ask(broker, "POST", "/api/v1/connectors/orders/replay", "");
            produce(broker, "e", "{\"amount\": 5}");
            awaitRows(postgres, "a|1", "b|2", "c|3", "d|4", "e|5");
        }
    }

    private static void create(EmbeddedBroker broker, PostgresServer postgres) throws Exception {
        ask(broker, "POST", "/api/v1/topics", "{\"name\": \"orders\", \"partitions\": 1}");
        ask(broker, "POST", "/api/v1/topics", "{\"name\": \"" + DEAD + "\", \"partitions\": 1}");
        ask(
                broker,
                "POST",
                "/api/v1/connectors",
                """
                {"name": "orders", "plugin": "connector-jdbc", "topics": ["orders"], "settings": {
                  "connection.url": "%s", "connection.user": "%s", "insert.mode": "insert", "pk.fields": "id",
                  "errors.tolerance": "all", "errors.deadletterqueue.topic.name": "%s"}}
                """
                        .formatted(postgres.url(), postgres.user(), DEAD));
    }

    private static void produce(EmbeddedBroker broker, String key, String value) throws Exception {
        Map<String, Object> config =
                Map.of("bootstrap.servers", "127.0.0.1:" + broker.port("kafka"), "acks", "all");
        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", key, value)).get(30, TimeUnit.SECONDS);
        }
    }

    private static List<ConsumerRecord<String, String>> dead(EmbeddedBroker broker, int count) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", "127.0.0.1:" + broker.port("kafka"));
        TopicPartition partition = new TopicPartition(DEAD, 0);
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            List<ConsumerRecord<String, String>> found = new ArrayList<>();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (found.size() < count) {
                assertThat(System.nanoTime()).as("%s dead letters", found).isLessThan(deadline);
                consumer.poll(Duration.ofMillis(200)).forEach(found::add);
            }
            assertThat(found).hasSize(count);
            return found;
        }
    }

    private static String header(ConsumerRecord<String, String> record, String name) {
        return new String(record.headers().lastHeader("__connect.errors." + name).value(), UTF_8);
    }

    private static void awaitRows(PostgresServer postgres, String... rows) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        List<String> found = List.of();
        while (!found.equals(List.of(rows))) {
            assertThat(System.nanoTime()).as("%s", found).isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(20);
            found = postgres.rows("SELECT id, amount FROM orders ORDER BY id");
        }
    }

    private static void ask(EmbeddedBroker broker, String method, String path, String body)
            throws Exception {
        Administration.Response response =
                broker.administration()
                        .handle(
                                new Administration.Request(
                                        method,
                                        path,
                                        Map.of(),
                                        "application/json",
                                        body.getBytes(UTF_8)))
                        .toCompletableFuture()
                        .get(60, TimeUnit.SECONDS);
        assertThat(response.status()).as(new String(response.body(), UTF_8)).isBetween(200, 299);
    }
}
