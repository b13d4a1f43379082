// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/** A Kafka producer or consumer for the protocol kit. It connects when it is first used. */
final class KafkaKitClient implements ProtocolClient {
    private final Map<String, Object> settings = new HashMap<>();
    private final Queue<String> fetched = new ArrayDeque<>();
    private @Nullable KafkaProducer<String, String> producer;
    private @Nullable KafkaConsumer<String, String> consumer;

    KafkaKitClient(InetSocketAddress address, @Nullable Login login) {
        settings.put("bootstrap.servers", address.getHostString() + ":" + address.getPort());
        settings.put("enable.metrics.push", false);
        settings.put("linger.ms", 0);
        if (login != null) {
            settings.put("security.protocol", "SASL_PLAINTEXT");
            settings.put("sasl.mechanism", "PLAIN");
            settings.put(
                    "sasl.jaas.config",
                    "%s required username=\"%s\" password=\"%s\";"
                            .formatted(
                                    PlainLoginModule.class.getName(),
                                    login.user(),
                                    login.password()));
        }
    }

    @Override
    public void publish(String topic, String text) throws Exception {
        if (producer == null) {
            producer =
                    new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        }
        producer.send(new ProducerRecord<>(topic, text)).get();
    }

    @Override
    public void subscribe(String topic) {
        consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        var partition = new TopicPartition(topic, 0);
        consumer.assign(List.of(partition));
        consumer.position(partition);
        fetch(Duration.ZERO);
    }

    @Override
    public @Nullable String receive(Duration timeout) {
        if (fetched.isEmpty()) {
            fetch(timeout);
        }
        return fetched.poll();
    }

    private void fetch(Duration timeout) {
        Objects.requireNonNull(consumer).poll(timeout).forEach(it -> fetched.add(it.value()));
    }

    @Override
    public void close() {
        // Kafka's clients do not close on a thread that is interrupted.
        boolean interrupted = Thread.interrupted();
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
