// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.session.MqttSettings;

import org.jspecify.annotations.Nullable;

/** Validates a CONNECT and negotiates the connection's limits. Has no side effects. */
final class ConnectRules {
    private ConnectRules() {}

    /**
     * Returns the reason to refuse a CONNECT before authentication, or null if it is acceptable.
     */
    static @Nullable Fault fault(Connect packet) {
        if (packet.properties().has(Property.AUTHENTICATION_METHOD)) {
            return new Fault(
                    ReasonCode.BAD_AUTHENTICATION_METHOD,
                    "enhanced authentication is not supported"); // 4.12
        }
        if (packet.properties().has(Property.AUTHENTICATION_DATA)) {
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
     */
    static Properties answer(Connect packet, String clientId, MqttSettings settings) {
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
        return answer.number(Property.MAXIMUM_PACKET_SIZE, settings.maxPacketBytes()).build();
    }
}
