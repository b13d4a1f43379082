// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.TopicSyntax;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.spi.security.AccessRule;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

/** Validates a CONNECT and negotiates the connection's limits. Has no side effects. */
final class ConnectRules {
    /** The most that a CONNACK's headers and the head of one text property take. */
    private static final int CONNACK_OVERHEAD_BYTES = 14;

    private ConnectRules() {}

    /**
     * Returns the reason to refuse a CONNECT before authentication, or null if it is acceptable.
     */
    static @Nullable Fault fault(Connect packet) {
        if (packet.properties().has(Property.AUTHENTICATION_DATA)
                && !packet.properties().has(Property.AUTHENTICATION_METHOD)) {
            return new Fault(
                    ReasonCode.PROTOCOL_ERROR,
                    "authentication data without a method"); // 3.1.2.11.10
        }
        if (packet.clientId().isEmpty() && packet.version() == ProtocolVersion.V3_1) {
            return new Fault(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "MQTT 3.1 requires a client identifier");
        }
        boolean nameless = packet.clientId().isEmpty() && !packet.version().isV5();
        if (nameless && !packet.cleanStart()) {
            return new Fault(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "an empty client identifier needs Clean Session"); // 3.1.1, [MQTT-3.1.3-8]
        }
        return null;
    }

    /** Returns the effective keep alive. Only a 5.0 client can be assigned a shorter one. */
    static int keepAliveSeconds(Connect packet, MqttSettings settings) {
        int wished = packet.keepAliveSeconds();
        int most = settings.maxKeepAliveSeconds();
        boolean tooLong = wished == 0 || wished > most;
        return most > 0 && tooLong && packet.version().isV5() ? most : wished;
    }

    static long sessionExpirySeconds(Connect packet, MqttSettings settings) {
        return Math.min(packet.sessionExpirySeconds(), settings.maxSessionExpirySeconds());
    }

    /** Returns the maximum number of unacknowledged deliveries to the client. */
    static int inflight(Connect packet, MqttSettings settings) {
        long wished = packet.properties().number(Property.RECEIVE_MAXIMUM, 65_535);
        return (int) Math.min(wished, settings.maxInflight());
    }

    /** Returns the number of Topic Aliases that deliveries may use [MQTT-3.1.2-26]. */
    static int outboundAliases(Connect packet, MqttSettings settings) {
        long accepted = packet.properties().number(Property.TOPIC_ALIAS_MAXIMUM, 0);
        return (int) Math.min(accepted, settings.maxOutboundTopicAliases());
    }

    /**
     * Returns the properties of a successful CONNACK. Omitted ones have the specification's
     * defaults.
     *
     * @param authenticationData the last message of an enhanced authentication, or null if there
     *     was none
     */
    static Properties answer(
            Connect packet,
            String clientId,
            byte @Nullable [] authenticationData,
            MqttSettings settings) {
        if (!packet.version().isV5()) {
            return Properties.EMPTY;
        }
        Properties.Builder answer = Properties.builder();
        if (packet.clientId().isEmpty()) {
            answer.text(Property.ASSIGNED_CLIENT_IDENTIFIER, clientId); // [MQTT-3.2.2-16]
        }
        long expiry = sessionExpirySeconds(packet, settings);
        if (expiry != packet.sessionExpirySeconds()) {
            answer.number(Property.SESSION_EXPIRY_INTERVAL, expiry);
        }
        int keepAlive = keepAliveSeconds(packet, settings);
        if (keepAlive != packet.keepAliveSeconds()) {
            answer.number(Property.SERVER_KEEP_ALIVE, keepAlive);
        }
        if (settings.receiveMaximum() < 65_535) {
            answer.number(Property.RECEIVE_MAXIMUM, settings.receiveMaximum());
        }
        if (settings.maxInboundTopicAliases() > 0) {
            answer.number(Property.TOPIC_ALIAS_MAXIMUM, settings.maxInboundTopicAliases());
        }
        answer.number(Property.MAXIMUM_PACKET_SIZE, settings.maxPacketBytes());
        String method = packet.properties().text(Property.AUTHENTICATION_METHOD);
        if (method != null && authenticationData != null) { // [MQTT-4.12.0-5]
            answer.text(Property.AUTHENTICATION_METHOD, method);
            answer.binary(Property.AUTHENTICATION_DATA, authenticationData);
        }
        String information = responseInformation(packet, clientId, settings);
        if (information != null && fits(information, answer, packet)) {
            answer.text(Property.RESPONSE_INFORMATION, information);
        }
        return answer.build();
    }

    /**
     * Returns the Response Information (3.2.2.3.15), or null if there is none. A client identifier
     * that is not a single topic level gets none, because its topics would be invalid or lie below
     * those of another client.
     */
    private static @Nullable String responseInformation(
            Connect packet, String clientId, MqttSettings settings) {
        String template = settings.responseInformation();
        boolean requested =
                packet.properties().number(Property.REQUEST_RESPONSE_INFORMATION, 0) == 1;
        if (!requested || template.isEmpty()) { // [MQTT-3.1.2-28]
            return null;
        }
        boolean oneLevel = TopicSyntax.isName(clientId) && clientId.indexOf('/') < 0;
        return oneLevel || !template.contains(AccessRule.CLIENT_ID)
                ? template.replace(AccessRule.CLIENT_ID, clientId)
                : null;
    }

    /**
     * Returns true if the CONNACK stays within the client's Maximum Packet Size with a further text
     * property.
     */
    private static boolean fits(String text, Properties.Builder answer, Connect packet) {
        int bytes = ByteBufUtil.utf8Bytes(text);
        return bytes <= 0xFFFF
                && CONNACK_OVERHEAD_BYTES + answer.length() + bytes
                        <= packet.properties().number(Property.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
    }
}
