// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Creates Kafka clients for a {@link BrokerProcess}, with short waits between retries. */
final class KafkaClients {
    static final Duration POLL = Duration.ofMillis(20);

    private final BrokerProcess broker;

    KafkaClients(BrokerProcess broker) {
        this.broker = broker;
    }

    /** Returns the given client settings together with those that all clients share. */
    Map<String, Object> config(Map<String, ?> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", broker.bootstrap());
        config.put("retry.backoff.ms", 20);
        config.put("fetch.max.wait.ms", 50);
        config.put("enable.metrics.push", false);
        return config;
    }

    Admin admin() {
        return Admin.create(config(Map.of()));
    }

    KafkaProducer<String, String> producer(Map<String, ?> settings) {
        return new KafkaProducer<>(
                config(settings), new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(Map<String, ?> settings) {
        return new KafkaConsumer<>(
                config(settings), new StringDeserializer(), new StringDeserializer());
    }

    /** Writes the values to a topic in one committed transaction. */
    void commit(String topic, String... values) {
        try (var producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value));
            }
            producer.commitTransaction();
        }
    }

    /** Returns the values that a {@code read_committed} consumer can read from partition 0 now. */
    List<String> committed(String topic) {
        List<String> values = new ArrayList<>();
        try (var consumer = consumer(Map.of("isolation.level", "read_committed"))) {
            var partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            Await.until(
                    "the end of " + topic,
                    () -> {
                        consumer.poll(POLL).forEach(record -> values.add(record.value()));
                        return consumer.position(partition) >= end;
                    });
        }
        return values;
    }

    /** Waits until the given value is committed, and returns all committed values of the topic. */
    List<String> committedThrough(String topic, String value) {
        Await.until(value + " in " + topic, () -> committed(topic).contains(value));
        return committed(topic);
    }
}
