// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * A compacted single-partition topic in the remote cluster that stores sink positions, written in
 * the same transactions as the records. Consumer groups cannot be used, because they reject offsets
 * for topics that exist only in Mortise.
 *
 * <p>The key CONNECTOR/PARTITION/TOPIC holds the next offset, and CONNECTOR/task/INDEX holds the
 * highest epoch of a task.
 */
final class PositionsTopic {
    private final String topic;
    private final String connector;
    private final String task;

    PositionsTopic(String topic, String connector, int index) {
        this.topic = topic;
        this.connector = connector + "/";
        this.task = this.connector + "task/" + index;
    }

    /**
     * The stored state of a task.
     *
     * @param epoch the epoch of the last task with this index, or 0 if there was none
     */
    record State(long epoch, Map<SinkPartition, Long> positions) {}

    /** Creates the topic if it does not exist. */
    void createIfAbsent(Map<String, Object> config) throws Exception {
        var made =
                new NewTopic(topic, Optional.of(1), Optional.empty())
                        .configs(Map.of("cleanup.policy", "compact", "segment.bytes", "16777216"));
        try {
            if (!Cluster.ask(config, admin -> admin.listTopics().names().get()).contains(topic)) {
                Cluster.ask(config, admin -> admin.createTopics(List.of(made)).all().get());
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }

    /** Reads all state that was committed before this call. */
    State read(Map<String, Object> config) throws Exception {
        Map<String, Object> reading = new HashMap<>(config);
        reading.put("isolation.level", "read_committed");
        reading.put("auto.offset.reset", "earliest");
        var partition = new TopicPartition(topic, 0);
        long epoch = 0;
        Map<SinkPartition, Long> positions = new HashMap<>();
        // Use the read-uncommitted end offset: an open transaction of another connector temporarily
        // hides the committed records after it.
        long end = Cluster.ask(config, admin -> end(admin, partition));
        var consumer =
                new KafkaConsumer<>(
                        reading, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<byte[], byte[]> record :
                        consumer.poll(Duration.ofMillis(500))) {
                    String key = new String(record.key(), UTF_8);
                    if (key.equals(task)) {
                        epoch = number(record.value());
                    } else if (key.startsWith(connector) && !key.startsWith(connector + "task/")) {
                        String[] parts = key.substring(connector.length()).split("/", 2);
                        positions.put(
                                new SinkPartition(parts[1], Integer.parseInt(parts[0])),
                                number(record.value()));
                    }
                }
            }
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
        return new State(epoch, positions);
    }

    private static long number(byte[] value) {
        return Long.parseLong(new String(value, UTF_8));
    }

    ProducerRecord<byte[], byte[]> position(SinkPartition partition, long next) {
        return entry(connector + partition.partition() + "/" + partition.topic(), next);
    }

    ProducerRecord<byte[], byte[]> epoch(long epoch) {
        return entry(task, epoch);
    }

    private ProducerRecord<byte[], byte[]> entry(String key, long value) {
        return new ProducerRecord<>(
                topic, 0, key.getBytes(UTF_8), Long.toString(value).getBytes(UTF_8));
    }

    private static long end(Admin admin, TopicPartition partition) throws Exception {
        return admin.listOffsets(
                        Map.of(partition, OffsetSpec.latest()),
                        new ListOffsetsOptions(IsolationLevel.READ_UNCOMMITTED))
                .partitionResult(partition)
                .get()
                .offset();
    }
}
