// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.tests.cluster.History.Stored;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Creates the workloads' topics and reads them back, through Kafka's protocol. */
final class Topics {
    private static final Duration POLL = Duration.ofMillis(20);

    private final ClusterProcesses cluster;
    private final List<TopicPartition> partitions = new ArrayList<>();

    Topics(ClusterProcesses cluster) {
        this.cluster = cluster;
    }

    /** Creates a topic and returns its name. */
    String create(String name, int partitionCount) throws ExecutionException, InterruptedException {
        try (Admin admin = admin()) {
            var topic = new NewTopic(name, Optional.of(partitionCount), Optional.empty());
            admin.createTopics(List.of(topic)).all().get();
        }
        for (int partition = 0; partition < partitionCount; partition++) {
            partitions.add(new TopicPartition(name, partition));
        }
        return name;
    }

    /** Returns a client of the active node, with the default timeouts. */
    Admin admin() throws InterruptedException {
        String bootstrap = cluster.node(cluster.awaitActive()).bootstrap();
        return Admin.create(Map.of("bootstrap.servers", bootstrap, "enable.metrics.push", false));
    }

    /** Reads all created topics from the active node. */
    Snapshot read(int activeNode, IsolationLevel isolation) throws InterruptedException {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        cluster.node(activeNode).bootstrap(),
                        "isolation.level",
                        isolation.toString(),
                        "fetch.max.wait.ms",
                        50,
                        "max.poll.records",
                        100_000,
                        "enable.metrics.push",
                        false);
        Map<TopicPartition, List<ConsumerRecord<String, String>>> records = new HashMap<>();
        partitions.forEach(partition -> records.put(partition, new ArrayList<>()));
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            cluster.await(
                    "the records up to " + ends,
                    () -> {
                        var polled = consumer.poll(POLL);
                        polled.partitions()
                                .forEach(it -> records.get(it).addAll(polled.records(it)));
                        return partitions.stream()
                                .allMatch(it -> consumer.position(it) >= ends.get(it));
                    });
            return new Snapshot(records, ends);
        }
    }

    /** The content of all topics, as one node served it. */
    record Snapshot(
            Map<TopicPartition, List<ConsumerRecord<String, String>>> records,
            Map<TopicPartition, Long> endOffsets) {
        List<Stored> stored(String topic) {
            return records.values().stream()
                    .flatMap(List::stream)
                    .filter(record -> record.topic().equals(topic))
                    .map(record -> new Stored(record.value(), record.partition(), record.offset()))
                    .toList();
        }

        /** Returns a line for each record of a partition, and one for its end offset. */
        List<String> describe(TopicPartition partition) {
            List<String> lines = new ArrayList<>();
            records.get(partition).forEach(record -> lines.add(describe(record)));
            lines.add("end offset " + endOffsets.get(partition));
            return lines;
        }

        private static String describe(ConsumerRecord<String, String> record) {
            List<String> headers =
                    Arrays.stream(record.headers().toArray())
                            .map(it -> it.key() + "=" + HexFormat.of().formatHex(it.value()))
                            .toList();
            return "offset %d, epoch %s, timestamp %d, key %s, value %s, headers %s"
                    .formatted(
                            record.offset(),
                            record.leaderEpoch().orElse(History.NONE),
                            record.timestamp(),
                            record.key(),
                            record.value(),
                            headers);
        }
    }
}
