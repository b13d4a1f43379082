// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.connections.Outbox;
import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.mapping.DeliveryEncoder;
import io.mortise.protocol.mqtt.mapping.OutboundProperties;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.protocol.mqtt.session.Counters;
import io.mortise.protocol.mqtt.session.OutboundAliases;
import io.mortise.protocol.mqtt.session.PacketTracer;
import io.mortise.protocol.mqtt.session.QuotaPacing;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Session.DeliveryStage;
import io.mortise.spi.broker.Tracing;
import io.netty.buffer.ByteBuf;

/**
 * Sends PUBLISH packets to clients and handles their acknowledgements (MQTT 5.0, 3.3 to 3.7, 4.3).
 * Confined to one event loop.
 */
final class DeliveryHandler {
    private final DeliveryEncoder encoder;
    private final Answers answers = new Answers();
    private final Tracing tracing;
    private final LargeDeliveries large;

    DeliveryHandler(Counters counters, Tracing tracing, LargeDeliveries large) {
        this.large = large;
        this.tracing = tracing;
        encoder = new DeliveryEncoder(new OutboundProperties(counters.skippedHeaders()));
    }

    /** Writes a delivery. Returns false if the client cannot accept it now. */
    boolean deliver(ClientConnection connection, Delivery delivery) {
        Outbox outbox = connection.outbox();
        if (!connection.isConnected() || !outbox.isWritable()) {
            return false;
        }
        QuotaPacing pacing = connection.quota().isLimited() ? connection.pacing() : null;
        if (pacing != null && pacing.holdsDeliveries()) {
            return false;
        }
        ByteBuf payload = delivery.payload();
        int payloadLength = payload.readableBytes();
        boolean isLarge = payloadLength > LargeDeliveries.SMALL_BYTES;
        if (isLarge && !large.admit(connection, payloadLength)) {
            return false;
        }
        int length = encoder.measure(delivery, connection.version());
        OutboundAliases aliases = connection.outboundAliases();
        if (aliases != null && OutboundAliases.isEligible(delivery.address())) {
            length = addAlias(aliases, delivery, length, connection.maxPacketBytes());
        }
        if (length > connection.maxPacketBytes()) {
            discard(connection, delivery);
            return true;
        }

        if (payloadLength <= Outbox.COPY_BYTES) {
            ByteBuf out = outbox.reserve(length);
            encoder.writeHead(out, delivery);
            out.writeBytes(payload, payload.readerIndex(), payloadLength);
        } else {
            encoder.writeHead(outbox.reserve(length - payloadLength), delivery);
            if (isLarge) {
                large.append(connection, payload);
            } else {
                outbox.append(payload.retainedSlice());
            }
        }
        if (pacing != null) {
            pacing.delivered(length);
        }
        connection.loop().countDelivery(payloadLength);
        connection.connection().meter().delivered(delivery.address(), payloadLength);
        PacketTracer.delivered(connection, delivery);
        if (tracing.active()) {
            tracing.delivered(connection.peer(), delivery, null, delivery.duplicate());
        }
        return true;
    }

    /**
     * Adds a Topic Alias to the measured delivery, and returns its new size. An alias is assigned
     * only if the packet that announces it fits the client's Maximum Packet Size, because the
     * client must not miss that packet.
     */
    private int addAlias(
            OutboundAliases aliases, Delivery delivery, int length, int maxPacketBytes) {
        int known = aliases.find(delivery.address());
        if (known != OutboundAliases.NONE) {
            return encoder.addAlias(delivery, known, true);
        }
        return encoder.lengthWithNewAlias(delivery) > maxPacketBytes
                ? length
                : encoder.addAlias(delivery, aliases.assign(delivery.address()), false);
    }

    void onAcknowledgement(ClientConnection connection, Acknowledgement packet) {
        int deliveryId = packet.packetId();
        PacketType expected = expected(connection.session().stage(deliveryId), packet.type());
        if (packet.type() != expected
                && packet.type() == PacketType.PUBCOMP
                && connection.hasReleasedUnasked()) {
            return; // It answers a second PUBREL, which preceded the delivery.
        }
        if (packet.type() != expected) {
            connection.fault(
                    ReasonCode.PROTOCOL_ERROR,
                    packet.type()
                            + " for packet identifier "
                            + deliveryId
                            + ", which awaits "
                            + expected);
            return;
        }
        boolean done = packet.type() != PacketType.PUBREC || packet.reason().isError();
        if (done) {
            connection.session().acknowledge(deliveryId); // An error also ends the flow (4.3.3).
        } else {
            connection
                    .session()
                    .received(deliveryId, answers.take(connection, PacketType.PUBREL, deliveryId));
        }
    }

    /**
     * Returns {@code actual} if a delivery at this stage accepts it (4.3), and otherwise the type
     * that it awaits.
     */
    private static PacketType expected(DeliveryStage stage, PacketType actual) {
        return switch (stage) {
            case AWAITS_ACKNOWLEDGEMENT -> PacketType.PUBACK;
            case AWAITS_RECEIPT -> PacketType.PUBREC;
            // A client repeats its PUBREC if the PUBREL is late.
            case AWAITS_COMPLETION -> actual == PacketType.PUBREC ? actual : PacketType.PUBCOMP;
            case UNKNOWN -> actual;
        };
    }

    void release(ClientConnection connection, int deliveryId) {
        if (connection.isConnected()) {
            connection.releaseUnasked(deliveryId);
        }
    }

    /**
     * Discards a message that exceeds the client's Maximum Packet Size, treating it as sent and
     * acknowledged [MQTT-3.1.2-25].
     */
    private static void discard(ClientConnection connection, Delivery delivery) {
        connection.loop().counters().oversize().add(1);
        if (delivery.qos() == 0) {
            return;
        }
        int deliveryId = delivery.deliveryId();
        connection.expectCallback();
        connection
                .loop()
                .executor()
                .execute(
                        () -> {
                            connection.callbackCompleted();
                            if (connection.isConnected()) {
                                connection.session().acknowledge(deliveryId);
                            }
                        });
    }
}
