// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/** A transactional producer that sends just the requests that a test names, in their versions. */
final class TransactionWire implements AutoCloseable {
    /** Versions of Produce: the last that has to be enlisted, the first that enlists. */
    static final int PRODUCE_1 = 11;

    static final int PRODUCE_2 = 12;

    /** Versions of EndTxn, likewise. */
    static final int END_1 = 4;

    static final int END_2 = 5;

    long producerId = -1;
    short epoch = -1;

    private final String id;
    private final Socket socket;
    private final Deque<RequestHeader> unanswered = new ArrayDeque<>();

    TransactionWire(int port, String id) throws IOException {
        this.id = id;
        this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        socket.setTcpNoDelay(true);
    }

    /** Names the id and epoch that it has, if any, and takes those of the answer. */
    Errors init(int timeoutMillis) throws IOException {
        ask(
                new InitProducerIdRequestData()
                        .setTransactionalId(id)
                        .setTransactionTimeoutMs(timeoutMillis)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch),
                5);
        var answer = (InitProducerIdResponseData) answer().data();
        return become(answer.errorCode(), answer.producerId(), answer.producerEpoch());
    }

    private Errors become(short error, long newId, short newEpoch) {
        if (error == 0 && newId >= 0) {
            producerId = newId;
            epoch = newEpoch;
        }
        return Errors.forCode(error);
    }

    Set<Errors> addPartitions(String topic, Integer... partitions) throws IOException {
        var asked =
                new AddPartitionsToTxnRequestData()
                        .setV3AndBelowTransactionalId(id)
                        .setV3AndBelowProducerId(producerId)
                        .setV3AndBelowProducerEpoch(epoch);
        asked.v3AndBelowTopics()
                .add(
                        new AddPartitionsToTxnTopic()
                                .setName(topic)
                                .setPartitions(List.of(partitions)));
        ask(asked, 3);
        return answer().errorCounts().keySet();
    }

    Errors addOffsets(String group) throws IOException {
        ask(
                new AddOffsetsToTxnRequestData()
                        .setTransactionalId(id)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setGroupId(group),
                3);
        return error();
    }

    /** Of partition 0, in a version that enlists nothing. */
    Errors commitOffset(String group, String topic, long offset) throws IOException {
        var partition = new TxnOffsetCommitRequestPartition().setCommittedOffset(offset);
        ask(
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(id)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setGroupId(group)
                        .setTopics(
                                List.of(
                                        new TxnOffsetCommitRequestTopic()
                                                .setName(topic)
                                                .setPartitions(List.of(partition)))),
                3);
        return error();
    }

    Errors produce(int version, String topic, int partition, int sequence, String value)
            throws IOException {
        startProduce(version, topic, partition, sequence, value);
        return error();
    }

    /** A record with a delay of 1 ms: it waits for its transaction alone. */
    Errors produceDelayed(String topic, int partition, int sequence, String value)
            throws IOException {
        Header[] delay = {new RecordHeader("mortise-delay-ms", "1".getBytes(UTF_8))};
        var record = new SimpleRecord(-1, null, value.getBytes(UTF_8), delay);
        startProduce(PRODUCE_2, topic, partition, sequence, record);
        return error();
    }

    /** Does not wait: {@link #error} is the answer. */
    void startProduce(int version, String topic, int partition, int sequence, String value)
            throws IOException {
        startProduce(version, topic, partition, sequence, new SimpleRecord(value.getBytes(UTF_8)));
    }

    private void startProduce(
            int version, String topic, int partition, int sequence, SimpleRecord record)
            throws IOException {
        var records =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producerId, epoch, sequence, record);
        var asked = new ProduceRequestData().setTransactionalId(id).setAcks((short) -1);
        asked.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(
                                        List.of(
                                                new ProduceRequestData.PartitionProduceData()
                                                        .setIndex(partition)
                                                        .setRecords(records))));
        ask(asked, version);
    }

    /** Takes id and epoch of the answer. */
    Errors end(int version, boolean commit) throws IOException {
        ask(
                new EndTxnRequestData()
                        .setTransactionalId(id)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setCommitted(commit),
                version);
        var answer = (EndTxnResponseData) answer().data();
        return become(answer.errorCode(), answer.producerId(), answer.producerEpoch());
    }

    /** Another connection of this producer as it is now. */
    TransactionWire twin() throws IOException {
        var twin = new TransactionWire(socket.getPort(), id);
        twin.producerId = producerId;
        twin.epoch = epoch;
        return twin;
    }

    /** Of the next answer. */
    Errors error() throws IOException {
        return answer().errorCounts().keySet().iterator().next();
    }

    void ask(ApiMessage message, int version) throws IOException {
        var header = new RequestHeader(ApiKeys.forId(message.apiKey()), (short) version, "wire", 1);
        byte[] bytes =
                Utils.toArray(
                        RequestUtils.serialize(
                                header.data(), header.headerVersion(), message, (short) version));
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(bytes.length);
        out.write(bytes);
        unanswered.add(header);
    }

    AbstractResponse answer() throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(
                ByteBuffer.wrap(in.readNBytes(in.readInt())), unanswered.remove());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
