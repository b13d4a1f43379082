// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** A blocking client of MQTT 3.1.1 without a thread of its own, on TCP or WebSocket. */
final class MqttWire implements AutoCloseable {
    private static final int CONNECT = 0x10;
    private static final int CONNACK = 0x20;
    private static final int PUBLISH = 0x30;
    private static final int PUBACK = 0x40;
    private static final int PUBREC = 0x50;
    private static final int PUBREL = 0x62;
    private static final int PUBCOMP = 0x70;
    private static final int SUBSCRIBE = 0x82;
    private static final int SUBACK = 0x90;
    private static final int UNSUBSCRIBE = 0xA2;
    private static final int UNSUBACK = 0xB0;
    private static final int DISCONNECT = 0xE0;
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final DataInputStream in;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private final boolean webSocket;

    /** The first byte and the body of the last packet. */
    private int first;

    private byte[] body = {};
    private int unreleased;

    MqttWire(Server server, String clientId, boolean persistent) throws IOException {
        this(server.port("mqtt"), false, clientId, persistent);
    }

    MqttWire(int port, boolean webSocket, String clientId, boolean persistent) throws IOException {
        this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
        this.webSocket = webSocket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        this.in =
                new DataInputStream(
                        new BufferedInputStream(
                                webSocket ? WebSocketInput.open(socket) : socket.getInputStream()));
        write(
                CONNECT,
                text("MQTT"),
                new byte[] {4, (byte) (persistent ? 0 : 2), 0, 0},
                text(clientId));
        expect(CONNACK);
        if (body[1] != 0) {
            throw new IOException("the broker refuses the connection with code " + body[1]);
        }
    }

    MqttWire subscribe(String filter, int qos) throws IOException {
        write(SUBSCRIBE, id(1), text(filter), new byte[] {(byte) qos});
        expect(SUBACK);
        return this;
    }

    void unsubscribe(String filter) throws IOException {
        write(UNSUBSCRIBE, id(1), text(filter));
        expect(UNSUBACK);
    }

    /** Publishes to each topic in one write, and waits for the acknowledgements. */
    void publish(List<String> topics, byte[] payload, int qos, boolean retain) throws IOException {
        for (int i = 0; i < topics.size(); i++) {
            write(PUBLISH | qos << 1 | (retain ? 1 : 0), text(topics.get(i)), id(i + 1), payload);
        }
        for (int left = topics.size(); left > 0; ) {
            read();
            switch (first) {
                case PUBREC -> write(PUBREL, body);
                case PUBACK, PUBCOMP -> left--;
                default -> throw new IOException("unexpected packet " + first);
            }
        }
    }

    /** Receives and acknowledges messages. */
    void take(int count) throws IOException {
        for (int left = count; left > 0 || unreleased > 0; ) {
            left -= answerNext();
        }
        flush();
    }

    /** Receives and acknowledges the messages that have arrived, and returns their number. */
    int takeArrived() throws IOException {
        int count = 0;
        while (in.available() > 0) {
            count += answerNext();
        }
        flush();
        return count;
    }

    private int answerNext() throws IOException {
        read();
        if (first == PUBREL) {
            unreleased--;
            write(PUBCOMP, body);
            return 0;
        } else if ((first & 0xF0) != PUBLISH) {
            throw new IOException("unexpected packet " + first);
        }
        int qos = first >> 1 & 3;
        if (qos > 0) {
            int at = Short.BYTES + Short.toUnsignedInt(ByteBuffer.wrap(body).getShort());
            write(qos == 1 ? PUBACK : PUBREC, Arrays.copyOfRange(body, at, at + Short.BYTES));
            unreleased += qos - 1;
        }
        return 1;
    }

    private void expect(int type) throws IOException {
        read();
        if (first != type) {
            throw new IOException("expected packet " + type + ", but got " + first);
        }
    }

    private void read() throws IOException {
        if (unsent.size() > 0 && in.available() == 0) {
            flush();
        }
        first = in.readUnsignedByte();
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = in.readUnsignedByte();
            length |= (digit & 0x7F) << shift;
        }
        body = new byte[length];
        in.readFully(body);
    }

    private void write(int type, byte[]... parts) {
        unsent.write(type);
        int length = Arrays.stream(parts).mapToInt(it -> it.length).sum();
        for (; length > 0x7F; length >>= 7) {
            unsent.write(length | 0x80);
        }
        unsent.write(length);
        Arrays.stream(parts).forEach(unsent::writeBytes);
    }

    private void flush() throws IOException {
        if (unsent.size() > 0) {
            byte[] bytes = unsent.toByteArray();
            socket.getOutputStream().write(webSocket ? WebSocketInput.frame(bytes) : bytes);
            unsent.reset();
        }
    }

    private static byte[] id(int id) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) id).array();
    }

    private static byte[] text(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return ByteBuffer.allocate(Short.BYTES + bytes.length)
                .put(id(bytes.length))
                .put(bytes)
                .array();
    }

    /** Returns when the broker has closed the connection. */
    @Override
    public void close() throws IOException {
        try (socket) {
            write(DISCONNECT);
            flush();
            if (!webSocket) {
                in.readAllBytes();
            }
        }
    }
}
