// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.mapping;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessage.Property;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.record.BatchHeader;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A produced batch, split into its delayed records and the rest. The rest keeps the producer's
 * sequence numbers and the full offset range, like a compacted batch, so the partition still
 * detects duplicates. Not thread-safe.
 */
public final class DelayedBatch {
    private static final String OWNER = "kafka";

    /**
     * The maximum total of records and headers in a batch. Each becomes heap objects, although it
     * may take very few bytes on the wire.
     */
    private static final int MAX_RECORDS_AND_HEADERS = 500_000;

    /**
     * Kafka's Java producer does not split a large record from other records that total less than
     * this size.
     */
    private static final int MIN_SPLIT_BYTES = 128;

    private final Topic topic;
    private final int partition;
    private final long producerId;
    private final short producerEpoch;
    private final boolean transactional;
    private final ByteBuffer rest;
    private final boolean inseparable;
    private final List<HeldMessage> delayed;
    private final HeldMessages.@Nullable Once once;

    private DelayedBatch(
            Topic topic,
            int partition,
            RecordBatch batch,
            ByteBuffer rest,
            List<HeldMessage> delayed,
            boolean inseparable) {
        this.inseparable = inseparable;
        this.topic = topic;
        this.partition = partition;
        this.producerId = batch.producerId();
        this.producerEpoch = batch.producerEpoch();
        this.transactional = batch.isTransactional();
        this.rest = rest;
        this.delayed = delayed;
        this.once =
                batch.hasProducerId()
                        ? new HeldMessages.Once(
                                topic.id() + "/" + partition + "/" + batch.producerId(),
                                (long) batch.producerEpoch() << Integer.SIZE | batch.baseSequence())
                        : null;
    }

    /**
     * Splits a batch that was validated with {@code rules}, without changing the buffer's position.
     *
     * @return null if no record is delayed
     * @throws RefusedException if a delay header is invalid, or there are too many records and
     *     headers
     */
    public static @Nullable DelayedBatch split(
            ByteBuffer bytes, RecordRules rules, Topic topic, int partition, long nowMillis) {
        long topicDelay = Long.parseLong(topic.config(HeldMessages.DELAY_CONFIG));
        if (topicDelay == 0 && !rules.delays().seen()) {
            return null;
        }
        RecordBatch batch = MemoryRecords.readableRecords(bytes.slice()).firstBatch();
        if (BatchHeader.recordCount(bytes, bytes.position()) + rules.delays().headers()
                > MAX_RECORDS_AND_HEADERS) {
            throw new RefusedException(
                    Reason.TOO_LARGE,
                    "a batch with delayed records may have at most "
                            + MAX_RECORDS_AND_HEADERS
                            + " records and headers in total");
        }
        List<Record> prompt = new ArrayList<>();
        List<HeldMessage> delayed = new ArrayList<>();
        var sizes = new IntSummaryStatistics();
        for (Record record : batch) {
            sizes.accept(record.sizeInBytes());
            long due = DelayHeaders.dueMillis(record.headers(), topicDelay, nowMillis);
            if (due == DelayHeaders.AT_ONCE) {
                prompt.add(record);
            } else {
                delayed.add(message(record, due));
            }
        }
        if (delayed.isEmpty()) {
            return null;
        }
        ByteBuffer rest = prompt.isEmpty() ? emptied(batch, nowMillis) : with(batch, prompt);
        boolean inseparable =
                sizes.getCount() > 1 && sizes.getSum() - sizes.getMax() < MIN_SPLIT_BYTES;
        return new DelayedBatch(topic, partition, batch, rest, delayed, inseparable);
    }

    /**
     * Returns true if a producer would answer MESSAGE_TOO_LARGE by sending the same batch again.
     */
    public boolean isInseparable() {
        return inseparable;
    }

    /**
     * Converts a record to a held message. Delay headers are removed so that a copy to another
     * topic is not delayed again.
     */
    private static HeldMessage message(Record record, long dueMillis) {
        List<Property> headers =
                Arrays.stream(record.headers())
                        .filter(header -> !DelayHeaders.is(header))
                        .map(header -> new Property(header.key(), header.value()))
                        .toList();
        return new HeldMessage(
                Utils.toNullableArray(record.key()),
                Utils.toNullableArray(record.value()),
                headers,
                false,
                dueMillis);
    }

    private static ByteBuffer emptied(RecordBatch batch, long nowMillis) {
        ByteBuffer bytes = ByteBuffer.allocate(BatchHeader.SIZE);
        DefaultRecordBatch.writeEmptyHeader(
                bytes,
                batch.magic(),
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                0,
                batch.lastOffset() - batch.baseOffset(),
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                TimestampType.CREATE_TIME,
                nowMillis,
                batch.isTransactional(),
                false);
        return bytes.flip();
    }

    private static ByteBuffer with(RecordBatch batch, List<Record> records) {
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(batch.sizeInBytes()),
                        batch.magic(),
                        Compression.of(batch.compressionType()).build(),
                        TimestampType.CREATE_TIME,
                        0,
                        RecordBatch.NO_TIMESTAMP,
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.baseSequence(),
                        batch.isTransactional(),
                        RecordBatch.NO_PARTITION_LEADER_EPOCH);
        for (Record it : records) {
            builder.appendWithOffset(
                    it.offset() - batch.baseOffset(),
                    it.timestamp(),
                    it.key(),
                    it.value(),
                    it.headers());
        }
        builder.overrideLastOffset(batch.lastOffset() - batch.baseOffset());
        return builder.build().buffer();
    }

    /** Returns the batch to append immediately, which may have no records. */
    public ByteBuffer rest() {
        return rest;
    }

    /** Returns true if the delayed records must also wait for a transaction commit. */
    public boolean transactional() {
        return transactional;
    }

    /** Checks that the delayed records of a non-transactional batch can be held. */
    public CompletionStage<HeldMessages.Admitted> admit(HeldMessages held) {
        return held.admit(OWNER, topic, partition, delayed, once);
    }

    /** Holds the delayed records of a non-transactional batch without a prior admission. */
    public CompletionStage<Long> holdIn(HeldMessages held) {
        return held.hold(OWNER, topic, partition, delayed, once);
    }

    /** Returns the topic to which the batch was sent. */
    public Topic topic() {
        return topic;
    }

    /** Returns the index of the partition in {@link #topic}. */
    public int partition() {
        return partition;
    }

    /** Returns the producer id from the batch header. */
    public long producerId() {
        return producerId;
    }

    /** Returns the producer epoch from the batch header. */
    public short producerEpoch() {
        return producerEpoch;
    }

    /** Returns the delayed records in batch order, each with its due time. */
    public List<HeldMessage> delayed() {
        return delayed;
    }

    /**
     * Returns the deduplication key, which is equal for a retried batch, or null if the producer is
     * not idempotent.
     */
    public HeldMessages.@Nullable Once once() {
        return once;
    }
}
