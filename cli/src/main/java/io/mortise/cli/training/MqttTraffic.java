// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.training;

import static io.mortise.cli.training.Connection.expect;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Generates MQTT traffic with a publisher and a subscriber: MQTT 3.1.1 at QoS 0 and 1, and MQTT 5.0
 * with a persistent session.
 */
final class MqttTraffic {
    private static final int CONNECT = 0x10;
    private static final int CONNACK = 0x20;
    private static final int PUBLISH = 0x30;
    private static final int RETAIN = 0x01;
    private static final int PUBACK = 0x40;
    private static final int SUBSCRIBE = 0x82;
    private static final int SUBACK = 0x90;
    private static final int PINGREQ = 0xC0;
    private static final int PINGRESP = 0xD0;
    private static final int DISCONNECT = 0xE0;
    private static final int CLEAN_START = 0x02;
    private static final int SESSION_EXPIRY = 0x11;

    private final int port;
    private final boolean version5;
    private final int qos;
    private final String topic;

    private MqttTraffic(int port, boolean version5, int qos) {
        this.port = port;
        this.version5 = version5;
        this.qos = qos;
        this.topic = "mqtt-" + (version5 ? 5 : 3) + "-" + qos;
    }

    /** Runs the traffic and returns the number of messages that the subscribers received. */
    static int exchange(int port, int messages) throws IOException {
        int third = messages / 3;
        return new MqttTraffic(port, false, 1).run(third)
                + new MqttTraffic(port, true, 1).run(third)
                + new MqttTraffic(port, false, 0).run(messages - 2 * third);
    }

    private int run(int messages) throws IOException {
        try (var publisher = new Connection(port);
                var subscriber = new Connection(port)) {
            connect(publisher, "publisher");
            connect(subscriber, "subscriber");
            Bytes filter = properties(new Bytes().int16(1)).text16(topic + "/#").int8(qos);
            send(subscriber, SUBSCRIBE, filter);
            read(subscriber, SUBACK);
            int received = 0;
            for (Burst burst : Burst.of(messages)) {
                publish(publisher, burst);
                received += receive(subscriber, burst);
            }
            send(publisher, PUBLISH | RETAIN, properties(new Bytes().text16("state/on")).int8(1));
            send(publisher, PINGREQ, new Bytes());
            read(publisher, PINGRESP);
            send(publisher, DISCONNECT, new Bytes());
            send(subscriber, DISCONNECT, new Bytes());
            return received;
        }
    }

    private void connect(Connection client, String name) throws IOException {
        Bytes packet = new Bytes().text16("MQTT");
        if (version5) {
            packet.int8(5).int8(0).int16(0).varint(5).int8(SESSION_EXPIRY).int32(3600);
        } else {
            packet.int8(4).int8(CLEAN_START).int16(600);
        }
        send(client, CONNECT, packet.text16(topic + "-" + name));
        expect("CONNACK's code", 0, read(client, CONNACK).get(1));
    }

    private void publish(Connection publisher, Burst burst) throws IOException {
        for (int id = 1; id <= burst.messages(); id++) {
            Bytes packet = new Bytes().text16(topic + "/device/" + id % 16);
            if (qos > 0) {
                packet.int16(id);
            }
            send(publisher, PUBLISH | qos << 1, properties(packet).raw(burst.payload()));
        }
        for (int i = 0; qos > 0 && i < burst.messages(); i++) {
            read(publisher, PUBACK);
        }
    }

    private int receive(Connection subscriber, Burst burst) throws IOException {
        for (int i = 0; i < burst.messages(); i++) {
            ByteBuffer packet = read(subscriber, PUBLISH);
            Bytes.readText16(packet);
            if (qos > 0) {
                send(subscriber, PUBACK, new Bytes().int16(packet.getShort()));
            }
        }
        return burst.messages();
    }

    private Bytes properties(Bytes packet) {
        return version5 ? packet.varint(0) : packet;
    }

    private static void send(Connection client, int header, Bytes body) throws IOException {
        client.send(new Bytes().int8(header).varint(body.size()).raw(body));
    }

    private static ByteBuffer read(Connection client, int type) throws IOException {
        expect("the packet's type", type >> 4, client.readByte() >> 4);
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = client.readByte();
            length |= (digit & 0x7F) << shift;
        }
        return client.read(length);
    }
}
