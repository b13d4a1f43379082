// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.S3FaultProxy;
import io.mortise.spi.testing.RateLimit;
import io.mortise.spi.testing.TcpProxy;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Prints the figures of frames and packs. Each node reaches MinIO through a link of its own, with
 * 100 ms added to each request.
 */
@Tag("system")
@Tag("deep")
class StoreTopicLoadTest {
    private static final int MB = 1 << 20;
    private static final int PARTITIONS = 48;
    private static final int RECORD_BYTES = 8 << 10;
    private static final int SECONDS = 8;
    private static final int CYCLE_SECONDS = 20;
    private static final int DEFAULT_CYCLE_SECONDS = 600;
    private static final int PAIRS = 3;

    /** The requests of a client with a quota are forwarded. */
    private static final List<String> CLIENTS = List.of("frames", "forwarded");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final List<StoreLink> links = new ArrayList<>();
    private MinioBucket minio;
    private S3FaultProxy proxy;
    private ClusterProcesses cluster;
    private BrokerProcess writer;
    private AdminClient api;
    private int active;

    /** The network between one node and the object store. */
    private record StoreLink(TcpProxy proxy, RateLimit up, RateLimit down) {
        static StoreLink to(int port) throws IOException {
            var up = new RateLimit(Long.MAX_VALUE);
            var down = new RateLimit(Long.MAX_VALUE);
            return new StoreLink(new TcpProxy(it -> it.connect(port).forward(up, down)), up, down);
        }

        long bytes() {
            return up.bytes() + down.bytes();
        }

        void limit(long bytesPerSecond) {
            up.set(bytesPerSecond);
            down.set(bytesPerSecond);
        }
    }

