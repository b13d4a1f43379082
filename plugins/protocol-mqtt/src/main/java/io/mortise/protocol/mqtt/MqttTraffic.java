// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt;

import static io.mortise.connections.client.ClientConnection.expect;

import io.mortise.connections.client.Burst;
import io.mortise.connections.client.ClientConnection;
import io.mortise.connections.client.Packet;
import io.mortise.spi.protocol.WarmUpClient.Dialer;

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

    private final Dialer dialer;
    private final boolean version5;
    private final int qos;
    private final String topic;

    private MqttTraffic(Dialer dialer, boolean version5, int qos) {
        this.dialer = dialer;
        this.version5 = version5;
        this.qos = qos;
        this.topic = "mqtt-" + (version5 ? 5 : 3) + "-" + qos;
    }

    /** Runs the traffic and returns the number of messages that the subscribers received. */
    static int exchange(Dialer dialer, int messages) throws IOException {
        int third = messages / 3;
        return new MqttTraffic(dialer, false, 1).run(third)
                + new MqttTraffic(dialer, true, 1).run(third)
                + new MqttTraffic(dialer, false, 0).run(messages - 2 * third);
    }

    private int run(int messages) throws IOException {
        try (var publisher = new ClientConnection(dialer, MqttProtocol.LISTENER);
                var subscriber = new ClientConnection(dialer, MqttProtocol.LISTENER)) {
            connect(publisher, "publisher");
            connect(subscriber, "subscriber");
            Packet filter = properties(new Packet().int16(1)).text16(topic + "/#").int8(qos);
            send(subscriber, SUBSCRIBE, filter);
            read(subscriber, SUBACK);
            int received = 0;
            for (Burst burst : Burst.of(messages)) {
                publish(publisher, burst);
                received += receive(subscriber, burst);
            }
            send(publisher, PUBLISH | RETAIN, properties(new Packet().text16("state/on")).int8(1));
            send(publisher, PINGREQ, new Packet());
            read(publisher, PINGRESP);
            send(publisher, DISCONNECT, new Packet());
            send(subscriber, DISCONNECT, new Packet());
            return received;
        }
    }

    private void connect(ClientConnection client, String name) throws IOException {
        Packet packet = new Packet().text16("MQTT");
        if (version5) {
            packet.int8(5).int8(0).int16(0).varint(5).int8(SESSION_EXPIRY).int32(3600);
        } else {
            packet.int8(4).int8(CLEAN_START).int16(600);
        }
        send(client, CONNECT, packet.text16(topic + "-" + name));
        expect("CONNACK's code", 0, read(client, CONNACK).get(1));
    }

    private void publish(ClientConnection publisher, Burst burst) throws IOException {
        for (int id = 1; id <= burst.messages(); id++) {
            Packet packet = new Packet().text16(topic + "/device/" + id % 16);
            if (qos > 0) {
                packet.int16(id);
            }
            send(publisher, PUBLISH | qos << 1, properties(packet).raw(burst.payload()));
        }
        for (int i = 0; qos > 0 && i < burst.messages(); i++) {
            read(publisher, PUBACK);
        }
    }

    private int receive(ClientConnection subscriber, Burst burst) throws IOException {
        for (int i = 0; i < burst.messages(); i++) {
            ByteBuffer packet = read(subscriber, PUBLISH);
            Packet.readText16(packet);
            if (qos > 0) {
                send(subscriber, PUBACK, new Packet().int16(packet.getShort()));
            }
        }
        return burst.messages();
    }

    private Packet properties(Packet packet) {
        return version5 ? packet.varint(0) : packet;
    }

    private static void send(ClientConnection client, int header, Packet body) throws IOException {
        client.send(new Packet().int8(header).varint(body.size()).raw(body));
    }

    private static ByteBuffer read(ClientConnection client, int type) throws IOException {
        expect("the packet's type", type >> 4, client.readByte() >> 4);
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = client.readByte();
            length |= (digit & 0x7F) << shift;
        }
        return client.read(length);
    }
}
