// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;

import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Reads this task's share of the remote partitions, each from its committed position. */
final class KafkaSourceTask implements SourceTask {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaSourceTask.class);
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final TaskContext context;
    private final Settings settings;
    private final Pattern pattern;
    private final boolean samePartition;
    private final Map<TopicPartition, Position> next = new HashMap<>();

    /** The start positions of newly discovered partitions, not yet reported to the broker. */
    private final List<SourcePosition> found = new ArrayList<>();

    private @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private long looked;

    /**
     * The next offset to read from a partition, stored as "OFFSET TOPIC-ID".
     *
     * @param topicId distinguishes the topic from an earlier one with the same name; empty if
     *     unknown
     */
    private record Position(long offset, String topicId) {
        static Position parse(String text) {
            String[] parts = text.split(" ", 2);
            return new Position(Long.parseLong(parts[0]), parts.length == 1 ? "" : parts[1]);
        }

        boolean isOf(String id) {
            return topicId.isEmpty() || id.isEmpty() || topicId.equals(id);
        }
    }

    KafkaSourceTask(TaskContext context) {
        this.context = context;
        settings = context.settings();
        pattern = Pattern.compile(settings.text(KafkaSource.PATTERN));
        samePartition = settings.text(KafkaSource.PARTITION).equals("same");
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        next.clear();
        found.clear();
        positions.forEach((name, offset) -> next.put(partition(name), Position.parse(offset)));
        Map<String, Object> config = Cluster.config(settings, KafkaSource.CONSUMER);
        config.putIfAbsent("isolation.level", "read_committed");
        config.putIfAbsent("max.poll.records", 2_000);
        config.putIfAbsent("default.api.timeout.ms", TIMEOUT_MILLIS);
        config.putIfAbsent("allow.auto.create.topics", false);
        config.put("enable.auto.commit", false);
        config.put("auto.offset.reset", "none");
        try {
            consumer =
                    new KafkaConsumer<>(
                            config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            boolean first = positions.isEmpty();
            discoverPartitions(first && settings.text(KafkaSource.BEGIN).equals("latest"));
        } catch (Exception e) {
            throw Cluster.explain(e);
        }
    }

    private static TopicPartition partition(String name) {
        int dash = name.lastIndexOf('-');
        return new TopicPartition(
                name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }

    /** Discovers this task's partitions and assigns them to the consumer. */
    private void discoverPartitions(boolean atTheirEnd) throws Exception {
        looked = context.plugin().clock().nanoTime();
        Map<String, String> ids = topicIds();
        Set<TopicPartition> mine = new HashSet<>();
        consumer.listTopics()
                .forEach(
                        (topic, partitions) -> {
                            if (ids.containsKey(topic) && wanted(topic)) {
                                for (PartitionInfo each : partitions) {
                                    mine.add(new TopicPartition(topic, each.partition()));
                                }
                            }
                        });
        mine.removeIf(it -> Math.floorMod(it.hashCode(), context.count()) != context.index());
        Set<TopicPartition> fresh = new HashSet<>();
        for (TopicPartition partition : mine) {
            Position known = next.get(partition);
            String id = ids.get(partition.topic());
            if (known != null && known.isOf(id)) {
                next.put(partition, new Position(known.offset(), id));
            } else {
                fresh.add(partition);
            }
        }
        if (fresh.isEmpty() && mine.equals(consumer.assignment())) {
            return;
        }
        consumer.assign(mine);
        Map<TopicPartition, Long> begin =
                atTheirEnd ? consumer.endOffsets(fresh) : consumer.beginningOffsets(fresh);
        begin.forEach(
                (partition, at) -> found.add(move(partition, at, ids.get(partition.topic()))));
        mine.forEach(it -> consumer.seek(it, next.get(it).offset()));
    }

    /** Returns topic ids by name. Includes internal topics only if topics are listed explicitly. */
    private Map<String, String> topicIds() throws Exception {
        var options =
                new ListTopicsOptions()
                        .listInternal(settings.has(KafkaSource.TOPICS))
                        .timeoutMs(TIMEOUT_MILLIS);
        Map<String, Object> config = Cluster.config(settings, KafkaSource.CONSUMER);
        Map<String, String> ids = new HashMap<>();
        for (var topic : Cluster.ask(config, admin -> admin.listTopics(options).listings().get())) {
            ids.put(
                    topic.name(),
                    topic.topicId().equals(Uuid.ZERO_UUID) ? "" : topic.topicId().toString());
        }
        return ids;
    }

    private SourcePosition move(TopicPartition partition, long offset, String topicId) {
        next.put(partition, new Position(offset, topicId));
        return new SourcePosition(partition.toString(), (offset + " " + topicId).strip());
    }

    private boolean wanted(String topic) {
        List<String> topics = settings.list(KafkaSource.TOPICS);
        return topics.isEmpty() ? pattern.matcher(topic).matches() : topics.contains(topic);
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        try {
            if (context.plugin().clock().nanoTime() - looked >= LOOK_NANOS) {
                discoverPartitions(false);
            }
            List<SourceRecord> records = new ArrayList<>();
            if (!found.isEmpty()) {
                return records; // commit the start positions before any record
            }
            if (consumer.assignment().isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(WAIT.toMillis());
                return records;
            }
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(WAIT)) {
                records.add(incoming(record));
            }
            return records;
        } catch (OffsetOutOfRangeException deleted) {
            LOG.warn(
                    "Connector {}: unread records were deleted in the remote cluster "
                            + "at {}; resuming from the oldest available offset",
                    context.connector(),
                    deleted.offsetOutOfRangePartitions());
            deleted.partitions().forEach(next::remove);
            looked -= LOOK_NANOS; // the next poll looks up their start offsets and topic ids

            return List.of();
        } catch (Exception e) {
            throw Cluster.explain(e);
        }
    }

    @Override
    public List<SourcePosition> positions() {
        List<SourcePosition> all = List.copyOf(found);
        found.clear();
        return all;
    }

    private SourceRecord incoming(ConsumerRecord<byte[], byte[]> record) {
        List<Header> headers = new ArrayList<>();
        record.headers().forEach(it -> headers.add(NullHeaders.of(it.key(), it.value())));
        var from = new TopicPartition(record.topic(), record.partition());
        return new SourceRecord(
                settings.text(KafkaSource.TOPIC).replace("${topic}", record.topic()),
                samePartition ? record.partition() : -1,
                record.timestamp(),
                record.key(),
                record.value(),
                headers,
                move(from, record.offset() + 1, next.get(from).topicId()));
    }

    @Override
    public void stop() {
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            consumer = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
