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
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;

/**
 * A compacted single-partition topic in the remote cluster that stores sink positions, written in
 * the same transactions as the records. Consumer groups cannot be used, because they reject offsets
 * for topics that exist only in Mortise.
 *
 * <p>The key CONNECTOR/PARTITION/TOPIC holds the next offset, and CONNECTOR/task/INDEX holds the
 * highest epoch of a task.
 *
 * <p>Commit markers outlast compaction, so the topic grows with each batch. To avoid reading all of
 * it, a task regularly writes a snapshot to CONNECTOR/task/INDEX/snapshot, which earlier releases
 * ignore. Its first line is the epoch, and each further line is "PARTITION/TOPIC OFFSET ASSIGNED",
 * with the offset -1 for no position. Only one task at a time writes the position of a partition,
 * and only task 0 those of dead letters. So a snapshot and the records after it are complete for a
 * successor whose partitions were all assigned to the writer. Any other task reads the whole topic.
 */
final class PositionsTopic {
    /** The positions written between two snapshots, unless a snapshot has more than that. */
    private static final int SNAPSHOT_INTERVAL = 32;

    /** The offsets before the end that are searched for a snapshot first. */
    private static final int FIRST_WINDOW = 4 * SNAPSHOT_INTERVAL;

    private static final int WINDOW_GROWTH = 8;
    private static final int MAX_SNAPSHOT_BYTES = 512 << 10;

    /** Small enough to cross a slow line within the request timeout. */
    private static final int FETCH_BYTES = 128 << 10;

    private static final long NO_POSITION = -1;

    private final TopicPartition log;
    private final String connector;
    private final String task;
    private final String snapshotKey;
    private final Map<SinkPartition, Long> committed = new HashMap<>();
    private Set<SinkPartition> assigned = Set.of();
    private long epoch;
    private int maxSnapshotBytes;
    private int writtenSinceSnapshot;

    PositionsTopic(String topic, String connector, int index) {
        this.log = new TopicPartition(topic, 0);
        this.connector = connector + "/";
        this.task = this.connector + "task/" + index;
        this.snapshotKey = task + "/snapshot";
    }

    /** Returns a reader that loads the state of a task with the given partitions. */
    Reader open(Map<String, Object> config, List<SinkPartition> partitions) {
        assigned = Set.copyOf(partitions);
        return new Reader(config);
    }

    /** Returns the epoch of the last task with this index, or 0 if there was none. */
    long epoch() {
        return epoch;
    }

    /** Returns the committed positions. Those of other tasks may be outdated. */
    Map<SinkPartition, Long> committed() {
        return Map.copyOf(committed);
    }

    /** Returns the records with which a task takes over. */
    List<ProducerRecord<byte[], byte[]>> claim(long taskEpoch, int maxRequestBytes) {
        epoch = taskEpoch;
        maxSnapshotBytes = Math.min(MAX_SNAPSHOT_BYTES, maxRequestBytes / 2);
        List<ProducerRecord<byte[], byte[]>> entries = new ArrayList<>();
        entries.add(entry(task, Long.toString(epoch)));
        addSnapshot(entries);
        return entries;
    }

    /** Returns the records that store new positions, after a snapshot if one is due. */
    List<ProducerRecord<byte[], byte[]>> entries(Map<SinkPartition, Long> next) {
        List<ProducerRecord<byte[], byte[]>> entries = new ArrayList<>();
        if (writtenSinceSnapshot >= Math.max(SNAPSHOT_INTERVAL, assigned.size())) {
            addSnapshot(entries);
        }
        next.forEach(
                (partition, at) -> entries.add(entry(connector + name(partition), at.toString())));
        writtenSinceSnapshot += next.size();
        return entries;
    }

    /** Called when the result of {@link #entries} is committed. */
    void onCommit(Map<SinkPartition, Long> next) {
        committed.putAll(next);
    }

    private void addSnapshot(List<ProducerRecord<byte[], byte[]>> entries) {
        Map<SinkPartition, Long> all = new HashMap<>(committed);
        assigned.forEach(it -> all.putIfAbsent(it, NO_POSITION));
        var text = new StringJoiner("\n").add(Long.toString(epoch));
        all.forEach((it, next) -> text.add(name(it) + " " + next + " " + assigned.contains(it)));
        if (text.length() <= maxSnapshotBytes) {
            entries.add(entry(snapshotKey, text.toString()));
        }
        writtenSinceSnapshot = 0;
    }

