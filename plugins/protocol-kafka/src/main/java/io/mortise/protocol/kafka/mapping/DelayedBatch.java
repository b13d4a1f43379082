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
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A produced batch, split into its delayed records and the rest. The rest is appended with the
 * producer's sequence numbers and all the offsets, as compaction would have left it, so the
 * partition goes on knowing duplicates. Used by one thread at a time.
 */
public final class DelayedBatch {
    private static final String OWNER = "kafka";

    private final Topic topic;
    private final int partition;
    private final ByteBuffer rest;
    private final List<HeldMessage> delayed;
    private final HeldMessages.@Nullable Once once;

    private DelayedBatch(
            Topic topic,
            int partition,
            RecordBatch batch,
            ByteBuffer rest,
            List<HeldMessage> delayed) {
        this.topic = topic;
        this.partition = partition;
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
     * Splits a batch that was judged by {@code rules}; moves nothing.
     *
     * @return null if none of its records is delayed
     * @throws RefusedException a header cannot be read, or the batch is of a transaction
     */
    public static @Nullable DelayedBatch split(
            ByteBuffer bytes, RecordRules rules, Topic topic, int partition, long nowMillis) {
        long topicDelay = Long.parseLong(topic.config(HeldMessages.DELAY_CONFIG));
        if (topicDelay == 0 && !rules.delays().seen()) {
            return null;
        }
        RecordBatch batch = MemoryRecords.readableRecords(bytes.slice()).firstBatch();
        List<Record> prompt = new ArrayList<>();
        List<HeldMessage> delayed = new ArrayList<>();
        for (Record record : batch) {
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
        if (batch.isTransactional()) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "a record of a transaction cannot be delayed; header "
                            + DelayHeaders.DELAY
                            + "=0 passes over a topic's "
                            + HeldMessages.DELAY_CONFIG);
        }
        ByteBuffer rest = prompt.isEmpty() ? emptied(batch, nowMillis) : with(batch, prompt);
        return new DelayedBatch(topic, partition, batch, rest, delayed);
    }

    /** Without its delay: whoever copies the record elsewhere would have it wait again. */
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
                false,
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
                        batch.baseSequence());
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

    /** What is appended at once; perhaps a batch without records. */
    public ByteBuffer rest() {
        return rest;
    }

    /** Once the rest has its place, also as a duplicate: completes when the others are durable. */
    public CompletionStage<?> holdIn(HeldMessages held) {
        return held.hold(OWNER, topic, partition, delayed, once);
    }
}
