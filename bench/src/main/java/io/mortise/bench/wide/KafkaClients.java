// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Kafka's clients, which end with their stage. */
final class KafkaClients {
    private static final int TOPICS_PER_REQUEST = 500;
    private static final int TIMEOUT_MILLIS = 300_000;

    private KafkaClients() {}

    static Admin admin(Stage stage) {
        return stage.own(
                Admin.create(
                        Map.of(
                                "bootstrap.servers", stage.server.address("kafka"),
                                "request.timeout.ms", TIMEOUT_MILLIS,
                                "default.api.timeout.ms", TIMEOUT_MILLIS)));
    }

    static KafkaProducer<byte[], byte[]> producer(Stage stage, String codec) {
        return stage.own(
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                stage.server.address("kafka"),
                                "compression.type",
                                codec,
                                "batch.size",
                                1 << 19,
                                "linger.ms",
                                1_000),
                        new ByteArraySerializer(),
                        new ByteArraySerializer()));
    }

    static KafkaConsumer<byte[], byte[]> consumer(Stage stage) {
        return stage.own(
                new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                stage.server.address("kafka"),
                                "group.id",
                                stage.name,
                                "enable.auto.commit",
                                false,
                                "auto.offset.reset",
                                "earliest"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer()));
    }

    static void createTopic(Admin admin, String name, int partitions)
            throws ExecutionException, InterruptedException {
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1))).all().get();
    }

    /** Creates those of the first {@code count} numbered topics that are missing. They stay. */
    static List<String> numberedTopics(Admin admin, int count)
            throws ExecutionException, InterruptedException {
        List<String> names = IntStream.range(0, count).mapToObj(it -> "topic-" + it).toList();
        Set<String> existing = admin.listTopics().names().get();
        for (List<NewTopic> some :
                names.stream()
                        .filter(it -> !existing.contains(it))
                        .map(it -> new NewTopic(it, 1, (short) 1))
                        .gather(Gatherers.windowFixed(TOPICS_PER_REQUEST))
                        .toList()) {
            admin.createTopics(some).all().get();
        }
        // Apache Kafka's broker learns of a topic after the controller has created it.
        while (!admin.listTopics().names().get().containsAll(names)) {
            Thread.sleep(10);
        }
        return names;
    }
}
