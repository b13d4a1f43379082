// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A single node whose memory engine has reached its limit. */
class FullMemoryEngineTest {
    private static final TopicPartition LIVE = new TopicPartition("live", 0);

    @Test
    void refusesNewRecordsAndServesAllAcknowledgedOnes(@TempDir Path data) throws Exception {
        try (var broker = new KafkaBroker(data, "plugins: {storage-memory: {maxBytes: 1000000}}");
                Admin admin = broker.admin();
                var producer = broker.producer("retries", 0, "enable.idempotence", false);
                var consumer = broker.consumer()) {
            var topic = new NewTopic(LIVE.topic(), 1, (short) 1);
            topic.configs(Map.of("storage.engine", "memory", "durability", "MEMORY"));
            admin.createTopics(List.of(topic)).all().get();
            List<String> acknowledged = new ArrayList<>();

            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 200; i++) {
                                    String value = i + "-".repeat(10_000);
                                    producer.send(new ProducerRecord<>(LIVE.topic(), value)).get();
                                    acknowledged.add(value);
                                }
                            })
                    .cause()
                    .isInstanceOf(KafkaStorageException.class)
                    .hasMessageContaining("maxBytes");

            assertThat(acknowledged).hasSizeBetween(70, 100);
            consumer.assign(List.of(LIVE));
            consumer.seek(LIVE, 0);
            assertThat(KafkaBroker.poll(consumer, acknowledged.size()))
                    .extracting(ConsumerRecord::value)
                    .isEqualTo(acknowledged);
        }
    }
}
