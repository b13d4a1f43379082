// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.SubAck;
import io.mortise.protocol.mqtt.codec.Subscribe;
import io.mortise.protocol.mqtt.mapping.ReasonMapping;
import io.mortise.protocol.mqtt.mapping.SubscriptionMapping;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.protocol.mqtt.session.ConnectionEvents;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Handles SUBSCRIBE (MQTT 5.0, 3.8). */
final class SubscribeHandler {
    private final MqttSettings settings;

    SubscribeHandler(MqttSettings settings) {
        this.settings = settings;
    }

    void onSubscribe(ClientConnection connection, Subscribe packet) {
        int identifier = (int) packet.properties().number(Property.SUBSCRIPTION_IDENTIFIER, 0);
        List<Subscription> asked = new ArrayList<>(packet.filters().size());
        for (io.mortise.protocol.mqtt.codec.Subscription wish : packet.filters()) {
            if (wish.isNoLocal() && SubscriptionMapping.isShared(wish)) { // [MQTT-3.8.3-4]
                connection.disconnect(
                        ReasonCode.PROTOCOL_ERROR,
                        "No Local is not allowed on a Shared Subscription");
                return;
            }
            if (SubscriptionMapping.fault(wish.filter()) == null) {
                asked.add(
                        SubscriptionMapping.of(
                                wish,
                                grantedQos(connection, wish, settings),
                                identifier,
                                connection.isBridge()));
            }
        }
        if (asked.isEmpty()) {
            answer(connection, packet, List.of());
            return;
        }
        connection.expectCallback();
        connection
                .session()
                .subscribe(
                        asked,
                        refusals -> {
                            connection.callbackCompleted();
                            answer(connection, packet, refusals);
                        });
    }

    /**
     * Sends the SUBACK, merging the broker's results with the filters rejected here, in the order
     * of the request [MQTT-3.8.4-6].
     */
    private void answer(
            ClientConnection connection, Subscribe packet, List<@Nullable Refusal> refusals) {
        if (!connection.isConnected()) {
            return;
        }
        List<ReasonCode> reasons = new ArrayList<>(packet.filters().size());
        int asked = 0;
        for (io.mortise.protocol.mqtt.codec.Subscription wish : packet.filters()) {
            ReasonCode fault = SubscriptionMapping.fault(wish.filter());
            reasons.add(
                    fault != null
                            ? fault
                            : reason(
                                    grantedQos(connection, wish, settings), refusals.get(asked++)));
        }
        ConnectionEvents.subscribed(connection, packet.filters(), reasons);
        connection.send(new SubAck(packet.packetId(), Properties.EMPTY, reasons));
    }

    private static ReasonCode reason(int qos, @Nullable Refusal refusal) {
        return refusal == null ? ReasonCode.granted(qos) : ReasonMapping.subscribe(refusal);
    }

    /**
     * A QoS 2 message of a group must not go to another member [MQTT-4.8.2-5], so it would be lost
     * with a session that is not persistent.
     */
    static int grantedQos(
            ClientConnection connection,
            io.mortise.protocol.mqtt.codec.Subscription wish,
            MqttSettings settings) {
        boolean limited =
                SubscriptionMapping.isShared(wish)
                        && connection.sessionExpirySeconds() == 0
                        && !settings.sharedQos2ForCleanSessions();
        return limited ? Math.min(wish.qos(), 1) : wish.qos();
    }
}
