// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs a {@link ProducerWindow} with Kafka's own client (acks=all, idempotent). */
public final class KafkaWindow implements ProducerWindow.Client {
    private final KafkaProducer<byte[], byte[]> producer;
    private final String bootstrap;
    private final String topic;

    private KafkaWindow(Options options) {
        bootstrap = options.text("bootstrap");
        topic = options.text("topic");
        producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "acks",
                                "all",
                                "linger.ms",
                                options.number("linger", 0),
                                "batch.size",
                                options.number("batch", 131_072)),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
    }

    public static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        var client = new KafkaWindow(options);
        try (client.producer) {
            new ProducerWindow(options, client).report();
        }
    }

    @Override
    public void send(byte[] value, Consumer<@Nullable Throwable> callback) {
        var _ =
                producer.send(
                        new ProducerRecord<>(topic, value),
                        (_, failure) -> callback.accept(failure));
    }

    @Override
    public long storedRecords() {
        try (var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", bootstrap),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            List<TopicPartition> partitions =
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(it.topic(), it.partition()))
                            .toList();
            return consumer.endOffsets(partitions).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
        }
    }
}
