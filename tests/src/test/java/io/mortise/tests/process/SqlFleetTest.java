// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.ClusterProcesses;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks every result of queries with the state of a fleet across a failover, and prints its
 * duration.
 */
@Tag("deep")
@Tag("no-rerun")
@Timeout(1_200)
class SqlFleetTest {
    private static final int PARTITIONS = 4;
    private static final long MINUTE_MILLIS = 60_000;
    private static final String STATISTICS = "sql=SELECT min(payload), max(payload), avg(payload)";

    /** Keeps the clock from closing windows while the test pauses. */
    private static final int GRACE_MINUTES = 5;

    private final long firstMillis =
            (System.currentTimeMillis() / MINUTE_MILLIS - 600) * MINUTE_MILLIS;

    private ClusterProcesses cluster;
    private KafkaProducer<String, String> producer;
    private KafkaConsumer<String, String> consumer;
    private final Deque<ConsumerRecord<String, String>> received = new ArrayDeque<>();

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = new ClusterProcesses(folder, 3);
        for (int id = 0; id < cluster.size(); id++) {
            cluster.node(id).under("env", "MORTISE_JAVA_OPTS=-Xmx1g");
        }
        cluster.start().awaitInSync();
        command("topic", "create", "in", "--partitions=" + PARTITIONS);
        command("topic", "create", "out", "--partitions=1");
        producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                cluster.kafkaBootstrap(),
                                "batch.size",
                                200_000),
                        new StringSerializer(),
                        new StringSerializer());
        consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                cluster.kafkaBootstrap(),
                                "isolation.level",
                                "read_committed",
                                "auto.offset.reset",
                                "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer());
        consumer.assign(List.of(new TopicPartition("out", 0)));
    }

    @AfterEach
    void stop() throws Exception {
        try (var _ = cluster;
                var _ = producer;
                var _ = consumer) {
            assertThat(cluster.logs()).doesNotContain("OutOfMemoryError");
        }
    }

    @Test
    void minuteWindowsAndLag() throws Exception {
        int devices = 100_000;
        send("in", devices, 0, device -> reading(device, 0));
        send("in", devices, 1, device -> reading(device, 1));
        create(
                STATISTICS + ", sum(payload - lag(payload)) FROM input GROUP BY key",
                "window.size.ms=1m",
                "window.grace.ms=" + GRACE_MINUTES + "m");
        awaitStatus(it -> it.contains("raise state.max.bytes"));
        command("connector", "update", "fleet", "--set=state.max.bytes=64MB");
        failOver("minute windows and lag", () -> closeUntil(1));
        expect(devices, device -> statistics(device, 0, 0) + ",\"sum\":null}");
        send("in", devices, 2, device -> reading(device, 2));
        closeUntil(3);
        expect(devices, device -> statistics(device, 1, 1) + ",\"sum\":1.0}");
        expect(devices, device -> statistics(device, 2, 2) + ",\"sum\":1.0}");
    }

    @Test
    void anHourThatAdvancesEachMinute() throws Exception {
        int devices = 10_000;
        int closed = 60;
        for (int minute : IntStream.rangeClosed(0, closed + GRACE_MINUTES).toArray()) {
            send("in", devices, minute, device -> reading(device, minute));
        }
        create(
                STATISTICS + " FROM input GROUP BY key",
                "window.size.ms=1h",
                "window.advance.ms=1m",
                "window.grace.ms=" + GRACE_MINUTES + "m",
                "state.max.bytes=160MB");
        for (int minute : IntStream.range(0, closed).toArray()) {
            expect(devices, device -> statistics(device, 0, minute) + "}");
        }
        failOver("hopping windows", () -> closeUntil(closed + 1));
        expect(devices, device -> statistics(device, 1, closed) + "}");
    }

    @Test
    void aLargeTable() throws Exception {
        int rows = 500_000;
        command("topic", "create", "devices", "--config=cleanup.policy=compact");
        send(
                "devices",
                rows,
                0,
                device -> "{\"site\":" + device + ",\"notes\":\"" + "x".repeat(75) + "\"}");
        create("sql=SELECT lookup('devices', key).site FROM input");
        send("in", 1, 0, _ -> "1");
        expect(1, _ -> "{\"site\":0}");
        failOver("table", () -> send("in", 1, 0, _ -> "1"));
        expect(1, _ -> "{\"site\":0}");
        send("in", rows, 0, _ -> "1");
        expect(rows, device -> "{\"site\":" + device + "}");
    }

    private static String reading(int device, double minute) {
        return Double.toString(device + minute + 0.25);
    }

    private static String statistics(int device, int firstMinute, int lastMinute) {
        return "{\"min\":%s,\"max\":%s,\"avg\":%s"
                .formatted(
                        reading(device, firstMinute),
                        reading(device, lastMinute),
                        reading(device, (firstMinute + lastMinute) / 2.0));
    }

    /** Kills the active node once the query has caught up, and waits for the next result. */
    private void failOver(String name, Runnable trigger) throws Exception {
        awaitStatus(
                status ->
                        status.lines().filter(it -> it.matches("in +\\d+ +\\d+ +0 *")).count()
                                == PARTITIONS);
        int active = cluster.awaitInSync();
        long start = System.nanoTime();
        cluster.kill(active);
        trigger.run();
        long accepted = System.nanoTime();
        awaitResult();
        System.out.printf(
                "SqlFleetTest, %s: first acknowledgement %d ms and first result %d ms after the"
                        + " kill%n",
                name,
                TimeUnit.NANOSECONDS.toMillis(accepted - start),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    }

    /** Advances all partitions, so that the windows that end by a minute close. */
    private void closeUntil(int minute) {
        sendAll(
                IntStream.range(0, PARTITIONS)
                        .mapToObj(
                                it ->
                                        new ProducerRecord<>(
                                                "in",
                                                it,
                                                firstMillis
                                                        + (minute + GRACE_MINUTES) * MINUTE_MILLIS,
                                                "clock",
                                                "0")));
    }

    private void send(String topic, int devices, int minute, IntFunction<String> value) {
        sendAll(
                IntStream.range(0, devices)
                        .mapToObj(
                                it ->
                                        new ProducerRecord<>(
                                                topic,
                                                null,
                                                firstMillis + minute * MINUTE_MILLIS,
                                                "device-" + it,
                                                value.apply(it))));
    }

    private void sendAll(Stream<ProducerRecord<String, String>> records) {
        var failure = new AtomicReference<Exception>();
        records.forEach(
                it -> {
                    var _ = producer.send(it, (_, error) -> failure.compareAndSet(null, error));
                });
        producer.flush();
        assertThat(failure).hasNullValue();
    }

    /** Checks that the next results are one for each device. */
    private void expect(int devices, IntFunction<String> value) throws Exception {
        Set<Integer> seen = new HashSet<>();
        while (seen.size() < devices) {
            awaitResult();
            ConsumerRecord<String, String> result = received.remove();
            int device = Integer.parseInt(result.key().substring("device-".length()));
            assertThat(result.value()).isEqualTo(value.apply(device));
            assertThat(seen.add(device)).isTrue();
        }
    }

    private void awaitResult() throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (received.isEmpty()) {
            if (System.nanoTime() > deadline) {
                throw cluster.failure("no result arrived:\n" + status());
            }
            consumer.poll(Duration.ofMillis(100)).forEach(received::add);
        }
    }

    private void create(String... settings) throws Exception {
        command(
                Stream.concat(
                                Stream.of(
                                        "connector",
                                        "create",
                                        "fleet",
                                        "--plugin=connector-sql",
                                        "--topics=in",
                                        "--set=output.topic=out"),
                                Stream.of(settings).map(it -> "--set=" + it))
                        .toArray(String[]::new));
    }

    private void awaitStatus(Predicate<String> expected) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (!expected.test(status())) {
            if (System.nanoTime() > deadline) {
                throw cluster.failure("unexpected status:\n" + status());
            }
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    private String status() throws IOException, InterruptedException {
        return command("connector", "status", "fleet");
    }

    private String command(String... words) throws IOException, InterruptedException {
        return cluster.node(cluster.awaitActive()).command(words);
    }
}
