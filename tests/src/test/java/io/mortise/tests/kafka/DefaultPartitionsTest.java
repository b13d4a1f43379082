// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;

import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Tests the partition count of topics for which a Kafka client names none. */
class DefaultPartitionsTest {
    private static final NewTopic UNSIZED =
            new NewTopic("unsized", Optional.empty(), Optional.empty());

    @TempDir Path data;

    @Test
    void recordsWithoutAKeyKeepTheirOrder() throws Exception {
        List<String> steps = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        try (var broker = new KafkaBroker(data);
                var admin = broker.admin();
                var producer = broker.producer("batch.size", 1);
                var consumer = broker.consumer()) {
            for (String step : steps) {
                producer.send(new ProducerRecord<>("steps", step)).get();
            }
            consumer.assign(List.of(new TopicPartition("steps", 0)));

            assertThat(producer.partitionsFor("steps")).hasSize(1);
            assertThat(KafkaBroker.poll(consumer, steps.size()))
                    .map(ConsumerRecord::value)
                    .isEqualTo(steps);
            assertThat(admin.createTopics(List.of(UNSIZED)).numPartitions("unsized").get())
                    .isEqualTo(1);
        }
    }

    @Test
    void aTopicOfAnotherProtocolKeepsItsPartitions() throws Exception {
        try (var broker = new KafkaBroker(data);
                var producer = broker.producer()) {
            broker.broker()
                    .broker()
                    .topics()
                    .createAutomatically(TenantId.DEFAULT, "factory")
                    .toCompletableFuture()
                    .get();

            assertThat(producer.partitionsFor("factory")).hasSize(4);
        }
    }

    @Test
    void aConfiguredDefaultApplies() throws Exception {
        try (var broker = new KafkaBroker(data, "topics: {defaults: {partitions: 4}}");
                var admin = broker.admin();
                var producer = broker.producer()) {
            assertThat(producer.partitionsFor("steps")).hasSize(4);
            assertThat(admin.createTopics(List.of(UNSIZED)).numPartitions("unsized").get())
                    .isEqualTo(4);
        }
    }
}
