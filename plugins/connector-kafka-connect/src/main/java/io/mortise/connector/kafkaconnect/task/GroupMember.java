// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * A sink task's membership in a Kafka consumer group, through which no record is read. Iceberg's
 * sink needs it: it takes the consumer out of its worker's context, elects its coordinator by the
 * group's assignment, and commits its offsets to the group in the transactions of its control
 * topic. Used by the task's thread.
 */
public final class GroupMember implements AutoCloseable {
    private static final String ICEBERG = "org.apache.iceberg.connect.IcebergSinkConnector";
    private static final String CLIENT = "iceberg.kafka.";
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int JOIN_POLLS = 600;

    private final Map<String, Object> client;
    private final Set<TopicPartition> partitions;
    private final Consumer<byte[], byte[]> consumer;

    /** Creates the consumer, which does not connect until {@link #join} is called. */
    GroupMember(Definition definition, Collection<TopicPartition> partitions) {
        this.partitions = Set.copyOf(partitions);
        this.client = Map.copyOf(new Settings(definition.config()).below(CLIENT));
        Map<String, Object> config = new HashMap<>(client);
        config.put(
                "group.id",
                definition
                        .config()
                        .getOrDefault("iceberg.connect.group-id", "connect-" + definition.name()));
        config.put("group.protocol", "classic");
        config.put("enable.auto.commit", false);
        config.putIfAbsent(
                "session.timeout.ms", 10_000); // how long a dead member blocks its successor
        this.consumer =
                new KafkaConsumer<>(
                        config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /**
     * Returns true if this connector class needs a consumer group, which then stores its offsets.
     */
    public static boolean isNeededBy(String connectorClass) {
        return connectorClass.equals(ICEBERG);
    }

    /** Validates the settings of a connector that needs a consumer group. */
    public static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        if (!settings.has(CLIENT + "bootstrap.servers")) {
            faults.add(
                    new SettingFault(
                            CLIENT + "bootstrap.servers",
                            "is missing: the control topic needs a Kafka with transactions"));
        }
        if (settings.integer("tasks.max") > 1) {
            faults.add(new SettingFault("tasks.max", "must be 1 for Iceberg's sink"));
        }
        return faults;
    }

    Consumer<byte[], byte[]> consumer() {
        return consumer;
    }

    /** Blocks until the group has assigned the task's partitions to it, about a minute at most. */
    void join() throws InterruptedException {
        Map<String, Integer> counts = new HashMap<>();
        partitions.forEach(it -> counts.merge(it.topic(), it.partition() + 1, Math::max));
        createTopics(counts);
        consumer.subscribe(counts.keySet());
        for (int i = 0; i < JOIN_POLLS && !consumer.assignment().equals(partitions); i++) {
            poll(POLL);
        }
        if (!consumer.assignment().equals(partitions)) {
            throw new RetriableException(
                    "the consumer group assigns %s and not %s: it has another member, or its cluster has more partitions"
                            .formatted(consumer.assignment(), partitions));
        }
    }

    /**
     * Creates missing topics in the group's cluster, because a group assigns and stores offsets
     * only for partitions that exist there.
     */
    private void createTopics(Map<String, Integer> counts) throws InterruptedException {
        Admin admin = Admin.create(client);
        try {
            Set<String> there = admin.listTopics().names().get();
            for (var wanted : counts.entrySet()) {
                String topic = wanted.getKey();
                int count = wanted.getValue();
                if (!there.contains(topic)) {
                    admin.createTopics(
                                    List.of(
                                            new NewTopic(
                                                    topic, Optional.of(count), Optional.empty())))
                            .all()
                            .get();
                } else if (admin
                        .describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .values()
                        .stream()
                        .anyMatch(it -> it.partitions().size() < count)) {
                    // The topic may be in use, and adding partitions would remap its keys.
                    throw new ConnectException(
                            "topic %s at %sbootstrap.servers needs %d partitions: add them"
                                    .formatted(topic, CLIENT, count));
                }
            }
        } catch (ExecutionException failed) {
            throw new ConnectException(CLIENT + "bootstrap.servers", failed);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private void poll(Duration timeout) {
        consumer.poll(timeout);
        consumer.pause(consumer.assignment());
    }

    /**
     * Returns the group's committed offsets. The call also polls, which keeps the membership alive.
     */
    Map<TopicPartition, Long> committed() {
        poll(Duration.ZERO);
        Map<TopicPartition, Long> next = new HashMap<>();
        consumer.committed(partitions)
                .forEach(
                        (partition, offset) -> {
                            if (offset != null) {
                                next.put(partition, offset.offset());
                            }
                        });
        return next;
    }

    /** Commits the given offsets to the consumer group. */
    void commit(Map<SinkPartition, Long> next) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        next.forEach(
                (at, offset) ->
                        offsets.put(
                                new TopicPartition(at.topic(), at.partition()),
                                new OffsetAndMetadata(offset)));
        consumer.commitSync(offsets);
    }

    @Override
    public void close() {
        consumer.close();
    }
}
