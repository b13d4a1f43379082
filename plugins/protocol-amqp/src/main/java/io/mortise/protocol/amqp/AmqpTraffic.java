// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp;

import static io.mortise.connections.client.ClientConnection.expect;

import io.mortise.connections.client.Burst;
import io.mortise.connections.client.ClientConnection;
import io.mortise.connections.client.Packet;
import io.mortise.spi.protocol.WarmUpClient.Dialer;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Generates AMQP 0-9-1 traffic with a publisher, a consumer, an exchange and a queue: transient
 * messages without acknowledgements, and persistent ones with confirms and acknowledgements.
 */
final class AmqpTraffic {
    private static final int METHOD = 1;
    private static final int HEADER = 2;
    private static final int BODY = 3;
    private static final int FRAME_END = 0xCE;
    private static final int CHANNEL = 1;

    // Class id and method id. A response's method id is that of its request plus one.
    private static final int CONNECTION_START = 10 << 16 | 10;
    private static final int CONNECTION_TUNE = 10 << 16 | 30;
    private static final int CONNECTION_OPEN = 10 << 16 | 40;
    private static final int CONNECTION_CLOSE = 10 << 16 | 50;
    private static final int CHANNEL_OPEN = 20 << 16 | 10;
    private static final int CHANNEL_CLOSE = 20 << 16 | 40;
    private static final int EXCHANGE_DECLARE = 40 << 16 | 10;
    private static final int QUEUE_DECLARE = 50 << 16 | 10;
    private static final int QUEUE_BIND = 50 << 16 | 20;
    private static final int BASIC_QOS = 60 << 16 | 10;
    private static final int BASIC_CONSUME = 60 << 16 | 20;
    private static final int BASIC_PUBLISH = 60 << 16 | 40;
    private static final int BASIC_DELIVER = 60 << 16 | 60;
    private static final int BASIC_ACK = 60 << 16 | 80;
    private static final int CONFIRM_SELECT = 85 << 16 | 10;

    /** The second bit: durable in a declaration, no-ack in basic.consume. */
    private static final int SECOND_FLAG = 2;

    private static final int HAS_DELIVERY_MODE = 1 << 12;

    private final boolean persistent;
    private final String name;
    private long published;
    private long confirmed;

    private AmqpTraffic(boolean persistent) {
        this.persistent = persistent;
        this.name = persistent ? "amqp-persistent" : "amqp-transient";
    }

    /** Runs the traffic and returns the number of messages that the consumers received. */
    static int exchange(Dialer dialer, int messages) throws IOException {
        return new AmqpTraffic(true).run(dialer, messages / 2)
                + new AmqpTraffic(false).run(dialer, messages - messages / 2);
    }

    private int run(Dialer dialer, int messages) throws IOException {
        try (var publisher = new ClientConnection(dialer, AmqpProtocol.LISTENER);
                var consumer = new ClientConnection(dialer, AmqpProtocol.LISTENER)) {
            open(publisher);
            open(consumer);
            consume(consumer);
            if (persistent) {
                call(publisher, CHANNEL, CONFIRM_SELECT, new Packet().int8(0));
            }
            int received = 0;
            for (Burst burst : Burst.of(messages)) {
                publish(publisher, burst);
                received += receive(consumer, burst);
            }
            close(publisher);
            close(consumer);
            return received;
        }
    }

    private static void open(ClientConnection client) throws IOException {
        client.send(new Packet().int8('A').int8('M').int8('Q').int8('P').int32(0x0901));
        method(client, CONNECTION_START);
        Packet capabilities = new Packet().text8("basic.nack").int8('t').int8(1);
        Packet properties = new Packet().text8("capabilities").int8('F').sized32(capabilities);
        Packet login = new Packet().sized32(properties).text8("PLAIN");
        login.int16(0).text16("\0guest\0guest").text8("en_US");
        send(client, 0, CONNECTION_START + 1, login);
        method(client, CONNECTION_TUNE);
        send(client, 0, CONNECTION_TUNE + 1, new Packet().int16(16).int32(1 << 17).int16(600));
        call(client, 0, CONNECTION_OPEN, new Packet().text8("/").text8("").int8(0));
        call(client, CHANNEL, CHANNEL_OPEN, new Packet().text8(""));
    }

