// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.testing.Await;
import io.mortise.tests.memory.RawClients.Http;
import io.mortise.tests.memory.RawClients.Kafka;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/** The packaged broker with a small heap, under far more than clients usually ask of it. */
@Tag("deep")
@Timeout(value = 600, unit = TimeUnit.SECONDS)
@Tag("no-rerun")
final class SmallHeapTest {
    private static final int CLIENTS = 16;

    private final HttpClient client = HttpClient.newHttpClient();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    @TempDir private Path directory;
    private BrokerProcess broker;
    private Http http;
    private Future<?> healthChecks;
    private volatile boolean checksHealth;

    private void start(int heapMegabytes, String config) throws Exception {
        start("-Xmx" + heapMegabytes + "m", config);
    }

    private void start(String options, String config) throws Exception {
        broker =
                new BrokerProcess(directory, config)
                        .under("env", "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1 " + options);
        http = new Http(client, broker.adminPort(), broker.data());
        startBroker();
    }

    private void startBroker() throws Exception {
        broker.start();
        checksHealth = true;
        healthChecks =
                threads.submit(
                        () -> {
                            while (checksHealth) {
                                assertThat(http.call("GET", "/health/ready", "").statusCode())
                                        .isEqualTo(200);
                                TimeUnit.MILLISECONDS.sleep(200);
                            }
                            return true;
                        });
    }

    private void killHealthyBroker() throws Exception {
        checksHealth = false;
        assertThat(broker.log())
                .doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError", "ERROR");
        healthChecks.get();
        broker.kill();
    }

    @AfterEach
    void stop() throws Exception {
        try {
            killHealthyBroker();
        } finally {
            threads.shutdownNow();
            client.shutdownNow();
            broker.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmx128m", "-Xmx256m -XX:+UseZGC -Dmortise.heap.adaptive=true"})
    void aFullHeapRefusesServesRestartsAndRecovers(String options) throws Exception {
        start(options, "");
        http.createTopic("t", 50);
        http.publish("t", 10);
        String metadata = "m".repeat(500);
        Queue<String> groups =
                fill(
                        (kafka, name) -> kafka.commit(name, "t", 50, metadata),
                        Errors.INVALID_COMMIT_OFFSET_SIZE);
        assertThat(groups.size()).isGreaterThan(500);
        try (var kafka = new Kafka(broker.kafkaPort())) {
            // The first refusal may have counted requests in progress, so keep adding state.
            var more = new AtomicInteger();
            Await.until(
                    "the alarm",
                    () ->
                            kafka.commit("more-" + more.incrementAndGet(), "t", 50, metadata)
                                            != Errors.NONE
                                    && http.hasMemoryAlarm());
        }

        killHealthyBroker();
        startBroker();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()));
                var consumer =
                        consumer(
                                Map.of(
                                        "group.id",
                                        groups.element(),
                                        "group.protocol",
                                        "consumer"))) {
            assertThat(admin.listGroups().all().get().stream().map(GroupListing::groupId))
                    .containsAll(groups);
            for (int i = 0; i < 3; i++) {
                http.call("POST", "/api/v1/messages", "{'topic':'t','partition':0,'value':'v'}");
            }
            consumer.subscribe(List.of("t"));
            Await.until("a record", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync();
            groups.remove();
            admin.deleteConsumerGroups(groups).all().get();
        }
        Await.until("admission", () -> http.createTopic("admitted", 1).statusCode() == 200);
        Await.until("the alarm's end", () -> !http.hasMemoryAlarm());
    }

    @Test
    void transactionalIdsEndAtTheLimitAndSurviveARestart() throws Exception {
        start(128, "");
        String padding = "x".repeat(4_000);
        Queue<String> ids =
                fill(
                        (kafka, name) -> kafka.initTransactions(name + padding),
                        Errors.POLICY_VIOLATION);

        killHealthyBroker();
        startBroker();
        try (var kafka = new Kafka(broker.kafkaPort())) {
            Await.until(
                    "a known id",
                    () -> kafka.initTransactions(ids.element() + padding) == Errors.NONE);
        }
    }

