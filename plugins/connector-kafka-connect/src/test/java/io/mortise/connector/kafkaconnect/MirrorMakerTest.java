// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.ConnectorBroker;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The three connectors of MirrorMaker 2 move a topic and a consumer group out of an Apache Kafka.
 */
@Tag("deep")
final class MirrorMakerTest {
    private static final int RECORDS = 6;
    private static final TopicPartition ORIGINAL = new TopicPartition("orders", 1);
    private static final TopicPartition MIRRORED = new TopicPartition("old.orders", 1);

    @TempDir Path folder;

    @Test
    void recordsAndOffsetsMove() throws Exception {
        ConnectorArchive.drop("connect-mirror", folder.resolve(Definitions.PLUGIN));
        try (var kafka = new ApacheKafka();
                var broker = ConnectorBroker.start(folder, Definitions.PLUGIN);
                Admin target = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            fill(kafka);
            create(broker, kafka, "MirrorSource");
            List<ConsumerRecord<String, String>> mirrored = broker.read("old.orders", RECORDS);
            assertThat(mirrored)
                    .extracting(ConsumerRecord::value)
                    .containsExactly("0", "1", "2", "3", "4", "5");
            assertThat(mirrored).extracting(ConsumerRecord::partition).containsOnly(1);

            create(broker, kafka, "MirrorHeartbeat");
            assertThat(broker.read("heartbeats", 1).getFirst().key()).contains("old", "new");

            create(broker, kafka, "MirrorCheckpoint");
            Definitions.await(
                    broker,
                    () -> {
                        OffsetAndMetadata moved =
                                target.listConsumerGroupOffsets("billing")
                                        .partitionsToOffsetAndMetadata()
                                        .get()
                                        .get(MIRRORED);
                        return moved != null && moved.offset() == mirrored.getLast().offset() + 1;
                    });
        }
    }

    private static void fill(ApacheKafka kafka) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", kafka.bootstrap());
        try (Admin admin = Admin.create(client);
                var producer =
                        new KafkaProducer<>(
                                client, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1))).all().get();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("orders", 1, "key", Integer.toString(i))).get();
            }
            admin.alterConsumerGroupOffsets(
                            "billing", Map.of(ORIGINAL, new OffsetAndMetadata(RECORDS)))
                    .all()
                    .get();
        }
    }

    private static void create(ConnectorBroker broker, ApacheKafka kafka, String type)
            throws IOException {
        Definitions.create(
                broker,
                type,
                "",
                """
                connector.class=%s
                connector.topics=ord.*
                tasks.max=2
                source.cluster.alias=old
                source.cluster.bootstrap.servers=%s
                target.cluster.alias=new
                target.cluster.bootstrap.servers=%s
                replication.factor=1
                offset-syncs.topic.replication.factor=1
                heartbeats.topic.replication.factor=1
                checkpoints.topic.replication.factor=1
                offset.lag.max=0
                emit.checkpoints.interval.seconds=1
                sync.group.offsets.enabled=true
                sync.group.offsets.interval.seconds=1
                """
                        .formatted(type, kafka.bootstrap(), broker.bootstrap()));
    }
}
