// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Kafka's clients as the tests of transactions use them, for a broker in any process. */
final class TransactionClients implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    final String bootstrap;
    final Admin admin;
    private final Map<String, Object> common;

    TransactionClients(String bootstrap) {
        this(bootstrap, Map.of());
    }

    TransactionClients(String bootstrap, Map<String, Object> ofAllClients) {
        this.bootstrap = bootstrap;
        this.common = new HashMap<>(ofAllClients);
        common.put("bootstrap.servers", bootstrap);
        this.admin = Admin.create(common);
    }

    /** Waits until it is so. */
    static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime() - deadline).as("time left until " + what).isNegative();
            TimeUnit.MILLISECONDS.sleep(25);
        }
    }

    void create(String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all().get();
    }

    KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(common);
        config.putAll(more);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** A producer whose {@code initTransactions} has returned. */
    KafkaProducer<String, String> transactional(String id) {
        return transactional(id, 600_000);
    }

    KafkaProducer<String, String> transactional(String id, int timeoutMillis) {
        var producer =
                producer(Map.of("transactional.id", id, "transaction.timeout.ms", timeoutMillis));
        try {
            producer.initTransactions();
        } catch (RuntimeException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
        return producer;
    }

    /** Sends a record that is its own key, and waits for its acknowledgement. */
    static void send(
            KafkaProducer<String, String> producer, String topic, int partition, String value)
            throws Exception {
        producer.send(new ProducerRecord<>(topic, partition, value, value)).get();
    }

    /** Reads committed records of all partitions of a topic from their beginning. */
    <V> KafkaConsumer<String, V> reader(
            String topic, Deserializer<V> values, Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(common);
        config.putAll(
                Map.of(
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        50));
        config.putAll(more);
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), values);
        consumer.assign(
                consumer.partitionsFor(topic).stream()
                        .map(it -> new TopicPartition(topic, it.partition()))
                        .toList());
        return consumer;
    }

    /** The committed values of a topic up to its end of now; waits for what is open to end. */
    List<String> committed(String topic) throws Exception {
        List<String> values = new ArrayList<>();
        try (var consumer = reader(topic, new StringDeserializer(), Map.of())) {
            var latest =
                    consumer.assignment().stream()
                            .collect(Collectors.toMap(it -> it, _ -> OffsetSpec.latest()));
            var ends = admin.listOffsets(latest).all().get();
            await(
                    "nothing is open in " + topic,
                    () -> {
                        consumer.poll(Duration.ofMillis(20)).forEach(it -> values.add(it.value()));
                        return ends.entrySet().stream()
                                .allMatch(
                                        it ->
                                                consumer.position(it.getKey())
                                                        >= it.getValue().offset());
                    });
        }
        return values;
    }

    /** Waits until nothing is delayed any more, whether it was appended or dropped. */
    static void awaitNothingHeld(EmbeddedBroker broker) throws Exception {
        await(
                "nothing is held",
                () ->
                        broker.broker()
                                        .heldMessages()
                                        .undecided("any")
                                        .toCompletableFuture()
                                        .handle((_, failed) -> failed == null)
                                        .get() // its log is read
                                && broker.administration()
                                        .metrics()
                                        .lines()
                                        .anyMatch(
                                                it ->
                                                        it.matches(
                                                                "mortise_held_messages 0(\\.0)?")));
    }

    /** A group's offset once no transaction holds one for it; -1 if there is none. */
    long stableOffset(String group, TopicPartition partition) {
        try (var consumer =
                reader(
                        partition.topic(),
                        new StringDeserializer(),
                        Map.of("group.id", group, "enable.auto.commit", false))) {
            OffsetAndMetadata found = consumer.committed(Set.of(partition)).get(partition);
            return found == null ? -1 : found.offset();
        }
    }

    /** Adds an offset of a group without members to the producer's transaction. */
    void sendOffset(
            KafkaProducer<String, String> producer,
            String group,
            TopicPartition partition,
            long offset) {
        try (var consumer =
                reader(
                        partition.topic(),
                        new StringDeserializer(),
                        Map.of("group.id", group, "enable.auto.commit", false))) {
            producer.sendOffsetsToTransaction(
                    Map.of(partition, new OffsetAndMetadata(offset)), consumer.groupMetadata());
        }
    }

    TransactionDescription describe(String id) throws Exception {
        return admin.describeTransactions(List.of(id)).description(id).get();
    }

    void awaitState(String id, String state) throws Exception {
        await(id + " is " + state, () -> describe(id).state().toString().equals(state));
    }

    @Override
    public void close() {
        admin.close();
    }
}