    @Test
    void groupMembersAndThenConnectionsEndAtTheLimit() throws Exception {
        start(128, "");
        http.createTopic("t", 1);
        String padding = "x".repeat(4_000);
        fill((kafka, name) -> kafka.join(name + padding, name, "t"), Errors.GROUP_MAX_SIZE_REACHED);

        List<Kafka> connections = new ArrayList<>();
        try {
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 5_000; i++) {
                                    connections.add(new Kafka(broker.kafkaPort()));
                                    connections.getLast().join(i + padding, "member", "t");
                                }
                            })
                    .isInstanceOf(UncheckedIOException.class);
            assertThat(connections).hasSizeGreaterThan(400);
            http.publish("t", 10);
        } finally {
            for (Kafka each : connections) {
                each.close();
            }
        }
    }

    @Test
    void partitionsEndAtTheLimitAndSurviveARestart() throws Exception {
        start(128, "");
        int topics = 0;
        while (http.createTopic("t" + topics, 1_000).statusCode() == 200) {
            topics++;
        }
        assertThat(http.createTopic("refused", 10_000).body()).contains("no memory");
        assertThat(topics).isBetween(5, 10);

        killHealthyBroker();
        startBroker();
        http.publish("t" + (topics - 1), 10);
    }

    @Test
    void manyLargeMessagesBehindAStalledOneAllArrive() throws Exception {
        start(256, "plugins: {protocol-mqtt: {maxPacketBytes: 16000000}}\n");
        http.createTopic("large", 1);
        String tiny = "{'topic':'large','value':'x'}";
        assertThat(
                        http.call(
                                        "POST",
                                        "/api/v1/messages",
                                        "[" + (tiny + ",").repeat(700_000) + tiny + "]")
                                .statusCode())
                .isEqualTo(413);

        byte[] value = new byte[8_000_000];
        List<Callable<?>> publishers = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            int producerId = i;
            publishers.add(
                    () -> {
                        try (var kafka = new Kafka(broker.kafkaPort())) {
                            return assertThat(kafka.produce("large", producerId, value))
                                    .isEqualTo(Errors.NONE);
                        }
                    });
            publishers.add(
                    () -> {
                        http.publish("large", 4_000_000);
                        return true;
                    });
            publishers.add(
                    () -> {
                        RawClients.sendRemoting(broker.rocketMqPort(), "large", 4_000_000);
                        return true;
                    });
        }
        for (int i = 0; i < 30; i++) {
            publishers.add(
                    () -> {
                        RawClients.publishMqtt(broker.mqttPort(), "large", 15_000_000);
                        return true;
                    });
        }
        try (var stalled = new Socket(InetAddress.getLoopbackAddress(), broker.kafkaPort())) {
            // A Metadata request first: a connection without one would time out anyway.
            stalled.getOutputStream()
                    .write(new byte[] {0, 0, 0, 14, 0, 3, 0, 1, 0, 0, 0, 1, -1, -1, 0, 0, 0, 0});
            stalled.getOutputStream()
                    .write(ByteBuffer.allocate(100_000).putInt(100_000_000).array());
            Await.until(
                    "the whole pool is taken",
                    () -> http.metric("mortise_memory_transit_bytes") >= 100_000_000);
            for (Future<?> each : publishers.stream().map(threads::submit).toList()) {
                each.get();
            }
        }

        try (var consumer = consumer(Map.of("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(new TopicPartition("large", 0)));
            var count = new AtomicInteger();
            Await.until(
                    "all messages",
                    () ->
                            count.addAndGet(consumer.poll(Duration.ofMillis(100)).count())
                                    == publishers.size());
        }
        Await.until("an empty pool", () -> http.metric("mortise_memory_transit_bytes") == 0);
    }

    /** The RocksDB engine reads into memory; the segment engine would send from its files. */
    @Test
    void consumersThatDoNotReadLeaveRoomForOthers() throws Exception {
        start(256, "");
        String topic = "{'name':'t','partitions':1,'configs':{'storage.engine':'rocksdb'}}";
        assertThat(http.call("POST", "/api/v1/topics", topic).statusCode()).isEqualTo(200);
        int messages = 200;
        try (var kafka = new Kafka(broker.kafkaPort())) {
            for (int i = 0; i < messages; i++) {
                assertThat(kafka.produce("t", i, new byte[500_000])).isEqualTo(Errors.NONE);
            }
        }
        var partition = new FetchRequestData.FetchPartition().setPartitionMaxBytes(30 << 20);
        var fetch =
                new FetchRequestData()
                        .setMaxBytes(30 << 20)
                        .setTopics(
                                List.of(
                                        new FetchRequestData.FetchTopic()
                                                .setTopic("t")
                                                .setPartitions(List.of(partition))));
        List<Kafka> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 50; i++) {
                silent.add(new Kafka(broker.kafkaPort()));
                for (int request = 0; request < 10; request++) {
                    silent.getLast().send(fetch, 12);
                }
            }
            try (var consumer = consumer(Map.of("auto.offset.reset", "earliest"))) {
                consumer.assign(List.of(new TopicPartition("t", 0)));
                var count = new AtomicInteger();
                Await.until(
                        "all messages",
                        () ->
                                count.addAndGet(consumer.poll(Duration.ofMillis(100)).count())
                                        == messages);
            }
            assertThat(http.metric("mortise_memory_response_bytes")).isPositive();
        } finally {
            for (Kafka each : silent) {
                each.close();
            }
        }
        Await.until("no responses", () -> http.metric("mortise_memory_response_bytes") == 0);
    }

    /**
     * Creates state from several connections until it is refused, and returns the accepted names.
     */
    private Queue<String> fill(BiFunction<Kafka, String, Errors> create, Errors refusal)
            throws Exception {
        Queue<String> accepted = new ConcurrentLinkedQueue<>();
        var next = new AtomicInteger();
        Callable<Errors> filler =
                () -> {
                    try (var kafka = new Kafka(broker.kafkaPort())) {
                        while (true) {
                            String name = "name-" + next.incrementAndGet();
                            Errors error = create.apply(kafka, name);
                            if (error == Errors.NONE) {
                                accepted.add(name);
                            } else if (error.exception() instanceof RetriableException) {
                                TimeUnit.MILLISECONDS.sleep(50);
                            } else {
                                return error;
                            }
                        }
                    }
                };
        for (Future<Errors> each : threads.invokeAll(Collections.nCopies(CLIENTS, filler))) {
            assertThat(each.get()).isEqualTo(refusal);
        }
        return accepted;
    }

    private KafkaConsumer<byte[], byte[]> consumer(Map<String, String> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", broker.bootstrap());
        return new KafkaConsumer<>(
                config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
