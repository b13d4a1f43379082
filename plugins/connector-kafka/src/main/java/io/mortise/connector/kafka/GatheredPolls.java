// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Joins small polls up to a size in memory. A consumer limits only the number of records and their
 * compressed size, so one large poll could exhaust the heap.
 */
final class GatheredPolls {
    /** The consumer's {@code max.poll.records}. */
    static final int POLL_RECORDS = 50;

    private static final long MAX_BYTES = 8 << 20;
    private static final int OBJECT_BYTES = 128;

    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> records =
            new HashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> nextOffsets = new HashMap<>();
    private final int enoughRecords;
    private int count;
    private long bytes;

    /** Creates an empty result, to which no poll is added once it has so many records. */
    GatheredPolls(int enoughRecords) {
        this.enoughRecords = enoughRecords;
    }

    /** Polls until nothing more has arrived. What it has gathered stays valid if it fails. */
    void gather(KafkaConsumer<byte[], byte[]> consumer, Duration wait) {
        gather(consumer, wait, () -> true);
    }

    /** Like the other overload, but also ends as soon as {@code mayFetch} is false. */
    void gather(KafkaConsumer<byte[], byte[]> consumer, Duration wait, BooleanSupplier mayFetch) {
        ConsumerRecords<byte[], byte[]> polled = consumer.poll(wait);
        while (add(polled)
                && bytes < MAX_BYTES
                && count < enoughRecords
                && mayFetch.getAsBoolean()) {
            polled = consumer.poll(Duration.ZERO);
        }
    }

    /** Returns false if the poll was empty. */
    private boolean add(ConsumerRecords<byte[], byte[]> polled) {
        count += polled.count();
        nextOffsets.putAll(polled.nextOffsets());
        for (TopicPartition partition : polled.partitions()) {
            records.computeIfAbsent(partition, _ -> new ArrayList<>())
                    .addAll(polled.records(partition));
        }
        for (ConsumerRecord<byte[], byte[]> record : polled) {
            bytes += OBJECT_BYTES + record.serializedKeySize() + record.serializedValueSize();
            for (Header header : record.headers()) {
                bytes +=
                        OBJECT_BYTES
                                + header.key().length()
                                + (header.value() == null ? 0 : header.value().length);
            }
        }
        return !polled.isEmpty();
    }

    ConsumerRecords<byte[], byte[]> result() {
        return new ConsumerRecords<>(records, nextOffsets);
    }
}
