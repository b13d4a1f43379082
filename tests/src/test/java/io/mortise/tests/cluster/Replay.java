// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** A consumer that reads a new topic of many partitions from its beginning, on its own thread. */
final class Replay {
    private static final int PARTITIONS = 16;
    private static final int RECORDS = 160;

    private final ClusterProcesses cluster;
    private final String topic;
    private final List<String> written;
    private final Queue<String> received = new ConcurrentLinkedQueue<>();

    /** Creates the topic, and writes its records through a broker node. */
    Replay(ClusterProcesses cluster, String topic) throws Exception {
        this.cluster = cluster;
        this.topic = topic;
        this.written = StoreCluster.values(topic, RECORDS);
        cluster.node(cluster.awaitActive())
                .command("topic", "create", topic, "--partitions", "" + PARTITIONS);
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.kafkaBootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var result =
                        producer.send(
                                new ProducerRecord<>(topic, i % PARTITIONS, null, written.get(i)));
                if (i % PARTITIONS == PARTITIONS - 1) {
                    result.get();
                }
            }
        }
    }

    /** Starts the consumer, which continues after errors until it has all records. */
    void start() {
        Thread.ofPlatform().daemon().start(this::consume);
    }

    private void consume() {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        cluster.kafkaBootstrap(),
                        "auto.offset.reset",
                        "earliest");
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(
                    IntStream.range(0, PARTITIONS)
                            .mapToObj(i -> new TopicPartition(topic, i))
                            .toList());
            while (received.size() < RECORDS) {
                try {
                    consumer.poll(Duration.ofSeconds(1)).forEach(it -> received.add(it.value()));
                } catch (KafkaException damaged) {
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                }
            }
        }
    }

    void requireAll() throws InterruptedException {
        cluster.await("the replay of " + topic, () -> received.size() >= RECORDS);
        assertThat(received).containsExactlyInAnyOrderElementsOf(written);
    }
}
