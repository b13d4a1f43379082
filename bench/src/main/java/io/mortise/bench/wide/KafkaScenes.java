// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Kafka's requests beside those that the other benchmarks time. */
final class KafkaScenes {
    private KafkaScenes() {}

    static List<Scene> all() {
        return List.of(
                new Scene("Kafka, wide topic", "partitions", 20, KafkaScenes::partitions),
                new Scene("Kafka, among groups", "groups", 200, KafkaScenes::groups),
                new Scene("Kafka, among topics", "topics", 1_000, KafkaScenes::topics));
    }

    private static void partitions(Stage stage) throws Exception {
        Admin admin = KafkaClients.admin(stage);
        KafkaClients.createTopic(admin, stage.name, stage.size);
        stage.atEnd(() -> admin.deleteTopics(List.of(stage.name)).all().get());
        List<TopicPartition> all =
                IntStream.range(0, stage.size)
                        .mapToObj(it -> new TopicPartition(stage.name, it))
                        .toList();
        KafkaProducer<byte[], byte[]> producer = KafkaClients.producer(stage, "none");
        KafkaConsumer<byte[], byte[]> consumer = KafkaClients.consumer(stage);
        consumer.assign(all);
        byte[] payload = stage.payload(100);
        Function<List<TopicPartition>, Integer> exchange =
                chosen -> {
                    for (TopicPartition it : chosen) {
                        var _ =
                                producer.send(
                                        new ProducerRecord<>(
                                                it.topic(), it.partition(), null, payload));
                    }
                    producer.flush();
                    for (int left = chosen.size(); left > 0; ) {
                        left -= consumer.poll(Duration.ofSeconds(1)).count();
                    }
                    return chosen.size();
                };
        stage.time(
                "a record through one partition",
                () -> exchange.apply(List.of(all.get(stage.any()))));
        stage.time("a record through each", () -> exchange.apply(all));
        stage.time(
                "commit each",
                () -> {
                    consumer.commitSync();
                    return stage.size;
                });
        Map<TopicPartition, OffsetSpec> ends =
                all.stream().collect(Collectors.toMap(it -> it, _ -> OffsetSpec.latest()));
        stage.time("list each end offset", () -> admin.listOffsets(ends).all().get().size());
    }

    private static void groups(Stage stage) throws Exception {
        Admin admin = KafkaClients.admin(stage);
        KafkaClients.createTopic(admin, stage.name, 1);
        var offsets = Map.of(new TopicPartition(stage.name, 0), new OffsetAndMetadata(0));
        for (String group : stage.names()) {
            admin.alterConsumerGroupOffsets(group, offsets).all().get();
        }
        stage.atEnd(() -> admin.deleteConsumerGroups(stage.names()).all().get());
        stage.time("list each", () -> admin.listGroups().all().get().size());
        stage.time(
                "describe one",
                () ->
                        admin.describeConsumerGroups(List.of(stage.name(stage.any())))
                                .all()
                                .get()
                                .size());
        stage.time(
                "fetch an offset",
                () -> admin.listConsumerGroupOffsets(stage.name(stage.any())).all().get().size());
    }

    private static void topics(Stage stage) throws Exception {
        Admin admin = KafkaClients.admin(stage);
        List<String> topics = KafkaClients.numberedTopics(admin, stage.size);
        stage.time("list each", () -> admin.listTopics().names().get().size());
        stage.time(
                "describe one",
                () ->
                        admin.describeTopics(List.of(topics.get(stage.any())))
                                .allTopicNames()
                                .get()
                                .size());
        stage.time(
                "the configs of one",
                () -> {
                    var topic =
                            new ConfigResource(ConfigResource.Type.TOPIC, topics.get(stage.any()));
                    return admin.describeConfigs(List.of(topic)).all().get().size();
                });
        stage.time(
                "create and delete one",
                () -> {
                    KafkaClients.createTopic(admin, stage.name, 1);
                    admin.deleteTopics(List.of(stage.name)).all().get();
                    return 1;
                });
        stage.time(
                "a millisecond without requests",
                () -> {
                    Thread.sleep(100);
                    return 100;
                });
    }
}
