// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.mapping;

import io.mortise.protocol.mqtt.codec.PacketEncoder;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.PropertyEncoder;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.spi.broker.Delivery;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.function.Predicate;

/**
 * Encodes deliveries as PUBLISH packets. Call {@link #measure}, then {@link #writeHead}, then
 * append the payload. The properties that all receivers of a record share are encoded once per
 * fan-out. Confined to one event loop.
 */
public final class DeliveryEncoder {
    /** The attachment slot that caches the shared MQTT 5.0 properties. */
    private static final int SHARED_PROPERTIES = 0;

    /** The encoded size of a Topic Alias property. */
    private static final int ALIAS_BYTES = 3;

    private final OutboundProperties properties;
    private ProtocolVersion version = ProtocolVersion.V3_1_1;
    private ByteBuf shared = Unpooled.EMPTY_BUFFER;
    private int propertiesLength;
    private int topicLength;

    /** The Topic Alias, or 0 if there is none. */
    private int alias;

    public DeliveryEncoder(OutboundProperties properties) {
        this.properties = properties;
    }

    /** Returns a test of whether a delivery fits a Maximum Packet Size without a Topic Alias. */
    public static Predicate<Delivery> sizeLimit(int maxPacketBytes) {
        var encoder = new DeliveryEncoder(new OutboundProperties(() -> {}));
        return delivery -> encoder.measure(delivery, ProtocolVersion.V5) <= maxPacketBytes;
    }

    /** Returns the size of the whole packet in bytes, including the payload. */
    public int measure(Delivery delivery, ProtocolVersion spoken) {
        version = spoken;
        shared = Unpooled.EMPTY_BUFFER;
        propertiesLength = 0;
        topicLength = delivery.address().bytes().length;
        alias = 0;
        if (spoken.isV5()) {
            shared = shared(delivery);
            propertiesLength = shared.readableBytes();
            for (int identifier : delivery.subscriptionIdentifiers()) {
                propertiesLength += PropertyEncoder.subscriptionIdentifierLength(identifier);
            }
        }
        return length(delivery, topicLength, propertiesLength);
    }

    /**
     * Returns the size that the most recently measured delivery would have with its topic name and
     * an alias.
     */
    public int lengthWithNewAlias(Delivery delivery) {
        return length(delivery, topicLength, propertiesLength + ALIAS_BYTES);
    }

    /**
     * Adds a Topic Alias to the most recently measured delivery, and returns its new size.
     *
     * @param known true if the client knows the alias, so that the topic name is omitted
     */
    public int addAlias(Delivery delivery, int topicAlias, boolean known) {
        alias = topicAlias;
        propertiesLength += ALIAS_BYTES;
        topicLength = known ? 0 : topicLength;
        return length(delivery, topicLength, propertiesLength);
    }

    private int length(Delivery delivery, int topicBytes, int propertyBytes) {
        return PacketEncoder.publishLength(
                version,
                delivery.qos(),
                topicBytes,
                propertyBytes,
                delivery.payload().readableBytes());
    }

    /** Appends the most recently measured delivery, except for its payload. */
    public void writeHead(ByteBuf out, Delivery delivery) {
        byte[] topic = delivery.address().bytes();
        int qos = delivery.qos();
        PacketEncoder.publishHead(
                out,
                version,
                flags(delivery, qos),
                topicLength,
                propertiesLength,
                delivery.payload().readableBytes());
        out.writeBytes(topic, 0, topicLength);
        if (qos > 0) {
            out.writeShort(delivery.deliveryId());
        }
        if (version.isV5()) {
            writeProperties(out, delivery);
        }
        shared = Unpooled.EMPTY_BUFFER;
    }

    private void writeProperties(ByteBuf out, Delivery delivery) {
        PacketEncoder.propertyLength(out, propertiesLength);
        out.writeBytes(shared, shared.readerIndex(), shared.readableBytes());
        if (alias != 0) {
            PropertyEncoder.number(out, Property.TOPIC_ALIAS, alias);
        }
        for (int identifier : delivery.subscriptionIdentifiers()) {
            PropertyEncoder.number(out, Property.SUBSCRIPTION_IDENTIFIER, identifier);
        }
    }

    private ByteBuf shared(Delivery delivery) {
        if (OutboundProperties.hasNone(delivery)) {
            return Unpooled.EMPTY_BUFFER;
        }
        if (delivery.attachment(SHARED_PROPERTIES) instanceof ByteBuf encoded) {
            return encoded;
        }
        ByteBuf encoded = properties.encode(delivery);
        delivery.attach(SHARED_PROPERTIES, encoded);
        return encoded;
    }

    private static int flags(Delivery delivery, int qos) {
        return (delivery.duplicate() ? 8 : 0) | qos << 1 | (delivery.retained() ? 1 : 0);
    }
}
