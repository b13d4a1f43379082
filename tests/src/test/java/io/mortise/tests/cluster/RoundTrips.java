// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** Writes records of one topic through a broker node, and reads each before it writes the next. */
final class RoundTrips implements AutoCloseable {
    private static final int COUNT = 20;

    private final ClusterProcesses cluster;
    private final String topic;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final List<String> written = new ArrayList<>();
    private final List<String> received = new ArrayList<>();

    /** Creates the topic. */
    RoundTrips(ClusterProcesses cluster, String topic, String writePath)
            throws IOException, InterruptedException {
        cluster.node(cluster.awaitActive())
                .command(
                        "topic",
                        "create",
                        topic,
                        "--partitions",
                        "1",
                        "--config",
                        "write.path=" + writePath);
        this.cluster = cluster;
        this.topic = topic;
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.kafkaBootstrap());
        this.producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        this.consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        consumer.seek(new TopicPartition(topic, 0), 0);
    }

    /** Writes records, each in a batch of its own, without reading them. */
    void write(int count) throws InterruptedException {
        for (String value : StoreCluster.values(topic + written.size() + "-", count)) {
            try {
                producer.send(new ProducerRecord<>(topic, value)).get();
            } catch (ExecutionException e) {
                throw cluster.failure("A record of " + topic + " was not acknowledged: " + e);
            }
            written.add(value);
        }
    }

    /** Makes so many round trips that they outlast the wait if each waits for a faulty part. */
    void requireFlow() throws InterruptedException {
        int wanted = written.size() + COUNT;
        cluster.await(
                COUNT + " round trips of " + topic,
                () -> {
                    if (received.size() == written.size()) {
                        write(1);
                    }
                    consumer.poll(Duration.ofSeconds(1)).forEach(it -> received.add(it.value()));
                    return received.size() >= wanted;
                });
        assertThat(received).isEqualTo(written);
    }

    /** Requires that the active node serves all acknowledged records. */
    void requireStored() throws InterruptedException {
        assertThat(KafkaRead.all(cluster.node(cluster.awaitActive()).bootstrap(), topic))
                .extracting(ConsumerRecord::value)
                .isEqualTo(written);
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
