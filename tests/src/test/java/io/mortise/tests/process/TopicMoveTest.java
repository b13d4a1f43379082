// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Topics leave RocksDB while Kafka's clients work, and the broker is killed or backed up. */
@Tag("system")
@Tag("no-rerun")
class TopicMoveTest {
    private static final int PARTITIONS = 3;
    private static final String PADDING = "-".repeat(10_000);

    @TempDir private Path folder;
    private BrokerProcess broker;
    private AdminClient api;

    /** The key of each acknowledged record of the topic orders, by partition and offset. */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean stopped = new AtomicBoolean();

    private void start(String config) throws Exception {
        broker = new BrokerProcess(Files.createDirectory(folder.resolve("first")), config).start();
        api = new AdminClient(broker);
    }

    @AfterEach
    void stop() throws InterruptedException {
        stopped.set(true);
        broker.close();
    }

    private String mortise(String line) throws IOException {
        return broker.command(line.split(" ", -1));
    }

    private Map<String, Object> client(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", broker.bootstrap());
        all.put("enable.metrics.push", false);
        return all;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(
                client(settings), new StringSerializer(), new StringSerializer());
    }

    private void send(KafkaProducer<String, String> producer, int number) {
        String key = Integer.toString(number);
        var _ =
                producer.send(
                        new ProducerRecord<>("orders", number % PARTITIONS, key, key + PADDING),
                        (stored, failure) -> {
                            if (failure == null) {
                                acknowledged.put(stored.partition() + "@" + stored.offset(), key);
                            } else {
                                failures.add(failure);
                            }
                        });
    }

    private static void note(ConsumerRecord<String, String> record, Map<String, String> found) {
        assertThat(record.value()).isEqualTo(record.key() + PADDING);
        assertThat(found.put(record.partition() + "@" + record.offset(), record.key())).isNull();
    }

