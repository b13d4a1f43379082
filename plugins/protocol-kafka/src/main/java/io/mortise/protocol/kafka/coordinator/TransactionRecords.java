// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Converts the state of a transactional id to and from Kafka's record format for {@code
 * __transaction_state}.
 */
final class TransactionRecords {
    private static final short VALUE_VERSION = 1;

    /**
     * The tag of the only field that Mortise adds: the epoch before the last increase. Kafka's
     * tools ignore it. It prevents fencing a producer that retries InitProducerId across a broker
     * restart.
     */
    private static final int LAST_EPOCH_TAG = 10_000;

    private TransactionRecords() {}

    static CoordinatorRecord record(String id, TxnTransitMetadata state) {
        Map<String, List<Integer>> byTopic = new HashMap<>();
        for (TopicPartition it : state.topicPartitions()) {
            byTopic.computeIfAbsent(it.topic(), _ -> new ArrayList<>()).add(it.partition());
        }
        var value =
                new TransactionLogValue()
                        .setProducerId(state.producerId())
                        .setPreviousProducerId(state.prevProducerId())
                        .setNextProducerId(state.nextProducerId())
                        .setProducerEpoch(state.producerEpoch())
                        .setTransactionTimeoutMs(state.txnTimeoutMs())
                        .setTransactionStatus(state.txnState().id())
                        .setTransactionStartTimestampMs(state.txnStartTimestamp())
                        .setTransactionLastUpdateTimestampMs(state.txnLastUpdateTimestamp())
                        .setClientTransactionVersion(
                                state.clientTransactionVersion().featureLevel());
        byTopic.forEach(
                (topic, indexes) ->
                        value.transactionPartitions()
                                .add(
                                        new TransactionLogValue.PartitionsSchema()
                                                .setTopic(topic)
                                                .setPartitionIds(indexes)));
        byte[] lastEpoch =
                ByteBuffer.allocate(Short.BYTES).putShort(state.lastProducerEpoch()).array();
        value.unknownTaggedFields().add(new RawTaggedField(LAST_EPOCH_TAG, lastEpoch));
        return CoordinatorRecord.record(key(id), new ApiMessageAndVersion(value, VALUE_VERSION));
    }

    static CoordinatorRecord tombstone(String id) {
        return CoordinatorRecord.tombstone(key(id));
    }

    private static TransactionLogKey key(String id) {
        return new TransactionLogKey().setTransactionalId(id);
    }

    static String id(CoordinatorRecord record) {
        return ((TransactionLogKey) record.key()).transactionalId();
    }

    /** Decodes the state in a record, or returns null for a tombstone. */
    static @Nullable TxnTransitMetadata state(CoordinatorRecord record) {
        if (record.value() == null) {
            return null;
        }
        var value = (TransactionLogValue) record.value().message();
        var partitions = new HashSet<TopicPartition>();
        var topics = value.transactionPartitions(); // null if Kafka wrote no partitions
        for (var topic :
                Objects.requireNonNullElse(
                        topics, List.<TransactionLogValue.PartitionsSchema>of())) {
            topic.partitionIds()
                    .forEach(it -> partitions.add(new TopicPartition(topic.topic(), it)));
        }
        return new TxnTransitMetadata(
                value.producerId(),
                value.previousProducerId(),
                value.nextProducerId(),
                value.producerEpoch(),
                lastEpoch(value),
                value.transactionTimeoutMs(),
                TransactionState.fromId(value.transactionStatus()),
                partitions,
                value.transactionStartTimestampMs(),
                value.transactionLastUpdateTimestampMs(),
                TransactionVersion.fromFeatureLevel(value.clientTransactionVersion()));
    }

    private static short lastEpoch(TransactionLogValue value) {
        for (RawTaggedField field : value.unknownTaggedFields()) {
            if (field.tag() == LAST_EPOCH_TAG) {
                return ByteBuffer.wrap(field.data()).getShort();
            }
        }
        return RecordBatch.NO_PRODUCER_EPOCH;
    }
}
