// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.session;

import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.Auth;
import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Decoded;
import io.mortise.protocol.mqtt.codec.Disconnect;
import io.mortise.protocol.mqtt.codec.Malformed;
import io.mortise.protocol.mqtt.codec.Ping;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.SubAck;
import io.mortise.protocol.mqtt.codec.Subscribe;
import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.protocol.mqtt.codec.UnsubAck;
import io.mortise.protocol.mqtt.codec.Unsubscribe;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.protocol.ClientSupervision.TracedPacket;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes one packet for the broker's traces. Only selected fields are copied, and never
 * properties: they hold authentication data, and Reason Strings that may name topics.
 */
public final class PacketTracer {
    private static final int MAX_LIST_ITEMS = 16;

    private final Map<String, Object> fields = new LinkedHashMap<>();
    private List<String> filters = List.of();
    private @Nullable String topic;
    private @Nullable ByteBuf payload;

    private PacketTracer() {}

    /** Traces a packet from the client, if a trace is running. */
    public static void received(ClientConnection connection, Decoded packet) {
        // The connection learns its client id only when the CONNECT is handled.
        String clientId =
                connection.state() == ClientConnection.State.NEW
                                && packet instanceof Connect connect
                        ? connect.clientId()
                        : connection.clientId();
        if (connection.loop().supervision().mayTrace(clientId)) {
            var tracer = new PacketTracer();
            tracer.report(connection, clientId, true, tracer.describe(connection, packet));
        }
    }

    /** Traces a packet to the client, if a trace is running. */
    public static void sent(ClientConnection connection, Decoded packet) {
        if (connection.mayBeTraced()) {
            var tracer = new PacketTracer();
            tracer.report(
                    connection, connection.clientId(), false, tracer.describe(connection, packet));
        }
    }

    /** Traces a PUBLISH to the client, if a trace is running. */
    public static void delivered(ClientConnection connection, Delivery delivery) {
        if (connection.mayBeTraced()) {
            var tracer = new PacketTracer();
            tracer.topic = delivery.address().toString();
            tracer.payload = delivery.payload();
            tracer.putFlags(
                    delivery.qos(),
                    delivery.deliveryId(),
                    delivery.retained(),
                    delivery.duplicate());
            tracer.report(connection, connection.clientId(), false, "PUBLISH");
        }
    }

    private void report(
            ClientConnection connection, String clientId, boolean inbound, String type) {
        ClientSupervision supervision = connection.loop().supervision();
        supervision.trace(
                new Client(clientId, connection.principal(), connection.connection().remote()),
                new TracedPacket(inbound, type, topic, filters, payload, fields));
    }

    /** Copies the fields of a packet, and returns the name of its type. */
    private String describe(ClientConnection connection, Decoded packet) {
        return switch (packet) {
            case Publish publish -> {
                topic = topicOf(connection, publish);
                payload = publish.frame().slice(publish.payloadIndex(), publish.payloadLength());
                putFlags(
                        publish.qos(),
                        publish.packetId(),
                        publish.isRetain(),
                        publish.isDuplicate());
                yield "PUBLISH";
            }
            case Acknowledgement ack -> {
                fields.put("packetId", ack.packetId());
                yield withReason(ack.type().name(), ack.reason());
            }
            case Connect connect -> {
                fields.put("version", connect.version().number());
                fields.put("cleanStart", connect.cleanStart());
                fields.put("keepAliveSeconds", connect.keepAliveSeconds());
                fields.put("sessionExpirySeconds", connect.sessionExpirySeconds());
                fields.put("will", connect.will() != null);
                yield "CONNECT";
            }
            case ConnAck ack -> {
                fields.put("sessionPresent", ack.sessionPresent());
                yield withReason("CONNACK", ack.reason());
            }
            case Subscribe subscribe -> {
                filters = subscribe.filters().stream().map(Subscription::filter).toList();
                fields.put("packetId", subscribe.packetId());
                fields.put(
                        "qos",
                        subscribe.filters().stream()
                                .limit(MAX_LIST_ITEMS)
                                .map(Subscription::qos)
                                .toList());
                yield "SUBSCRIBE";
            }
            case Unsubscribe unsubscribe -> {
                filters = unsubscribe.filters();
                fields.put("packetId", unsubscribe.packetId());
                yield "UNSUBSCRIBE";
            }
            case SubAck ack -> withReasons("SUBACK", ack.packetId(), ack.reasons());
            case UnsubAck ack -> withReasons("UNSUBACK", ack.packetId(), ack.reasons());
            case Disconnect disconnect -> withReason("DISCONNECT", disconnect.reason());
            case Auth auth -> withReason("AUTH", auth.reason());
            case Ping ping -> ping == Ping.REQUEST ? "PINGREQ" : "PINGRESP";
            case Malformed malformed -> withReason("MALFORMED", malformed.reason());
        };
    }

    /** Returns the topic name, or null if the packet has only an alias that is not set. */
    private static @Nullable String topicOf(ClientConnection connection, Publish publish) {
        if (publish.topicLength() > 0) {
            return publish.topic();
        }
        Address known =
                connection.aliasedTopic((int) publish.properties().number(Property.TOPIC_ALIAS, 0));
        return known == null ? null : known.toString();
    }

    private void putFlags(int qos, int packetId, boolean retain, boolean duplicate) {
        fields.put("qos", qos);
        if (qos > 0) {
            fields.put("packetId", packetId);
        }
        fields.put("retain", retain);
        fields.put("duplicate", duplicate);
    }

    private String withReason(String type, ReasonCode reason) {
        fields.put("reasonCode", reason.value());
        fields.put("reason", reason.name());
        return type;
    }

    private String withReasons(String type, int packetId, List<ReasonCode> reasons) {
        fields.put("packetId", packetId);
        fields.put(
                "reasonCodes",
                reasons.stream().limit(MAX_LIST_ITEMS).map(ReasonCode::value).toList());
        return type;
    }
}
