// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.LinkTask.Copies;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.runtime.Clock;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Detects that a topic without an id, as in Kafka before 2.8, was deleted and created again: the
 * source then has another record, or none, at the offset of the last copied one.
 *
 * <p>A comparison costs a fetch, so it is made only when the topic may have been replaced: after a
 * metadata update, which follows each connection and each failed fetch, and after a pause in which
 * no fetch could have failed. It comes after the poll and before the append, so that it covers the
 * polled records. Nothing can be concluded once retention or compaction has removed the record on
 * either side. Not thread-safe.
 */
final class ReplacedTopics {
    private static final Duration WAIT = Duration.ofMillis(200);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int PARTITION_FETCH_BYTES = 16 << 10;

    private final Settings settings;
    private final Map<String, RemoteTopic> described;
    private final Bandwidth bandwidth;
    private final Clock clock;

    /** The partitions that must be compared before their next records are appended. */
    private final Set<TopicPartition> doubted = new HashSet<>();

    private Set<String> withoutId = Set.of();
    private @Nullable Copies copies;
    private long polledNanos;

    /** A copied record without its value, so that thousands fit into memory. */
    private record Fingerprint(long offset, long timestampMillis, int contentHash) {
        Fingerprint(SinkRecord record) {
            this(record.offset(), record.timestampMillis(), hash(record.key(), record.value()));
        }

        private static int hash(byte @Nullable [] key, byte @Nullable [] value) {
            return 31 * Arrays.hashCode(key) + Arrays.hashCode(value);
        }

        /** Records of Kafka's first format have no timestamp. */
        boolean matches(ConsumerRecord<byte[], byte[]> record) {
            return contentHash == hash(record.key(), record.value())
                    && (record.timestamp() < 0 || record.timestamp() == timestampMillis);
        }
    }

    /**
     * Creates a watch that has no topics yet.
     *
     * @param described a view of the source's topics by name
     */
    ReplacedTopics(
            Settings settings,
            Map<String, RemoteTopic> described,
            Bandwidth bandwidth,
            Clock clock) {
        this.settings = settings;
        this.described = described;
        this.bandwidth = bandwidth;
        this.clock = clock;
        this.polledNanos = clock.nanoTime();
    }

    void watch(Set<String> topics, Copies local) {
        withoutId = Set.copyOf(topics);
        copies = local;
        doubted.removeIf(it -> !withoutId.contains(it.topic()));
    }

    /** Called before the task's consumer fetches from the assigned partitions. */
    void beforePoll(Collection<TopicPartition> assigned) {
        if (clock.nanoTime() - polledNanos > MAX_PAUSE_NANOS) {
            doubt(assigned);
        }
    }

    /** Marks partitions for a comparison before their next records. */
    void doubt(Collection<TopicPartition> partitions) {
        if (!withoutId.isEmpty()) {
            partitions.stream().filter(it -> withoutId.contains(it.topic())).forEach(doubted::add);
        }
    }

    /**
     * Compares the doubted ones among some partitions, and returns the topics that differ.
     *
     * @param polled the partitions in which the source has just delivered later offsets
     */
    Set<String> find(Collection<TopicPartition> partitions, Set<TopicPartition> polled)
            throws IOException, RetriableException {
        polledNanos = clock.nanoTime();
        Map<TopicPartition, Fingerprint> expected = new HashMap<>();
        for (TopicPartition it : partitions) {
            SinkRecord last =
                    doubted.contains(it)
                            ? Objects.requireNonNull(copies).lastRecord(it.topic(), it.partition())
                            : null;
            if (last != null && (polled.contains(it) || isInSource(it, last.offset()))) {
                expected.put(it, new Fingerprint(last));
            }
            if (last == null || expected.containsKey(it)) {
                doubted.remove(it);
            }
        }
        return expected.isEmpty() ? Set.of() : compare(expected);
    }

    /** A fetch at the end of a shorter log gets no answer. The task detects such a log itself. */
    private boolean isInSource(TopicPartition partition, long offset) {
        return offset < topic(partition.topic()).partitions().get(partition.partition()).end();
    }

    private RemoteTopic topic(String name) {
        return Objects.requireNonNull(described.get(name));
    }

    private Set<String> compare(Map<TopicPartition, Fingerprint> expected)
            throws RetriableException {
        Map<String, Object> config = LinkClients.consumer(settings);
        config.put("max.partition.fetch.bytes", PARTITION_FETCH_BYTES);
        config.put("fetch.max.wait.ms", 20);
        var probe =
                new KafkaConsumer<>(
                        config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            OversizedResponses responses = OversizedResponses.of(probe, bandwidth::received);
            probe.assign(expected.keySet());
            expected.forEach((partition, last) -> probe.seek(partition, last.offset()));
            Set<String> replaced = new HashSet<>();
            long progressNanos = clock.nanoTime();
            while (!expected.isEmpty()) {
                if (expected.keySet().removeAll(poll(probe, expected, replaced))) {
                    probe.assign(expected.keySet());
                    progressNanos = clock.nanoTime();
                } else if (responses.takeRefusedBytes() > 0
                        || clock.nanoTime() - progressNanos > PATIENCE_NANOS) {
                    throw new RetriableException(
                            "the source does not deliver the last copied record of partition "
                                    + expected.keySet().iterator().next(),
                            null);
                }
            }
            return replaced;
        } finally {
            probe.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** Returns the partitions that one poll has decided. */
    private Set<TopicPartition> poll(
            KafkaConsumer<byte[], byte[]> probe,
            Map<TopicPartition, Fingerprint> expected,
            Set<String> replaced) {
        Set<TopicPartition> decided = new HashSet<>();
        try {
            ConsumerRecords<byte[], byte[]> polled = probe.poll(WAIT);
            for (TopicPartition partition : polled.nextOffsets().keySet()) {
                decided.add(partition);
                Fingerprint last = Objects.requireNonNull(expected.get(partition));
                if (differs(partition.topic(), last, polled.records(partition))) {
                    replaced.add(partition.topic());
                }
            }
        } catch (OffsetOutOfRangeException e) {
            Map<TopicPartition, Long> starts = probe.beginningOffsets(e.partitions());
            e.offsetOutOfRangePartitions()
                    .forEach(
                            (partition, offset) -> {
                                decided.add(partition);
                                if (starts.getOrDefault(partition, 0L) <= offset) {
                                    replaced.add(partition.topic());
                                }
                            });
        } catch (TopicAuthorizationException e) {
            // The task's own consumer cannot read these topics either.
            expected.keySet().stream()
                    .filter(it -> e.unauthorizedTopics().contains(it.topic()))
                    .forEach(decided::add);
        }
        return decided;
    }

    private boolean differs(
            String topic, Fingerprint last, List<ConsumerRecord<byte[], byte[]>> records) {
        if (!records.isEmpty() && records.getFirst().offset() == last.offset()) {
            return !last.matches(records.getFirst());
        }
        return !topic(topic)
                .configs()
                .getOrDefault("cleanup.policy", "compact")
                .contains("compact");
    }
}
