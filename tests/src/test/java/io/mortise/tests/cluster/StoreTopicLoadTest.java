// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.S3FaultProxy;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Prints the figures of frames and packs for bench/RESULTS.md. Each node reaches MinIO through a
 * link of its own, with 100 ms added to each request.
 */
@Tag("system")
@Tag("deep")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoreTopicLoadTest {
    private static final int MB = 1 << 20;
    private static final int PARTITIONS = 48;
    private static final int RECORD_BYTES = 8 << 10;
    private static final int SECONDS = 8;
    private static final int CYCLE_SECONDS = 20;
    private static final int PAIRS = 3;

    /** The requests of a client with a quota are forwarded. */
    private static final List<String> CLIENTS = List.of("frames", "forwarded");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path folder;

    private static final List<LimitedLink> LINKS = new ArrayList<>();
    private static MinioBucket minio;
    private static S3FaultProxy proxy;
    private static ClusterProcesses cluster;
    private static BrokerProcess writer;
    private static AdminClient api;
    private static int active;

    @BeforeAll
    static void start() throws Exception {
        minio = new MinioBucket(folder);
        proxy = new S3FaultProxy(minio.port);
        proxy.delay(100);
        cluster =
                new ClusterProcesses(
                        folder,
                        3,
                        "plugins:\n" + minio.config(CYCLE_SECONDS),
                        "electionTimeoutMillis: 4000");
        writer = cluster.node(cluster.addBrokerNode());
        for (int id = 0, last = cluster.addBrokerNode(); id <= last; id++) {
            LINKS.add(new LimitedLink(URI.create(proxy.endpoint()).getPort()));
            cluster.reconfigure(id, ":" + minio.port + "'", ":" + LINKS.getLast().port() + "'");
        }
        MinioBucket.awaitReady(cluster.start());
        active = cluster.awaitActive();
        api = new AdminClient(cluster.node(active));
        try (Admin admin = new Topics(cluster).admin()) {
            admin.alterClientQuotas(
                            List.of(
                                    new ClientQuotaAlteration(
                                            new ClientQuotaEntity(
                                                    Map.of(
                                                            ClientQuotaEntity.CLIENT_ID,
                                                            "forwarded")),
                                            List.of(
                                                    new ClientQuotaAlteration.Op(
                                                            "producer_byte_rate", 2e9)))))
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        for (LimitedLink link : LINKS) {
            link.close();
        }
        proxy.close();
        minio.close();
    }

    @AfterEach
    void deleteTopic() {
        api.call("DELETE", "/topics/load");
    }

    private static void createTopic(int partitions, boolean packed) {
        api.call(
                "POST",
                "/topics",
                Map.of(
                        "name",
                        "load",
                        "partitions",
                        partitions,
                        "configs",
                        Map.of("remote.storage.enable", packed)));
    }

    /** The records that a step has stored, and the CPU time of the active node and of all nodes. */
    private record Cost(long records, long activeMillis, long allMillis) {
        static Cost now() {
            long[] cpu = cluster.cpuMillis();
            return new Cost(api.recordCount("load"), cpu[active], LongStream.of(cpu).sum());
        }

        static Cost of(PacedLoad load, int rate) throws IOException {
            load.run(rate, 1);
            Cost before = now();
            load.run(rate, SECONDS);
            return now().minus(before);
        }

        Cost minus(Cost other) {
            return new Cost(
                    records - other.records,
                    activeMillis - other.activeMillis,
                    allMillis - other.allMillis);
        }
    }

    private static void printAddedCost(String name, PacedLoad load, int lowRate, int highRate)
            throws IOException {
        Cost low = Cost.of(load, lowRate);
        Cost high = Cost.of(load, highRate);
        Cost added = high.minus(low);
        assertThat(added.records).isPositive();
        System.out.printf(
                "FIGURE %s: an added one costs the active node %.1f us, and all nodes %.1f us; %s,"
                        + " %s%n",
                name,
                1e3 * added.activeMillis / added.records,
                1e3 * added.allMillis / added.records,
                low,
                high);
    }

    @Test
    @Order(1)
    void smallBatches() throws Exception {
        createTopic(PARTITIONS, false);
        for (int pair = 0; pair <= PAIRS; pair++) {
            for (String client : CLIENTS) {
                try (var load = PacedLoad.kafka(writer.kafkaPort(), client, "load", 52)) {
                    if (pair == 0) {
                        load.run(6_000, 4 * SECONDS);
                    } else {
                        printAddedCost("batches, " + client, load, 2_000, 8_000);
                    }
                }
            }
        }
    }

    @Test
    @Order(2)
    void ordinaryTopics() throws Exception {
        createTopic(4, false);
        for (int pair = 0; pair <= PAIRS; pair++) {
            for (String client : CLIENTS) {
                try (var producer =
                        new Producer(
                                Map.of("client.id", client, "buffer.memory", 2 * MB), 4, 1_000)) {
                    System.out.printf(
                            "FIGURE a default producer, %s: %.1f MB/s%n",
                            client, producer.run(Long.MAX_VALUE, SECONDS));
                }
            }
        }
    }

    @Test
    @Order(3)
    void oneGigabyteThroughPacks() throws Exception {
        createTopic(PARTITIONS, true);
        proxy.requests().clear();
        long before = activeTraffic();
        int seconds = 103;
        try (var producer = Producer.ofLargeBatches(PARTITIONS)) {
            double rate = producer.run(10L * MB, seconds);
            producer.client.flush();
            long puts = packRequests("PUT");
            cluster.await(
                    "the rewrite",
                    () -> api.call("POST", "/remote/sync").isObject() && packedBytes() == 0);
            long gets = packRequests("GET");
            var read = new AtomicLong();
            KafkaRead.each(
                    writer.bootstrap(), "load", it -> read.addAndGet(it.serializedValueSize()));
            double share = (double) (activeTraffic() - before) / read.get();
            System.out.printf(
                    "FIGURE %.1f MB/s: median %d ms, %.1f PUTs a second for each node, %.1f GETs"
                            + " for each pack, %.1f %% through the active node%n",
                    rate,
                    producer.medianMillis(),
                    puts / 2.0 / seconds,
                    (double) gets / puts,
                    100 * share);
            assertThat(read).hasValue((long) producer.latencies.size() * RECORD_BYTES);
            assertThat(share).isLessThan(0.1);
        }
    }

    private static long packRequests(String method) {
        return proxy.requests().stream()
                .filter(it -> it.startsWith(method + " /bucket/packs/"))
                .count();
    }

    private static long packedBytes() {
        return api.call("GET", "/remote").path("packedBytes").asLong();
    }

    /**
     * Returns the bytes of the active node's link to the store, and of its other open connections.
     */
    private static long activeTraffic() throws IOException {
        try (var lines = new ProcessBuilder("ss", "-tinpOH").start().inputReader()) {
            return LINKS.get(active).bytes()
                    + lines.lines()
                            .filter(
                                    it ->
                                            it.contains("pid=" + cluster.node(active).pid() + ",")
                                                    && !it.contains(
                                                            ":" + LINKS.get(active).port() + " "))
                            .flatMap(
                                    it ->
                                            Pattern.compile("bytes_(?:acked|received):(\\d+)")
                                                    .matcher(it)
                                                    .results())
                            .mapToLong(it -> Long.parseLong(it.group(1)))
                            .sum();
        }
    }

    @Test
    @Order(4)
    void mqttMessages() throws Exception {
        createTopic(4, true);
        try (var load = PacedLoad.mqtt(writer.mqttPort(), "load")) {
            load.run(10_000, 3 * SECONDS);
            for (int pair = 0; pair < PAIRS; pair++) {
                printAddedCost("MQTT messages", load, 5_000, 15_000);
            }
        }
    }

    @Test
    @Order(5)
    void limitedLinks() throws Exception {
        LINKS.forEach(it -> it.limit(4L * MB));
        measureLimited("two nodes");
        deleteTopic();
        cluster.stop(cluster.brokerNodes().getLast());
        MinioBucket.awaitReady(cluster, 1);
        measureLimited("one node");
    }

    private static void measureLimited(String name) {
        createTopic(PARTITIONS, true);
        try (var producer = Producer.ofLargeBatches(PARTITIONS)) {
            for (int cycle = 0; cycle < 6; cycle++) {
                System.out.printf(
                        "FIGURE %s at 4 MB/s each: %.2f MB/s, %d MB in packs%n",
                        name, producer.run(Long.MAX_VALUE, CYCLE_SECONDS), packedBytes() / MB);
            }
        }
        assertThat(new AdminClient(writer).metric("mortise_append_bytes_total{path=\"fallback\"}"))
                .isZero();
    }

    /** An idempotent Java producer, whose records must all be acknowledged. */
    private static final class Producer implements AutoCloseable {
        final KafkaProducer<byte[], byte[]> client;
        final BlockingQueue<Long> latencies = new LinkedBlockingQueue<>();
        private final int partitions;
        private final byte[] value;
        private int sent;

        Producer(Map<String, Object> settings, int partitions, int valueBytes) {
            Map<String, Object> all = new HashMap<>(settings);
            all.put("bootstrap.servers", writer.bootstrap());
            this.client =
                    new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
            this.partitions = partitions;
            this.value = new byte[valueBytes];
        }

        static Producer ofLargeBatches(int partitions) {
            return new Producer(
                    Map.of("batch.size", 64 << 10, "linger.ms", 100), partitions, RECORD_BYTES);
        }

        /** Returns the acknowledged MB per second. */
        double run(long bytesPerSecond, int seconds) {
            int before = latencies.size();
            long start = System.nanoTime();
            for (long bytes = 0;
                    System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds);
                    bytes += value.length) {
                LockSupport.parkNanos(
                        start
                                + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond
                                - System.nanoTime());
                long sentNanos = System.nanoTime();
                var _ =
                        client.send(
                                new ProducerRecord<>("load", sent++ % partitions, null, value),
                                (_, failure) -> {
                                    if (failure == null) {
                                        latencies.add(System.nanoTime() - sentNanos);
                                    }
                                });
            }
            return 1e9
                    * (latencies.size() - before)
                    * value.length
                    / MB
                    / (double) (System.nanoTime() - start);
        }

        long medianMillis() {
            return TimeUnit.NANOSECONDS.toMillis(
                    latencies.stream().sorted().toList().get(latencies.size() / 2));
        }

        @Override
        public void close() {
            client.close();
            assertThat(latencies.size()).isEqualTo(sent);
        }
    }
}
