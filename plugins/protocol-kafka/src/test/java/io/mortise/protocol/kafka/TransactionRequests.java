// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka;

import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

import java.util.List;

/** A request of each API of transactions, about the id "tx", the group "g" and the topic "t". */
final class TransactionRequests {
    private static final String ID = "tx";
    private static final List<Integer> FIRST = List.of(0);

    private TransactionRequests() {}

    static ApiMessage of(ApiKeys api, short version) {
        return switch (api) {
            case ADD_PARTITIONS_TO_TXN -> addPartitions(version);
            case ADD_OFFSETS_TO_TXN ->
                    new AddOffsetsToTxnRequestData().setTransactionalId(ID).setGroupId("g");
            case END_TXN -> new EndTxnRequestData().setTransactionalId(ID);
            case WRITE_TXN_MARKERS -> markers();
            case TXN_OFFSET_COMMIT -> offsets();
            case DESCRIBE_PRODUCERS -> producers();
            case DESCRIBE_TRANSACTIONS ->
                    new DescribeTransactionsRequestData().setTransactionalIds(List.of(ID));
            case LIST_TRANSACTIONS ->
                    new ListTransactionsRequestData().setStateFilters(List.of("Ongoing", "none"));
            default -> throw new IllegalArgumentException(api.name);
        };
    }

    private static ApiMessage addPartitions(short version) {
        var asked = new AddPartitionsToTxnRequestData();
        var topic = new AddPartitionsToTxnTopic().setName("t").setPartitions(FIRST);
        if (version < 4) {
            asked.setV3AndBelowTransactionalId(ID).v3AndBelowTopics().add(topic);
        } else {
            var transaction = new AddPartitionsToTxnTransaction().setTransactionalId(ID);
            transaction.topics().add(topic);
            asked.transactions().add(transaction);
        }
        return asked;
    }

    private static ApiMessage markers() {
        var topic = new WritableTxnMarkerTopic().setName("t").setPartitionIndexes(FIRST);
        return new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WritableTxnMarker().setTopics(List.of(topic))));
    }

    private static ApiMessage offsets() {
        var topic =
                new TxnOffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()));
        return new TxnOffsetCommitRequestData()
                .setTransactionalId(ID)
                .setGroupId("g")
                .setTopics(List.of(topic));
    }

    private static ApiMessage producers() {
        var topic =
                new DescribeProducersRequestData.TopicRequest()
                        .setName("t")
                        .setPartitionIndexes(FIRST);
        var request = new DescribeProducersRequestData();
        request.topics().add(topic);
        return request;
    }
}
