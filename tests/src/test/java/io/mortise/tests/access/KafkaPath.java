// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/**
 * Kafka: Fetch and Produce. It sends the requests itself, because a client library would already
 * stop at the refused metadata of a denied topic.
 */
final class KafkaPath implements AccessPath {
    private static final String PATH = "Kafka";

    /** The last version of Fetch and Produce that names a topic rather than its id. */
    private static final int VERSION = 12;

    private final Stage stage;
    private final User user;
    private final Socket socket;

    KafkaPath(Stage stage, User user) throws IOException {
        this.stage = stage;
        this.user = user;
        this.socket = new Socket(InetAddress.getLoopbackAddress(), stage.broker().port("kafka"));
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        byte[] login = ("\0" + user.name() + "\0" + user.account().secret()).getBytes(UTF_8);
        assertThat(isAccepted(call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1)))
                .isTrue();
        assertThat(isAccepted(call(new SaslAuthenticateRequestData().setAuthBytes(login), 2)))
                .isTrue();
    }

    @Override
    public void read() throws Exception {
        for (String topic : Topology.TOPICS) {
            Verdict verdict = stage.model().readTopic(user, topic);
            stage.probes()
                    .read(
                            PATH,
                            user,
                            topic,
                            stage.topology().inTopic(topic),
                            _ -> verdict,
                            () -> fetch(topic));
        }
    }

    private Set<String> fetch(String topic) throws IOException {
        var partition = new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20);
        var wanted =
                new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition));
        AbstractResponse response =
                call(new FetchRequestData().setTopics(List.of(wanted)), VERSION);
        var _ = isAccepted(response);
        var data = (FetchResponseData) response.data();
        return data.responses().getFirst().partitions().getFirst().records()
                        instanceof MemoryRecords records
                ? Message.marksIn(Utils.toArray(records.buffer()))
                : Set.of();
    }

    @Override
    public void write() throws Exception {
        for (String topic : stage.sample(Topology.WRITABLE_TOPICS)) {
            stage.probes()
                    .write(
                            PATH,
                            user,
                            topic,
                            topic,
                            stage.model().write(user, topic),
                            it -> produce(topic, null, it));
        }
        for (String address : stage.sample(stage.topology().keyedTargets())) {
            Verdict verdict = stage.model().writeRecord(user, address);
            byte[] key = Names.key(address).getBytes(UTF_8);
            stage.probes()
                    .write(
                            PATH,
                            user,
                            address,
                            address,
                            verdict,
                            it -> produce(Names.topic(address), key, it));
        }
    }

    private boolean produce(String topic, byte @Nullable [] key, String text) throws IOException {
        var records =
                MemoryRecords.withRecords(
                        stage.pick(List.of(Compression.NONE, Compression.gzip().build())),
                        new SimpleRecord(System.currentTimeMillis(), key, text.getBytes(UTF_8)));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(
                                        List.of(
                                                new ProduceRequestData.PartitionProduceData()
                                                        .setRecords(records))));
        return isAccepted(call(request, VERSION));
    }

    private static boolean isAccepted(AbstractResponse response) {
        Set<Errors> errors = response.errorCounts().keySet();
        assertThat(errors).isSubsetOf(Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED);
        return !errors.contains(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    AbstractResponse call(ApiMessage request, int version) throws IOException {
        var header =
                new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, user.id(), 1);
        byte[] bytes =
                Utils.toArray(
                        RequestUtils.serialize(
                                header.data(), header.headerVersion(), request, (short) version));
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(Integer.BYTES + bytes.length)
                                .putInt(bytes.length)
                                .put(bytes)
                                .array());
        var in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