    /** Reads the topic from its start again and again, and returns the number of records. */
    private long readUntilStopped() {
        long count = 0;
        var settings = client(Map.of("auto.offset.reset", "none"));
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(
                    IntStream.range(0, PARTITIONS)
                            .mapToObj(it -> new TopicPartition("orders", it))
                            .toList());
            consumer.seekToBeginning(consumer.assignment());
            long[] next = new long[PARTITIONS];
            while (!stopped.get()) {
                var records = consumer.poll(Duration.ofMillis(100));
                for (var record : records) {
                    assertThat(record.offset()).isEqualTo(next[record.partition()]++);
                    assertThat(record.value())
                            .isEqualTo(
                                    (record.offset() * PARTITIONS + record.partition()) + PADDING);
                    count++;
                }
                for (TopicPartition partition : records.partitions()) {
                    if (next[partition.partition()] > 1_500) {
                        consumer.seek(partition, 0);
                        next[partition.partition()] = 0;
                    }
                }
                LockSupport.parkNanos(20_000_000);
            }
        }
        return count;
    }

    private List<String> committed(String topic) {
        return KafkaRead.all(client(Map.of("isolation.level", "read_committed")), topic).stream()
                .map(
                        it ->
                                "%d %d %s=%s"
                                        .formatted(
                                                it.offset(), it.timestamp(), it.key(), it.value()))
                .toList();
    }

    /** Fills a compacted topic in committed and aborted transactions, and waits for its gaps. */
    private List<String> fillCompactedTopic() throws IOException {
        mortise(
                "topic create states --partitions 1 --config cleanup.policy=compact --config"
                        + " min.cleanable.dirty.ratio=0 --config segment.ms=1");
        try (var producer = producer(Map.of("transactional.id", "states"))) {
            producer.initTransactions();
            for (int i = 0; i < 12; i++) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("states", "own" + i, "v"));
                producer.flush();
                var _ = producer.send(new ProducerRecord<>("states", "shared", "v" + i));
                producer.flush();
                if (i % 4 == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        return committed("states");
    }

    private void assertHasAcknowledgedOrders() {
        assertThat(failures).isEmpty();
        Map<String, String> found = new HashMap<>();
        KafkaRead.each(broker.bootstrap(), "orders", it -> note(it, found));
        assertThat(found).isNotEmpty().isEqualTo(acknowledged);
    }

    private long remainingBytes() {
        return api.call("GET", "/topics/orders/move").at("/nodes/0/remainingBytes").asLong();
    }

    @Test
    void anEngineIsLeftUnderLoadAndAcrossAKill() throws Exception {
        start("topics: {defaults: {storage.engine: rocksdb}}");
        List<String> states = fillCompactedTopic();
        var position = Map.of(new TopicPartition("states", 0), new OffsetAndMetadata(7));
        try (Admin admin = Admin.create(client(Map.of()))) {
            admin.alterConsumerGroupOffsets("readers", position).all().get();
        }
        mortise("topic create orders --partitions " + PARTITIONS);
        try (var producer = producer(Map.of())) {
            IntStream.range(0, 6_000).forEach(it -> send(producer, it));
            producer.flush();
            var writer =
                    CompletableFuture.runAsync(
                            () -> {
                                for (int i = 6_000; !stopped.get(); i++) {
                                    send(producer, i);
                                    LockSupport.parkNanos(10_000_000);
                                }
                            },
                            Thread.ofPlatform()::start);
            var reader =
                    CompletableFuture.supplyAsync(
                            this::readUntilStopped, Thread.ofPlatform()::start);
            assertThatThrownBy(() -> mortise("topic move orders --engine memory"))
                    .hasMessageContaining("could lose the existing records");

            assertThat(mortise("topic move orders --engine segment --no-wait"))
                    .contains("of 3 partitions moved", "MB to copy");
            Await.until("the middle of the move", () -> remainingBytes() < 35_000_000);
            broker.kill();
            broker.start();
            Await.until("the end of the move, without a new request", () -> remainingBytes() == 0);
            assertThat(mortise("topic move orders --engine segment"))
                    .contains("has all its records in storage engine segment");

            stopped.set(true);
            writer.join();
            assertThat(reader.join()).isPositive();
        }
        assertThatThrownBy(() -> mortise("plugin uninstall storage-rocksdb"))
                .hasMessageContaining("topic 'states'")
                .hasMessageContaining("mortise topic move TOPIC --engine NAME")
                .hasMessageNotContaining("orders");
        List<String> latest = new ArrayList<>(states);
        latest.removeIf(it -> it.contains("shared=") && !it.endsWith("v11"));
        Await.until(
                "the compaction", Duration.ofSeconds(1), () -> committed("states").equals(latest));
        mortise("topic move states --engine segment");
        mortise("topic move states --engine rocksdb");
        assertThat(committed("states")).isEqualTo(latest);
        for (JsonNode topic : api.call("GET", "/topics").path("topics")) {
            mortise("topic move " + topic.path("name").asText() + " --engine segment");
        }
        mortise("plugin uninstall storage-rocksdb");
        broker.kill();
        broker.start();

        assertHasAcknowledgedOrders();
        assertThat(committed("states")).hasSize(10).isEqualTo(latest);
        try (Admin admin = Admin.create(client(Map.of()))) {
            var stored = admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata();
            assertThat(stored.get()).isEqualTo(position);
        }
    }

    @Test
    void aTieredTopicIsBackedUpDuringItsMoveAndRestoredInTheNewEngine() throws Exception {
        start(
                """
                logs: {retentionCheckSeconds: 1}
                remoteStorage: {store: directory}
                plugins: {storage-directory: {path: '%s'}}
                """
                        .formatted(Files.createDirectory(folder.resolve("store"))));
        mortise(
                "topic create orders --partitions 3 --config storage.engine=rocksdb --config"
                        + " remote.storage.enable=true --config segment.bytes=1048576 --config"
                        + " local.retention.bytes=4000000");
        try (var producer = producer(Map.of())) {
            IntStream.range(0, 2_400).forEach(it -> send(producer, it));
        }
        Await.until("records that are only in the store", () -> localStartOffset() > 0);
        String backup = folder.resolve("one.backup").toString();

        mortise("topic move orders --engine segment --no-wait");
        mortise("backup create " + backup);
        mortise("topic move orders --engine segment");
        mortise("plugin uninstall storage-rocksdb");

        assertThat(localStartOffset()).isPositive();
        assertHasAcknowledgedOrders();

        broker.close();
        broker = new BrokerProcess(Files.createDirectory(folder.resolve("second")));
        broker.launcher("backup", "restore", backup, "--data", broker.data().toString());
        broker.start();
        mortise("plugin uninstall storage-rocksdb");
        assertHasAcknowledgedOrders();
    }

    private long localStartOffset() {
        return api.call("GET", "/topics/orders")
                .at("/partitionDetails/0/localStartOffset")
                .asLong();
    }
}