    /** Replaces the state by a snapshot. Returns false if it lacks an assigned partition. */
    private boolean restore(String snapshot) {
        List<String> lines = snapshot.lines().toList();
        Map<SinkPartition, Long> positions = new HashMap<>();
        Set<SinkPartition> covered = new HashSet<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split(" ", -1);
            positions.put(partition(fields[0]), Long.parseLong(fields[1]));
            if (Boolean.parseBoolean(fields[2])) {
                covered.add(partition(fields[0]));
            }
        }
        if (!covered.containsAll(assigned)) {
            return false;
        }
        positions.values().removeIf(it -> it == NO_POSITION);
        committed.clear();
        committed.putAll(positions);
        epoch = Long.parseLong(lines.getFirst());
        return true;
    }

    /** Applies a record of the topic. Returns true if it was a usable snapshot. */
    private boolean apply(String key, @Nullable String value) {
        if (key.equals(snapshotKey)) {
            return value != null && restore(value);
        }
        if (key.equals(task)) {
            epoch = value == null ? 0 : Long.parseLong(value);
        } else if (key.startsWith(connector) && !key.startsWith(connector + "task/")) {
            committed.compute(
                    partition(key.substring(connector.length())),
                    (_, _) -> value == null ? null : Long.valueOf(value));
        }
        return false;
    }

    private static String name(SinkPartition partition) {
        return partition.partition() + "/" + partition.topic();
    }

    private static SinkPartition partition(String name) {
        String[] parts = name.split("/", 2);
        return new SinkPartition(parts[1], Integer.parseInt(parts[0]));
    }

    private ProducerRecord<byte[], byte[]> entry(String key, String value) {
        return new ProducerRecord<>(
                log.topic(), log.partition(), key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /** Loads the state in two steps, between which the task fences its predecessor. */
    final class Reader implements AutoCloseable {
        private final Admin admin;
        private final KafkaConsumer<String, String> consumer;

        private Reader(Map<String, Object> config) {
            Map<String, Object> reading = new HashMap<>(config);
            reading.put("isolation.level", "read_committed");
            reading.put("auto.offset.reset", "earliest");
            reading.put("max.partition.fetch.bytes", FETCH_BYTES);
            reading.put("fetch.max.wait.ms", 100);
            admin = Admin.create(config);
            try {
                consumer =
                        new KafkaConsumer<>(
                                reading, new StringDeserializer(), new StringDeserializer());
            } catch (RuntimeException e) {
                admin.close(Duration.ZERO);
                throw e;
            }
        }

        /**
         * Creates the topic if needed, and reads up to the first open transaction. That may be the
         * predecessor's, which would otherwise delay the task until its timeout.
         */
        void readStable() throws Exception {
            createIfAbsent();
            long end = end(IsolationLevel.READ_COMMITTED);
            consumer.assign(List.of(log));
            boolean complete = false;
            for (long window = FIRST_WINDOW; !complete; window *= WINDOW_GROWTH) {
                epoch = 0;
                committed.clear();
                consumer.seek(log, Math.max(0, end - window));
                complete = readTo(end) || window >= end;
            }
        }

        /**
         * Reads all remaining state that was committed before this call. An open transaction of
         * another connector hides the records after it, so this waits for its end.
         */
        void readRest() throws Exception {
            readTo(end(IsolationLevel.READ_UNCOMMITTED));
        }

        /** Returns true if the records included a usable snapshot. */
        private boolean readTo(long end) {
            boolean restored = false;
            while (consumer.position(log) < end) {
                for (ConsumerRecord<String, String> record :
                        consumer.poll(Duration.ofMillis(500))) {
                    restored |= apply(record.key(), record.value());
                }
            }
            return restored;
        }

        private void createIfAbsent() throws Exception {
            var made =
                    new NewTopic(log.topic(), Optional.of(1), Optional.empty())
                            .configs(
                                    Map.of(
                                            "cleanup.policy",
                                            "compact",
                                            "segment.bytes",
                                            "16777216"));
            try {
                if (!admin.listTopics().names().get().contains(log.topic())) {
                    admin.createTopics(List.of(made)).all().get();
                }
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof TopicExistsException)) {
                    throw e;
                }
            }
        }

        private long end(IsolationLevel isolation) throws Exception {
            return admin.listOffsets(
                            Map.of(log, OffsetSpec.latest()), new ListOffsetsOptions(isolation))
                    .partitionResult(log)
                    .get()
                    .offset();
        }

        @Override
        public void close() {
            try {
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            } finally {
                admin.close(Duration.ZERO);
            }
        }
    }
}
