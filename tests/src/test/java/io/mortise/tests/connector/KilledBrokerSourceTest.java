// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * A source counts in a broker that is killed again and again: a Kafka consumer of committed records
 * finds each number once and in order.
 */
@Tag("system")
@Tag("no-rerun")
final class KilledBrokerSourceTest {
    private static final int KILLS = Boolean.getBoolean("mortise.deep") ? 20 : 2;
    private static final long NUMBERS = 20_000L * (KILLS + 1);

    @TempDir Path home;

    @Test
    void eachNumberArrivesOnce() throws Exception {
        var random = new Random(KILLS);
        String settings = "{\"end\": %d, \"poll\": 100}".formatted(NUMBERS);
        for (int i = 0; i < KILLS; i++) {
            try (var broker = CountingBroker.start(home, settings)) {
                LockSupport.parkNanos(random.nextLong(700_000_000));
            }
        }
        try (var broker = CountingBroker.start(home, settings);
                var consumer = consumer(broker)) {
            long next = 0;
            while (next < NUMBERS) {
                for (ConsumerRecord<String, String> record : poll(consumer)) {
                    assertThat(record.value().strip()).isEqualTo(Long.toString(next++));
                }
            }
        }
    }

    private static List<ConsumerRecord<String, String>> poll(
            KafkaConsumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> found = new ArrayList<>();
        Await.until(
                "more records",
                () -> {
                    consumer.poll(Duration.ofMillis(200)).forEach(found::add);
                    return !found.isEmpty();
                });
        return found;
    }

    private static KafkaConsumer<String, String> consumer(CountingBroker broker) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.port,
                        "isolation.level",
                        "read_committed");
        var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        List<TopicPartition> partitions =
                consumer.partitionsFor(CountingConnector.TOPIC).stream()
                        .map(it -> new TopicPartition(it.topic(), it.partition()))
                        .toList(); // records without a key all go to one of them
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        return consumer;
    }
}
