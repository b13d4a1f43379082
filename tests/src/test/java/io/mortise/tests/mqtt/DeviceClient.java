// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/** A blocking MQTT 3.1.1 client that is cheap enough for millions of connections and messages. */
final class DeviceClient implements AutoCloseable {
    private static final int CONNECT = 0x10;
    private static final int CONNACK = 0x20;
    private static final int PUBLISH = 0x30;
    private static final int PUBACK = 0x40;
    private static final int SUBSCRIBE = 0x82;
    private static final int SUBACK = 0x90;
    private static final int SERVER_UNAVAILABLE = 3;
    private static final int QOS_1 = 0x02;
    private static final int RETAIN = 0x01;
    private static final int MAX_UNACKNOWLEDGED = 200;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final boolean sessionPresent;
    private byte[] packet = new byte[64];
    private int packetBytes;
    private int unacknowledged;
    private int lastIdentifier;

    DeviceClient(int port, String clientId, boolean persistent) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        socket.setSoLinger(true, 0); // leaves no port in TIME_WAIT
        in =
                new DataInputStream(
                        new BufferedInputStream(
                                socket.getInputStream(), persistent ? 512 : 65_536));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        writeHeader(CONNECT, 12 + clientId.length());
        out.writeUTF("MQTT");
        out.write(new byte[] {4, (byte) (persistent ? 0 : 2), 0, 0});
        out.writeUTF(clientId);
        out.flush();
        assertThat(read()).isEqualTo(CONNACK);
        if (packet[1] == SERVER_UNAVAILABLE) {
            socket.close();
            throw new UnavailableException();
        }
        assertThat(packet[1]).as("return code for %s", clientId).isZero();
        sessionPresent = packet[0] == 1;
    }

    static final class UnavailableException extends IOException {}

    /** Connects to a persistent session, and tries again while the broker says that it is busy. */
    static DeviceClient resume(int port, String clientId) throws IOException {
        while (true) {
            try {
                return new DeviceClient(port, clientId, true);
            } catch (UnavailableException e) {
                System.out.println(clientId + " has to connect again");
            }
        }
    }

    boolean sessionPresent() {
        return sessionPresent;
    }

    void subscribe(String filter, int qos) throws IOException {
        assertThat(trySubscribe(filter, qos)).as("%s is granted", filter).isTrue();
    }

    boolean trySubscribe(String filter, int qos) throws IOException {
        writeHeader(SUBSCRIBE, 5 + filter.length());
        out.writeShort(1);
        out.writeUTF(filter);
        out.write(qos);
        out.flush();
        assertThat(read()).isEqualTo(SUBACK);
        return packet[2] == qos;
    }

    /** Publishes at QoS 1. The caller ends with {@link #awaitAcknowledgements}. */
    void publish(String topic, byte[] payload, boolean retain) throws IOException {
        writeHeader(PUBLISH | QOS_1 | (retain ? RETAIN : 0), 4 + topic.length() + payload.length);
        out.writeUTF(topic);
        lastIdentifier = lastIdentifier % 65_535 + 1;
        out.writeShort(lastIdentifier);
        out.write(payload);
        if (++unacknowledged == MAX_UNACKNOWLEDGED) {
            awaitAcknowledgements();
        }
    }

    void awaitAcknowledgements() throws IOException {
        out.flush();
        for (; unacknowledged > 0; unacknowledged--) {
            assertThat(read()).isEqualTo(PUBACK);
        }
    }

    /**
     * Waits for a message without acknowledging it, and returns its payload until the next call.
     */
    ByteBuffer receive() throws IOException {
        int type = read();
        if ((type & 0xF0) != PUBLISH) {
            throw new IOException("expected PUBLISH, got packet type " + type);
        }
        int start = 2 + ByteBuffer.wrap(packet).getShort() + ((type & QOS_1) == 0 ? 0 : 2);
        return ByteBuffer.wrap(packet, start, packetBytes - start).slice();
    }

    private void writeHeader(int type, int length) throws IOException {
        out.write(type);
        for (int left = length; left > 0; left >>= 7) {
            out.write((left & 0x7F) | (left > 0x7F ? 0x80 : 0));
        }
    }

    private int read() throws IOException {
        int type = in.readUnsignedByte();
        packetBytes = 0;
        for (int shift = 0, next = 0x80; next >= 0x80; shift += 7) {
            next = in.readUnsignedByte();
            packetBytes |= (next & 0x7F) << shift;
        }
        packet = packetBytes > packet.length ? new byte[packetBytes] : packet;
        in.readFully(packet, 0, packetBytes);
        return type;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
