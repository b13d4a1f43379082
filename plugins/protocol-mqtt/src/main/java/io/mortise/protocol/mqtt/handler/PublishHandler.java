// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.mapping.AddressCache;
import io.mortise.protocol.mqtt.mapping.InboundMapping;
import io.mortise.protocol.mqtt.rules.RuleException;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.protocol.mqtt.session.InboundAliases;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Tracing;

import org.jspecify.annotations.Nullable;

/**
 * Handles PUBLISH from a client (MQTT 5.0, 3.3), and acknowledges it once the broker has stored it.
 * Confined to one event loop.
 */
final class PublishHandler {
    private final MqttSettings settings;
    private final AddressCache addresses = new AddressCache();
    private final Answers answers = new Answers();
    private final Tracing tracing;
    private final RewriteHandler rewrite;
    private final boolean rewritesTopics;

    PublishHandler(MqttSettings settings, Tracing tracing, RewriteHandler rewrite) {
        this.tracing = tracing;
        this.settings = settings;
        this.rewrite = rewrite;
        this.rewritesTopics = rewrite.rewritesTopics();
    }

    void onPublish(ClientConnection connection, Publish packet) {
        Fault fault = PublishRules.fault(packet, settings);
        if (fault != null) {
            connection.fault(fault.reason(), fault.text());
            return;
        }
        if (packet.qos() > 0 && isOneTooMany(connection)) {
            connection.fault(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "more than " + settings.receiveMaximum() + " unacknowledged publishes");
            return;
        }
        Address address =
                packet.properties().has(Property.TOPIC_ALIAS)
                        ? resolveAlias(connection, packet)
                        : addresses.of(packet);
        if (address != null && rewritesTopics) {
            address = rewrite(connection, packet, address);
        }
        if (address != null) {
            connection.loop().countPublish(packet.payloadLength());
            connection.connection().meter().published(address, packet.payloadLength());
            publish(connection, packet, address);
        }
    }

    /**
     * Returns the address of a PUBLISH with a Topic Alias (3.3.4), or closes the connection and
     * returns null.
     */
    private @Nullable Address resolveAlias(ClientConnection connection, Publish packet) {
        InboundAliases aliases = connection.inboundAliases(settings.maxInboundTopicAliases());
        int alias = (int) packet.properties().number(Property.TOPIC_ALIAS, 0);
        if (packet.topicLength() == 0) {
            Address known = aliases.get(alias);
            if (known == null) {
                connection.fault(
                        ReasonCode.PROTOCOL_ERROR,
                        "topic alias " + alias + " was not set on this connection");
            }
            return known;
        }
        Address address = addresses.of(packet);
        if (!aliases.set(alias, address)) {
            connection.fault(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the topic names of all aliases exceed " + aliases.maxBytes() + " bytes");
            return null;
        }
        return address;
    }

    /** Returns the rewritten address, or refuses the publish and returns null. */
    private @Nullable Address rewrite(
            ClientConnection connection, Publish packet, Address address) {
        try {
            return rewrite.topic(connection, address);
        } catch (RuleException e) {
            connection.loop().countPublish(packet.payloadLength());
            refuse(connection, packet, e.refusal());
            return null;
        }
    }

    private void refuse(ClientConnection connection, Publish packet, Refusal refusal) {
        Session.PublishCallback answer = answer(connection, packet);
        if (packet.qos() == 2 && connection.version().isV5()) {
            // An earlier attempt may have been stored under other rules. The refusal frees its
            // identifier for the client, whose next message must not count as a duplicate.
            connection.session().release(packet.packetId(), (_, _) -> answer.completed(refusal));
        } else {
            answer.completed(refusal);
        }
    }

    void onRelease(ClientConnection connection, int packetId) {
        connection
                .session()
                .release(packetId, answers.take(connection, PacketType.PUBCOMP, packetId));
    }

    private void publish(ClientConnection connection, Publish packet, Address address) {
        Session session = connection.session();
        Message message = InboundMapping.message(packet, address);
        int packetId = packet.packetId();
        if (connection.quota().isLimited()) {
            charge(connection, packet, message);
        }
        Session.PublishCallback answer = answer(connection, packet);
        if (tracing.active()) {
            answer = tracing.publishing(connection.peer(), message, answer)::completed;
        }
        if (packet.qos() == 2) {
            session.publishExactlyOnce(packetId, message, answer);
        } else {
            session.publish(message, answer);
        }
    }

    private Session.PublishCallback answer(ClientConnection connection, Publish packet) {
        return switch (packet.qos()) {
            case 0 -> answers.unwanted(connection);
            case 1 -> answers.take(connection, PacketType.PUBACK, packet.packetId());
            default -> answers.take(connection, PacketType.PUBREC, packet.packetId());
        };
    }

    /** Charges a publish to the tenant's rate. */
    private static void charge(ClientConnection connection, Publish packet, Message message) {
        int bytes =
                message.address().bytes().length
                        + packet.properties().length()
                        + packet.payloadLength();
        connection.pacing().published(bytes, packet.qos());
    }

    /**
     * Counts a publish and returns true if it exceeds the Receive Maximum. The limit is not
     * enforced in 3.1.1, where the client cannot know it.
     */
    private boolean isOneTooMany(ClientConnection connection) {
        int unanswered = connection.countUnanswered();
        return connection.version().isV5() && unanswered > settings.receiveMaximum();
    }
}
