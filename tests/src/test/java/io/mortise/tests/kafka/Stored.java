// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What other programs have left in a broker, Mortise or Apache Kafka. */
public final class Stored {
    private Stored() {}

    /** Of all records up to the topic's present end; none if there is no such topic. */
    public static List<String> values(String bootstrap, String topic, String isolation) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "isolation.level",
                        isolation,
                        "auto.offset.reset",
                        "earliest",
                        "allow.auto.create.topics",
                        false,
                        "fetch.max.wait.ms",
                        10);
        List<String> values = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList());
            var ends = consumer.endOffsets(consumer.assignment());
            while (ends.keySet().stream().anyMatch(it -> consumer.position(it) < ends.get(it))) {
                consumer.poll(Duration.ofMillis(20)).forEach(it -> values.add(it.value()));
            }
        }
        return values;
    }

    /** The sum of a group's offsets, once no transaction holds any. */
    static long offsets(Admin admin, String group) throws Exception {
        var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
        return admin
                .listConsumerGroupOffsets(group, stable)
                .partitionsToOffsetAndMetadata()
                .get()
                .values()
                .stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }
}
