// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Reads all that a Kafka consumer can see of a topic, so that two clusters can be compared. */
public final class KafkaContent {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private KafkaContent() {}

    /** Returns a line for the offsets of each partition, followed by one for each record. */
    public static List<String> of(String bootstrap, String topic) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "isolation.level",
                        "read_committed",
                        "allow.auto.create.topics",
                        false,
                        "fetch.max.wait.ms",
                        10,
                        "max.poll.records",
                        100_000,
                        "enable.metrics.push",
                        false);
        var bytes = new ByteArrayDeserializer();
        List<String> lines = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, bytes, bytes)) {
            for (int i = 0; i < consumer.partitionsFor(topic).size(); i++) {
                read(consumer, new TopicPartition(topic, i), lines);
            }
        }
        return lines;
    }

    private static void read(
            KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition, List<String> lines) {
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
        long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
        lines.add(partition + " from " + consumer.position(partition) + " to " + end);
        long startNanos = System.nanoTime();
        while (consumer.position(partition) < end) {
            if (System.nanoTime() - startNanos > TIMEOUT_NANOS) {
                throw new AssertionError(partition + " stalls at " + consumer.position(partition));
            }
            consumer.poll(Duration.ofMillis(100)).forEach(it -> lines.add(describe(it)));
        }
    }

    private static String describe(ConsumerRecord<byte[], byte[]> record) {
        var line = new StringBuilder();
        line.append(record.offset()).append(" at ").append(record.timestamp());
        line.append(' ').append(text(record.key())).append('=').append(text(record.value()));
        record.headers().forEach(it -> line.append(' ').append(it.key() + ":" + text(it.value())));
        return line.toString();
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "null" : "'" + new String(bytes, ISO_8859_1) + "'";
    }
}