    private void start(int cycleSeconds) throws Exception {
        minio = new MinioBucket(folder);
        proxy = new S3FaultProxy(minio.port);
        proxy.delay(100);
        cluster =
                new ClusterProcesses(
                        folder,
                        3,
                        "logs: {retentionCheckSeconds: 2}\nplugins:\n" + minio.config(cycleSeconds),
                        "electionTimeoutMillis: 4000");
        writer = cluster.node(cluster.addBrokerNode());
        for (int id = 0, last = cluster.addBrokerNode(); id <= last; id++) {
            links.add(StoreLink.to(URI.create(proxy.endpoint()).getPort()));
            cluster.reconfigure(
                    id, ":" + minio.port + "'", ":" + links.getLast().proxy.port() + "'");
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

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        for (StoreLink link : links) {
            link.proxy.close();
        }
        proxy.close();
        minio.close();
    }

    private void createTopic(int partitions) {
        api.call("POST", "/topics", Map.of("name", "load", "partitions", partitions));
    }

    /** The records that a step has stored, and the CPU time of the active node and of all nodes. */
    private record Cost(long records, long activeMillis, long allMillis) {
        Cost minus(Cost other) {
            return new Cost(
                    records - other.records,
                    activeMillis - other.activeMillis,
                    allMillis - other.allMillis);
        }
    }

    private Cost costSoFar() {
        long[] cpu = cluster.cpuMillis();
        return new Cost(api.recordCount("load"), cpu[active], LongStream.of(cpu).sum());
    }

    private Cost costOf(PacedLoad load, int rate) throws IOException {
        load.run(rate, 1);
        Cost before = costSoFar();
        load.run(rate, SECONDS);
        return costSoFar().minus(before);
    }

    private void printAddedCost(String name, PacedLoad load, int lowRate, int highRate)
            throws IOException {
        Cost low = costOf(load, lowRate);
        Cost high = costOf(load, highRate);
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
    void smallBatches() throws Exception {
        start(DEFAULT_CYCLE_SECONDS);
        createTopic(PARTITIONS);
        for (int pair = 0; pair <= PAIRS; pair++) {
            for (String client : CLIENTS) {
                try (var load = PacedLoad.kafka(writer.kafkaPort(), client, "load", 52, 1)) {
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
    void oneGigabyteThroughPacks() throws Exception {
        start(DEFAULT_CYCLE_SECONDS);
        createTopic(PARTITIONS);
        proxy.requests().clear();
        long before = activeTraffic();
        int seconds = 103;
        try (var producer = new Producer(PARTITIONS)) {
            double rate = producer.run(10L * MB, seconds);
            producer.client.flush();
            long puts = packRequests("PUT");
            cluster.await(
                    "the rewrite",
                    () -> api.call("POST", "/remote/sync").isObject() && packedBytes() == 0);
            long gets = packRequests("GET");
            readAll(producer.latencies.size());
            double share =
                    (double) (activeTraffic() - before) / producer.latencies.size() / RECORD_BYTES;
            System.out.printf(
                    "FIGURE %.1f MB/s: median %d ms, %.1f PUTs a second for each node, %.1f GETs"
                            + " for each pack, %.1f %% through the active node%n",
                    rate,
                    producer.medianMillis(),
                    puts / 2.0 / seconds,
                    (double) gets / puts,
                    100 * share);

            assertThat(share).isLessThan(0.1);
        }
    }

    private void readAll(int expected) {
        long start = System.nanoTime();
        try (var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                writer.bootstrap(),
                                "auto.offset.reset",
                                "earliest"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(
                    IntStream.range(0, PARTITIONS)
                            .mapToObj(it -> new TopicPartition("load", it))
                            .toList());
            for (int read = 0; read < expected; ) {
                int count = consumer.poll(Duration.ofSeconds(30)).count();
                assertThat(count).isBetween(1, expected - read);
                read += count;
            }
        }
        System.out.printf(
                "FIGURE read in %d s%n", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start));
    }

    private long packRequests(String method) {
        return proxy.requests().stream()
                .filter(it -> it.startsWith(method + " /bucket/packs/"))
                .count();
    }

    private long packedBytes() {
        return api.call("GET", "/remote").path("packedBytes").asLong();
    }

    /**
     * Returns the bytes of the active node's link to the store, and of its other open connections.
     */
    private long activeTraffic() throws IOException {
        try (var lines = new ProcessBuilder("ss", "-tinpOH").start().inputReader()) {
            return links.get(active).bytes()
                    + lines.lines()
                            .filter(
                                    it ->
                                            it.contains("pid=" + cluster.node(active).pid() + ",")
                                                    && !it.contains(
                                                            ":"
                                                                    + links.get(active).proxy.port()
                                                                    + " "))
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
    void mqttMessages() throws Exception {
        start(CYCLE_SECONDS);
        createTopic(4);
        try (var load = PacedLoad.mqtt(writer.mqttPort(), "load")) {
            load.run(10_000, 3 * SECONDS);
            for (int pair = 0; pair < PAIRS; pair++) {
                printAddedCost("MQTT messages", load, 5_000, 15_000);
            }
        }
    }

    @Test
    void limitedLinks() throws Exception {
        start(CYCLE_SECONDS);
        links.forEach(it -> it.limit(4L * MB));
        measureLimited("two nodes");
        api.call("DELETE", "/topics/load");
        cluster.stop(cluster.brokerNodes().getLast());
        MinioBucket.awaitReady(cluster, 1);
        measureLimited("one node");
    }

    private void measureLimited(String name) {
        createTopic(4);
        try (var producer = new Producer(4)) {
            for (int cycle = 0; cycle < 5; cycle++) {
                System.out.printf(
                        "FIGURE %s at 4 MB/s each: %.2f MB/s, %d MB in packs%n",
                        name, producer.run(Long.MAX_VALUE, CYCLE_SECONDS), packedBytes() / MB);
            }
        }
        assertThat(new AdminClient(writer).metric("mortise_append_bytes_total{path=\"fallback\"}"))
                .isZero();
    }

    /** An idempotent Java producer, whose records must all be acknowledged. */
    private final class Producer implements AutoCloseable {
        final KafkaProducer<byte[], byte[]> client;
        final BlockingQueue<Long> latencies = new LinkedBlockingQueue<>();
        private final int partitions;
        private final byte[] value = new byte[RECORD_BYTES];
        private int sent;

        Producer(int partitions) {
            this.client =
                    new KafkaProducer<>(
                            Map.<String, Object>of(
                                    "bootstrap.servers",
                                    writer.bootstrap(),
                                    "batch.size",
                                    Math.min(MB / 2, 3 * MB / partitions),
                                    "linger.ms",
                                    100),
                            new ByteArraySerializer(),
                            new ByteArraySerializer());
            this.partitions = partitions;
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
