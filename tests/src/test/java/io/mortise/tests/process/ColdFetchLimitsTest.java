// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** The limits of Kafka's fetches from the object store, on a small heap. */
@Tag("system")
class ColdFetchLimitsTest {
    private static final int MB = 1 << 20;

    @TempDir private Path folder;
    private TieredBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = new TieredBroker(folder, 600);
        broker.proxy.delay(0);
        broker.proxy.failEvery(Integer.MAX_VALUE);
        broker.process.under("env", "MORTISE_JAVA_OPTS=-Xmx256m").start();
    }

    @AfterEach
    void close() throws Exception {
        broker.close();
    }

    private void fill(int partitions, int records, int bytes) throws Exception {
        broker.process.command(
                "topic",
                "create",
                "t",
                "--partitions",
                Integer.toString(partitions),
                "--config",
                "max.message.bytes=16MB",
                "--config",
                "local.retention.ms=-2");
        try (var producer = broker.producer(Map.of("max.request.size", 16 * MB))) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>("t", i % partitions, null, "x".repeat(bytes)))
                        .get();
            }
        }
        broker.process.command("topic", "config", "t", "--set", "local.retention.ms=0");
        broker.awaitCold("t");
    }

    /** Reads partitions, and returns the size of the largest response. */
    private double read(IntStream partitions, int records, int maxBytes) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        broker.process.bootstrap(),
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.bytes",
                        maxBytes,
                        "metrics.sample.window.ms",
                        600_000);
        try (var consumer =
                new KafkaConsumer<>(
                        config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions.mapToObj(it -> new TopicPartition("t", it)).toList());
            for (int received = 0; received < records; ) {
                int count = consumer.poll(Duration.ofSeconds(60)).count();
                assertThat(count).isPositive();
                received += count;
            }
            return consumer.metrics().values().stream()
                    .filter(it -> it.metricName().name().equals("fetch-size-max"))
                    .mapToDouble(it -> (Double) it.metricValue())
                    .max()
                    .orElseThrow();
        }
    }

    @Test
    void largeMessagesAreReadFromTheStoreAndFromTheDiskCache() throws Exception {
        fill(32, 32, 12 * MB);
        try (var threads = Executors.newFixedThreadPool(2)) {
            for (int pass = 0; pass < 2; pass++) {
                var first = threads.submit(() -> read(IntStream.range(0, 16), 16, MB));
                var second = threads.submit(() -> read(IntStream.range(16, 32), 16, MB));
                assertThat(List.of(first.get(), second.get())).allMatch(it -> it < 13 * MB);
            }
        }
        assertThat(broker.process.log()).doesNotContain("MemoryError");
    }

    @Test
    void aResponseKeepsTheLimitOfItsFetch() throws Exception {
        fill(4, 160, 100_000);
        assertThat(read(IntStream.range(0, 4), 160, MB)).isBetween(100_000.0, MB + 101_000.0);
    }
}