    private void consume(ClientConnection consumer) throws IOException {
        int durable = persistent ? SECOND_FLAG : 0;
        int noAck = persistent ? 0 : SECOND_FLAG;
        call(consumer, CHANNEL, EXCHANGE_DECLARE, named().text8("direct").int8(durable).int32(0));
        call(consumer, CHANNEL, QUEUE_DECLARE, named().int8(durable).int32(0));
        call(consumer, CHANNEL, QUEUE_BIND, named().text8(name).text8("key").int8(0).int32(0));
        call(consumer, CHANNEL, BASIC_QOS, new Packet().int32(0).int16(100).int8(0));
        call(consumer, CHANNEL, BASIC_CONSUME, named().text8("").int8(noAck).int32(0));
    }

    private void publish(ClientConnection publisher, Burst burst) throws IOException {
        Packet header =
                new Packet().int16(BASIC_PUBLISH >> 16).int16(0).int64(burst.payloadBytes());
        if (persistent) {
            header.int16(HAS_DELIVERY_MODE).int8(2);
        } else {
            header.int16(0);
        }
        Packet publish = new Packet().int32(BASIC_PUBLISH).raw(named()).text8("key").int8(0);
        Packet message =
                frame(METHOD, CHANNEL, publish)
                        .raw(frame(HEADER, CHANNEL, header))
                        .raw(frame(BODY, CHANNEL, new Packet().raw(burst.payload())));
        for (int i = 0; i < burst.messages(); i++) {
            publisher.send(message);
        }
        published += burst.messages();
        while (persistent && confirmed < published) {
            ByteBuffer ack = method(publisher, BASIC_ACK);
            long tag = ack.getLong();
            confirmed = ack.get() == 0 ? confirmed + 1 : tag;
        }
    }

    private int receive(ClientConnection consumer, Burst burst) throws IOException {
        for (int i = 0; i < burst.messages(); i++) {
            ByteBuffer delivery = method(consumer, BASIC_DELIVER);
            long tag = delivery.getLong(delivery.position() + 1 + delivery.get());
            read(consumer, HEADER);
            expect("the body's size", burst.payloadBytes(), read(consumer, BODY).remaining());
            if (persistent) {
                send(consumer, CHANNEL, BASIC_ACK, new Packet().int64(tag).int8(0));
            }
        }
        return burst.messages();
    }

    private static void close(ClientConnection client) throws IOException {
        Packet fine = new Packet().int16(200).text8("OK").int32(0);
        call(client, CHANNEL, CHANNEL_CLOSE, fine);
        call(client, 0, CONNECTION_CLOSE, fine);
    }

    /**
     * Encodes the reserved field and the name, which is the same for the exchange and the queue.
     */
    private Packet named() {
        return new Packet().int16(0).text8(name);
    }

    private static void call(ClientConnection client, int channel, int method, Packet arguments)
            throws IOException {
        send(client, channel, method, arguments);
        method(client, method + 1);
    }

    private static void send(ClientConnection client, int channel, int method, Packet arguments)
            throws IOException {
        client.send(frame(METHOD, channel, new Packet().int32(method).raw(arguments)));
    }

    private static Packet frame(int type, int channel, Packet payload) {
        return new Packet().int8(type).int16(channel).sized32(payload).int8(FRAME_END);
    }

    private static ByteBuffer method(ClientConnection client, int method) throws IOException {
        ByteBuffer frame = read(client, METHOD);
        expect("the method's class", method >> 16, frame.getShort());
        expect("the method", method & 0xFFFF, frame.getShort());
        return frame;
    }

    private static ByteBuffer read(ClientConnection client, int type) throws IOException {
        ByteBuffer head = client.read(7);
        expect("the frame's type", type, head.get());
        ByteBuffer payload = client.read(head.getInt(3));
        expect("the frame's end", FRAME_END, client.readByte());
        return payload;
    }
}
