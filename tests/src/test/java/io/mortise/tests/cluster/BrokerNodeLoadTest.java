// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Volume through two broker nodes. It prints rates, CPU times and the time of a start. */
@Tag("deep")
@Timeout(900)
class BrokerNodeLoadTest {
    private static final int FIRST = 3;
    private static final int SECOND = 4;

    private static ClusterProcesses cluster;

    @BeforeAll
    static void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        // An election on a busy machine would make the nodes repeat publishes.
        cluster =
                new ClusterProcesses(
                        folder, 3, "", "brokerTimeoutSeconds: 300", "electionTimeoutMillis: 10000");
        cluster.addBrokerNode();
        cluster.addBrokerNode();
        cluster.start().awaitInSync();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        cluster.close();
    }

    private static Device device(int node, String id) {
        return new Device(cluster.node(node).mqttPort(), id, true);
    }

    @Test
    void aStartedNodeServesWithoutRatis() throws Exception {
        for (int round = 0; round < 3; round++) {
            cluster.stop(SECOND);
            long startNanos = System.nanoTime();
            cluster.restart(SECOND);
            BrokerProcess node = cluster.node(SECOND);
            cluster.await("the start", () -> node.log().contains("serves clients"));
            try (var client = device(SECOND, "first" + round).subscribe("first/" + round, 1)) {
                var _ = client.publish("first/" + round, 1, "hello");
                client.receiveUntil("hello");
            }
            System.out.printf(
                    "First message after %d ms and %d ms of CPU%n",
                    (System.nanoTime() - startNanos) / 1_000_000, cluster.cpuMillis()[SECOND]);
        }
        assertThat(cluster.jcmd(SECOND, "VM.class_hierarchy"))
                .anyMatch(it -> it.contains("BrokerNodeLifecycle"))
                .noneMatch(it -> it.contains("org.apache.ratis.server"));
    }

    /** The messages exceed what the active node would buffer for a stream. */
    @Test
    void aSuspendedNodeDelaysNoOtherAndCatchesUp() throws Exception {
        String padding = " ".repeat(512 << 10);
        try (var slow = device(SECOND, "slow").subscribe("bulk/#", 1);
                var quick = device(FIRST, "quick").subscribe("bulk/#", 1)) {
            quick.publish("bulk/a", 1, "start").join();
            slow.receiveUntil("start");
            quick.receiveUntil("start");
            cluster.suspend(SECOND);
            try {
                for (int i = 0; i < 400; i++) {
                    quick.publish("bulk/a", 1, i + padding).join();
                    assertThat(quick.receiveUntil(i + padding)).hasSize(1);
                }
            } finally {
                cluster.resume(SECOND);
            }
            for (int i = 0; i < 400; i++) {
                assertThat(slow.receiveUntil(i + padding)).hasSize(1);
            }
        }
    }

    @Test
    void aPublisherKeepsManyMessagesInFlight() throws Exception {
        int active = cluster.awaitActive();
        cluster.node(active).command("topic", "create", "rate", "--partitions", "12");
        for (int round = 0; round < 6; round++) {
            int node = round % 2 == 0 ? active : FIRST;
            var window = new Semaphore(1_000);
            try (var publisher = device(node, "publisher")) {
                long startNanos = System.nanoTime();
                CompletableFuture<?>[] sent = new CompletableFuture<?>[30_000];
                for (int i = 0; i < sent.length; i++) {
                    window.acquire();
                    sent[i] =
                            publisher
                                    .publish("rate/" + i % 120, 1, "x".repeat(64))
                                    .whenComplete((_, _) -> window.release());
                }
                CompletableFuture.allOf(sent).join();
                System.out.printf(
                        "One publisher on %s: %.0f messages a second%n",
                        node == active ? "the active node" : "a broker node",
                        sent.length * 1e9 / (System.nanoTime() - startNanos));
            }
        }
        assertThat(new AdminClient(cluster.node(active)).recordCount("rate")).isEqualTo(180_000);
    }

    @Test
    void tenKafkaGroupsShareOneCopyOfEachBatch() throws Exception {
        int records = 20_000;
        int recordBytes = 1_000;
        cluster.node(cluster.awaitActive())
                .command("topic", "create", "wide", "--partitions", "48");
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.kafkaBootstrap());
        var assigned = new CountDownLatch(10);
        try (var threads = Executors.newCachedThreadPool();
                var producer =
                        new KafkaProducer<>(
                                config, new ByteArraySerializer(), new ByteArraySerializer())) {
            List<Future<?>> groups =
                    IntStream.range(0, 10)
                            .<Future<?>>mapToObj(
                                    i -> threads.submit(() -> consume(i, records, assigned)))
                            .toList();
            assertThat(assigned.await(3, TimeUnit.MINUTES)).isTrue();
            double bytesBefore = receivedBytes();
            long[] before = cluster.cpuMillis();
            for (int i = 0; i < records; i++) {
                var sent =
                        producer.send(
                                new ProducerRecord<>("wide", i % 48, null, new byte[recordBytes]));
                if (i % 96 == 95) {
                    sent.get(); // This keeps the consumers at the end of the log.
                }
            }
            for (Future<?> group : groups) {
                group.get();
            }
            long[] after = cluster.cpuMillis();
            System.out.printf(
                    "Ten groups, node %d active: %s ms of CPU%n",
                    cluster.awaitActive(),
                    IntStream.range(0, after.length).mapToObj(i -> after[i] - before[i]).toList());
            assertThat((receivedBytes() - bytesBefore) / records / recordBytes).isBetween(1.0, 1.5);
        }
    }

    private static void consume(int group, int records, CountDownLatch assigned) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        cluster.kafkaBootstrap(),
                        "group.id",
                        "group" + group,
                        "auto.offset.reset",
                        "earliest");
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
        try (var consumer =
                new KafkaConsumer<>(
                        config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of("wide"));
            while (consumer.assignment().isEmpty() && System.nanoTime() < deadline) {
                consumer.poll(Duration.ofMillis(100));
            }
            assigned.countDown();
            int received = 0;
            while (received < records && System.nanoTime() < deadline) {
                received += consumer.poll(Duration.ofSeconds(1)).count();
            }
            assertThat(received).isEqualTo(records);
        }
    }

    private static double receivedBytes() {
        return IntStream.of(FIRST, SECOND)
                .mapToDouble(
                        id ->
                                new AdminClient(cluster.node(id))
                                        .metric("mortise_mirror_received_bytes_total"))
                .sum();
    }
}
