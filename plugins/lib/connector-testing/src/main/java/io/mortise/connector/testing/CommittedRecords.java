// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads single-partition topics with a Kafka consumer. */
public final class CommittedRecords {
    private CommittedRecords() {}

    /** Returns all values committed so far, as text. */
    public static List<String> values(String bootstrap, String topic) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "fetch.max.wait.ms",
                        10,
                        "enable.metrics.push",
                        false);
        var partition = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            ConnectorBroker.await(
                    () -> {
                        consumer.poll(Duration.ofMillis(50)).forEach(it -> values.add(it.value()));
                        return consumer.position(partition) >= end;
                    },
                    () -> topic + " cannot be read up to offset " + end);
        }
        return values;
    }
}
