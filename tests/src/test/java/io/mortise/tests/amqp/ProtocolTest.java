// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.method.AccessRequest;
import io.mortise.protocol.amqp.codec.method.AccessRequestOk;
import io.mortise.protocol.amqp.codec.method.BasicConsume;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.ChannelFlow;
import io.mortise.protocol.amqp.codec.method.ChannelFlowOk;
import io.mortise.protocol.amqp.codec.method.ChannelOpen;
import io.mortise.protocol.amqp.codec.method.ConnectionClose;
import io.mortise.protocol.amqp.codec.method.ConnectionCloseOk;
import io.mortise.protocol.amqp.codec.method.ConnectionOpen;
import io.mortise.protocol.amqp.codec.method.ConnectionSecureOk;
import io.mortise.protocol.amqp.codec.method.ConnectionStart;
import io.mortise.protocol.amqp.codec.method.ConnectionTune;
import io.mortise.protocol.amqp.codec.method.ConnectionTuneOk;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.codec.method.QueueDeclareOk;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/** Frames out of their place, and a handshake that goes another way. */
class ProtocolTest {
    private static AmqpBroker broker;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static int port() {
        return broker.broker().port("amqp");
    }

    /** Something sent by an open client that ends its connection. */
    private interface Fault {
        void by(RawClient client) throws IOException;
    }

