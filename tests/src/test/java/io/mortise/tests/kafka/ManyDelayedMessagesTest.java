// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.HealthWatch;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ten million delayed messages with a heap of 512 MB: they outlive kill -9, leave room for other
 * topics, and all become due at the same moment. Prints what it measures.
 */
@Tag("deep")
@Tag("no-rerun")
class ManyDelayedMessagesTest {
    private static final int MESSAGES = 10_000_000;

    /** Time to publish and restart. On a slower machine the messages are due earlier than meant. */
    private static final long LEAD_MILLIS = Duration.ofMinutes(4).toMillis();

    private BrokerProcess broker;
    private long stepBeganMillis = System.currentTimeMillis();

    @Test
    @Timeout(1_800)
    void noneIsLostOrRepeated(@TempDir Path directory) throws Exception {
        try (BrokerProcess process = new BrokerProcess(directory)) {
            broker = process.under("env", "MORTISE_JAVA_OPTS=-Xmx512m").start();
            long dueMillis = System.currentTimeMillis() + LEAD_MILLIS;
            report("started");
            try (var health = new HealthWatch(broker)) {
                publish("reminders", MESSAGES, dueMillis);
                report("published; health within " + health.slowestMillis() + " ms");
                assertThat(health.failures()).isZero();
            }
            reportHeap();
            broker.kill();
            broker.start();
            report("ready after kill -9");
            try (var health = new HealthWatch(broker)) {
                publish("orders", 1, System.currentTimeMillis() + 1);
                consume("orders", 1, 0);
                report("a delayed message of another topic has arrived");
                reportHeap();
                Thread.sleep(Math.max(0, dueMillis - System.currentTimeMillis()));
                report("due");
                consume("reminders", MESSAGES, dueMillis);
                report("consumed; health within " + health.slowestMillis() + " ms");
                assertThat(health.failures()).isZero();
            }
            reportHeap();
        }
    }

    private void report(String step) {
        long now = System.currentTimeMillis();
        System.out.println("After " + (now - stepBeganMillis) + " ms: " + step);
        stepBeganMillis = now;
    }

    private void reportHeap() throws Exception {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram =
                new ProcessBuilder(jcmd, Long.toString(broker.pid()), "GC.class_histogram").start();
        List<String> lines =
                new String(histogram.getInputStream().readAllBytes(), UTF_8).lines().toList();
        report("live objects and bytes: " + lines.getLast());
    }

    private void publish(String topic, int count, long dueMillis) {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers", broker.bootstrap(),
                        "batch.size", 131_072,
                        "linger.ms", 20,
                        "max.block.ms", 600_000,
                        "request.timeout.ms", 300_000,
                        "delivery.timeout.ms", 900_000);
        List<Header> due =
                List.of(
                        new RecordHeader(
                                "mortise-deliver-at", Long.toString(dueMillis).getBytes(UTF_8)));
        var acknowledged = new AtomicInteger();
        var numbers = new IntegerSerializer();
        try (var producer = new KafkaProducer<>(settings, numbers, numbers)) {
            for (int i = 0; i < count; i++) {
                producer.send(
                        new ProducerRecord<>(topic, null, (Integer) null, i, due),
                        (_, failure) -> acknowledged.addAndGet(failure == null ? 1 : 0));
            }
        }
        assertThat(acknowledged).hasValue(count);
    }

    private void consume(String topic, int count, long dueMillis) {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrap(),
                        "auto.offset.reset",
                        "earliest",
                        "max.poll.records",
                        50_000);
        var numbers = new IntegerDeserializer();
        try (var consumer = new KafkaConsumer<>(settings, numbers, numbers)) {
            List<TopicPartition> partitions =
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList();
            consumer.assign(partitions);
            var seen = new BitSet(count);
            long earliestMillis = Long.MAX_VALUE;
            int received = 0;
            while (received < count) {
                for (ConsumerRecord<Integer, Integer> it : consumer.poll(Duration.ofSeconds(1))) {
                    seen.set(it.value());
                    earliestMillis = Math.min(earliestMillis, it.timestamp());
                    received++;
                }
            }
            assertThat(seen.cardinality()).isEqualTo(count).isEqualTo(received);
            assertThat(earliestMillis).isGreaterThanOrEqualTo(dueMillis);
        }
    }
}
