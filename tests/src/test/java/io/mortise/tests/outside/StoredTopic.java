// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A topic {@code kept} in a storage engine: Kafka's client gets back what it sent. */
final class StoredTopic {
    private static final List<String> VALUES =
            IntStream.range(0, 100).mapToObj(it -> "record " + it).toList();

    private StoredTopic() {}

    static void check(EmbeddedBroker broker, String engine) throws Exception {
        var configs = Map.of("storage.engine", engine);
        broker.broker()
                .topics()
                .create(new TopicSpec(TenantId.DEFAULT, "kept", 1, configs, false))
                .toCompletableFuture()
                .get();
        send(broker, VALUES);
        assertThat(read(broker, VALUES.size())).isEqualTo(VALUES);
    }

    /** Checks that the records are still there, and that a further one follows them. */
    static void checkAgain(EmbeddedBroker broker, String further) throws Exception {
        send(broker, List.of(further));
        assertThat(read(broker, VALUES.size() + 1))
                .containsExactlyElementsOf(
                        Stream.concat(VALUES.stream(), Stream.of(further)).toList());
    }

    private static Map<String, Object> config(EmbeddedBroker broker) {
        return Map.of("bootstrap.servers", "127.0.0.1:" + broker.port("kafka"));
    }

    private static void send(EmbeddedBroker broker, List<String> values) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        config(broker), new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>("kept", value)).get();
            }
        }
    }

    private static List<String> read(EmbeddedBroker broker, int count) {
        var partition = new TopicPartition("kept", 0);
        try (var consumer =
                new KafkaConsumer<>(
                        config(broker), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            List<String> values = new ArrayList<>();
            while (values.size() < count) {
                for (ConsumerRecord<String, String> record :
                        consumer.poll(Duration.ofSeconds(10))) {
                    values.add(record.value());
                }
            }
            return values;
        }
    }
}
