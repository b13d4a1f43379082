// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq;

import io.mortise.connections.client.Burst;
import io.mortise.connections.client.ClientConnection;
import io.mortise.connections.client.Packet;
import io.mortise.protocol.rocketmq.codec.Command;
import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.Frames;
import io.mortise.protocol.rocketmq.codec.RequestCode;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.spi.protocol.WarmUpClient.Dialer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.stream.Stream;

/** Generates remoting traffic with a producer and a pull consumer on one queue. */
final class RocketMqTraffic {
    private static final String TOPIC = "rocketmq";
    private static final String GROUP = "warm-up";
    private static final byte[] NO_BODY = {};

    /** The bit of a pull's {@code sysFlag} that says that it carries its subscription. */
    private static final int HAS_SUBSCRIPTION = 4;

    private final ClientConnection broker;
    private int requests;
    private int position;

    private RocketMqTraffic(ClientConnection broker) {
        this.broker = broker;
    }

    /** Runs the traffic and returns the number of messages that the consumer pulled. */
    static int exchange(Dialer dialer, int messages) throws IOException {
        try (var broker = new ClientConnection(dialer, RocketMqProtocol.LISTENER)) {
            return new RocketMqTraffic(broker).run(messages);
        }
    }

    private int run(int messages) throws IOException {
        int sent = 0;
        for (Burst burst : Burst.of(messages)) {
            for (int i = 0; i < burst.messages(); i++) {
                send(burst.payload());
            }
            sent += burst.messages();
            while (position < sent) {
                pull();
            }
        }
        return position;
    }

    /** The field names are those of version 2: the group, the topic and the queue. */
    private void send(byte[] body) throws IOException {
        call(RequestCode.SEND_MESSAGE_V2, body, Map.of("a", GROUP, "b", TOPIC, "e", 0));
    }

    private void pull() throws IOException {
        Map<String, Object> fields =
                Map.ofEntries(
                        Map.entry("consumerGroup", GROUP),
                        Map.entry("topic", TOPIC),
                        Map.entry("queueId", 0),
                        Map.entry("queueOffset", position),
                        Map.entry("maxMsgNums", 32),
                        Map.entry("sysFlag", HAS_SUBSCRIPTION));
        position = call(RequestCode.PULL_MESSAGE, NO_BODY, fields).integer("nextBeginOffset");
    }

    private Fields call(int code, byte[] body, Map<String, Object> fields) throws IOException {
        Object[] pairs =
                fields.entrySet().stream()
                        .flatMap(it -> Stream.of(it.getKey(), it.getValue()))
                        .toArray();
        ByteBuf header = Unpooled.buffer();
        try {
            Frames.encode(header, false, code, ++requests, 0, null, body.length, pairs);
            broker.send(new Packet().raw(ByteBufUtil.getBytes(header)).raw(body));
        } finally {
            header.release();
        }
        ByteBuffer frame = broker.read(broker.read(Integer.BYTES).getInt());
        Command response = Frames.decode(Unpooled.wrappedBuffer(frame));
        if (response.code() != ResponseCode.SUCCESS) {
            throw new IOException("request " + code + " failed: " + response.remark());
        }
        return response.fields();
    }
}