    @Test
    void whoSpeaksAnotherVersionIsToldOurs() throws Exception {
        for (String header : new String[] {"AMQP\0\0\7\7", "GET / HT"}) {
            try (RawClient client = new RawClient(port())) {
                client.send(header.getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
                assertThat(client.rest()).isEqualTo(RawClient.HEADER);
            }
        }
    }

    @Test
    void amqp10IsRefusedIfItIsSwitchedOff(@TempDir Path data) throws Exception {
        try (AmqpBroker only091 =
                        AmqpBroker.start(
                                AmqpBroker.builder(data)
                                        .config("plugins: {protocol-amqp: {amqp10: false}}"));
                RawClient client = new RawClient(only091.broker().port("amqp"))) {
            client.send(new byte[] {'A', 'M', 'Q', 'P', 0, 1, 0, 0});
            assertThat(client.rest()).isEqualTo(RawClient.HEADER);
        }
    }

    @Test
    void everyMechanismLetsIn() throws Exception {
        String amqplain = "\5LOGINS\0\0\0\5guest\10PASSWORDS\0\0\0\5guest";
        String[][] logins = {
            {"PLAIN", "\0guest\0guest"},
            {"PLAIN", "\0nobody\0knows"},
            {"AMQPLAIN", amqplain},
            {"ANONYMOUS", ""}
        };
        for (String[] login : logins) {
            try (RawClient client = new RawClient(port())) {
                client.send(RawClient.HEADER);
                String offered = client.expect(ConnectionStart.class).mechanisms().text();
                assertThat(offered.split(" ")).contains(login[0]);
                client.startOk(login[0], login[1]);
                client.expect(ConnectionTune.class);
            }
        }
    }

    @Test
    void aWrongTurnOfTheHandshakeIsAnError() throws Exception {
        try (RawClient client = new RawClient(port())) {
            client.send(RawClient.HEADER);
            client.expect(ConnectionStart.class);
            client.send(0, new ConnectionOpen("/", "", false));
            assertThat(client.expect(ConnectionClose.class).replyText())
                    .isEqualTo("CHANNEL_ERROR - unexpected method in connection state starting");
        }
        try (RawClient client = new RawClient(port())) {
            client.send(RawClient.HEADER);
            client.expect(ConnectionStart.class);
            client.send(0, new ConnectionSecureOk(LongString.of("more"))); // nobody asked for that
            assertThat(client.expect(ConnectionClose.class).replyCode()).isEqualTo(504);
        }
        try (RawClient client = new RawClient(port())) {
            client.send(RawClient.HEADER);
            client.expect(ConnectionStart.class);
            client.startOk("PLAIN", "\0guest\0guest");
            client.expect(ConnectionTune.class);
            client.send(0, new ConnectionTuneOk(0, 4096, 0));
            assertThat(client.expect(ConnectionClose.class).replyCode()).isEqualTo(530);
        }
    }

    @Test
    void framesOutOfPlaceEndTheConnection() throws Exception {
        ends(505, "expected method frame", it -> it.send(frame(Frames.BODY, 1, 0)));
        ends(505, "type 3 on channel 0", it -> it.send(frame(Frames.BODY, 0, 0)));
        ends(501, "type 7: unknown_frame", it -> it.send(frame(7, 1, 0)));
        ends(
                505,
                "expected content header for class 60, got non content header frame",
                it -> {
                    it.send(1, new BasicPublish(0, "", "x", false, false));
                    it.send(frame(Frames.BODY, 1, 0));
                });
        ends(
                501,
                "content body frame exceeds remaining content size",
                it -> {
                    it.send(1, new BasicPublish(0, "", "x", false, false));
                    ByteBuf header = Unpooled.buffer();
                    Frames.writeHeader(1, 1, BasicProperties.NONE.asBuffer(), header);
                    it.send(ByteBufUtil.getBytes(header));
                    it.send(frame(Frames.BODY, 1, 2));
                });
        // Behind these nothing can be read: the broker waits a moment and closes.
        ends(501, "frame_too_large", it -> it.send(frame(Frames.BODY, 1, 4097)));
        byte[] wrongEnd = frame(Frames.METHOD, 1, 4);
        wrongEnd[wrongEnd.length - 1] = 0;
        ends(501, "invalid_frame_end_marker", it -> it.send(wrongEnd));
    }

    @Test
    void methodsOutOfPlaceEndTheConnection() throws Exception {
        ends(503, "unknown method 10.99", it -> it.send(method(10, 99)));
        ends(502, "ends before its last field", it -> it.send(method(50, 10)));
        ends(503, "unimplemented method", it -> it.send(1, new QueueDeclareOk("x", 0, 0)));
        ends(504, "second 'channel.open' seen", it -> it.send(1, new ChannelOpen("")));
        ends(504, "expected 'channel.open'", it -> it.send(2, new ChannelFlow(true)));
        ends(540, "active=false", it -> it.send(1, new ChannelFlow(false)));
        ends(540, "immediate=true", it -> it.publish(new BasicPublish(0, "", "", false, true)));
        ends(
                530,
                "attempt to reuse consumer tag 'c'",
                it -> {
                    it.send(1, declare("reused", false));
                    it.expect(QueueDeclareOk.class);
                    for (int i = 0; i < 2; i++) {
                        it.send(
                                1,
                                new BasicConsume(
                                        0, "", "c", false, true, false, false, FieldTable.EMPTY));
                    }
                });
        ends(
                530,
                "number of channels opened (10) has reached the negotiated channel_max (10)",
                it -> {
                    for (int i = 2; i <= 11; i++) {
                        it.send(i, new ChannelOpen(""));
                    }
                });
    }

    @Test
    void aMethodWithoutAnswerIsDoneBeforeTheNext() throws Exception {
        try (RawClient client = RawClient.open(port())) {
            client.send(1, declare("quiet", true));
            client.send(1, declare("quiet", false));
            assertThat(client.expect(QueueDeclareOk.class).queue()).isEqualTo("quiet");
            client.send(1, new ChannelFlow(true));
            client.expect(ChannelFlowOk.class);
            client.send(1, new AccessRequest("/data", false, false, true, true, true));
            assertThat(client.expect(AccessRequestOk.class).ticket()).isEqualTo(1);
            client.send(0, new ConnectionClose(200, "bye", 0, 0));
            client.expect(ConnectionCloseOk.class);
            assertThat(client.rest()).isEmpty();
        }
    }

    private static void ends(int code, String text, Fault fault) throws IOException {
        try (RawClient client = RawClient.open(port())) {
            fault.by(client);
            io.mortise.protocol.amqp.codec.method.Method method = client.next();
            while (!(method instanceof ConnectionClose close)) {
                method = client.next();
            }
            assertThat(close.replyText()).contains(text);
            assertThat(close.replyCode()).isEqualTo(code);
            client.send(0, new ConnectionCloseOk());
            assertThat(client.rest()).isEmpty();
        }
    }

    private static QueueDeclare declare(String queue, boolean quietly) {
        return new QueueDeclare(0, queue, false, false, true, false, quietly, FieldTable.EMPTY);
    }

    private static byte[] frame(int type, int channel, int size) {
        byte[] frame = new byte[Frames.OVERHEAD + size];
        ByteBuf out = Unpooled.wrappedBuffer(frame).clear();
        out.writeByte(type).writeShort(channel).writeInt(size);
        frame[frame.length - 1] = (byte) 0xCE;
        return frame;
    }

    private static byte[] method(int classId, int methodId) {
        byte[] frame = frame(Frames.METHOD, 1, 4);
        Unpooled.wrappedBuffer(frame).setShort(7, classId).setShort(9, methodId);
        return Arrays.copyOf(frame, frame.length);
    }
}
