// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.mapping.ReasonMapping;
import io.mortise.protocol.mqtt.session.AnswerQueue;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.protocol.mqtt.session.Counters;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Session.PublishCallback;
import io.mortise.spi.broker.Session.ReleaseCallback;
import io.mortise.spi.protocol.TrafficMeter;

import org.jspecify.annotations.Nullable;

/**
 * A pool of callbacks that acknowledge publishes, reused to avoid an allocation per publish.
 * Confined to one event loop.
 */
final class Answers {
    private static final int MAX_KEPT = 1024;

    private @Nullable Answer free;
    private int kept;
    private @Nullable PublishCallback unwanted;
    private @Nullable TenantId unwantedTenant;

    /** Returns a callback that sends an acknowledgement of the given type. */
    Answer take(ClientConnection connection, PacketType type, int packetId) {
        Answer answer = free;
        if (answer == null) {
            answer = new Answer(this);
        } else {
            free = answer.next;
            kept--;
        }
        answer.begin(connection, type, packetId);
        connection.expectCallback();
        if (type == PacketType.PUBACK || type == PacketType.PUBREC) {
            connection.answers().add(answer);
        }
        return answer;
    }

    /**
     * Returns the callback for QoS 0 publishes, which sends nothing and only counts refusals. The
     * clients of a tenant share it, because refusals are counted by tenant.
     */
    PublishCallback unwanted(ClientConnection connection) {
        TenantId tenant = requireNonNull(connection.principal()).tenant();
        if (unwanted == null || !tenant.equals(unwantedTenant)) {
            Counters counters = connection.loop().counters();
            TrafficMeter meter = connection.connection().meter();
            unwantedTenant = tenant;
            unwanted =
                    refusal -> {
                        if (refusal != null) {
                            counters.refusedPublishes().add(1);
                            meter.refused(refusal);
                        }
                    };
        }
        return unwanted;
    }

    private void giveBack(Answer answer) {
        if (kept < MAX_KEPT) {
            answer.next = free;
            free = answer;
            kept++;
        }
    }

    /** Sends a PUBACK, PUBREC, PUBREL or PUBCOMP when the broker has completed the operation. */
    static final class Answer extends AnswerQueue.Node implements PublishCallback, ReleaseCallback {
        private final Answers owner;
        private @Nullable Answer next;
        private @Nullable ClientConnection connection;
        private PacketType type = PacketType.PUBACK;
        private int packetId;
        private @Nullable Refusal outcome;

        private Answer(Answers owner) {
            this.owner = owner;
        }

        private void begin(ClientConnection newConnection, PacketType newType, int newPacketId) {
            next = null;
            connection = newConnection;
            type = newType;
            packetId = newPacketId;
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            outcome = refusal;
            if (connection != null) {
                connection.answers().complete(this);
            }
        }

        @Override
        protected void send() {
            Refusal refusal = outcome;
            ClientConnection client = end();
            if (client == null || !client.isConnected()) {
                return;
            }
            if (refusal != null) {
                refuse(client, refusal);
                return;
            }
            client.acknowledge(type, packetId, ReasonCode.SUCCESS, null);
            if (type == PacketType.PUBACK) {
                client.answered();
            }
        }

        @Override
        public void completed(boolean known, @Nullable Refusal refusal) {
            ClientConnection client = end();
            if (client == null || !client.isConnected()) {
                return;
            }
            if (refusal != null) {
                client.disconnect(ReasonMapping.disconnect(refusal), refusal.message());
                return;
            }
            ReasonCode reason = known ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND;
            client.acknowledge(type, packetId, reason, null);
            if (type == PacketType.PUBCOMP) {
                client.answered();
            }
        }

        /**
         * Reports a refused publish. MQTT 3.1.1 has no negative acknowledgement, so the connection
         * is closed instead ([MQTT-3.3.5-2]).
         */
        private void refuse(ClientConnection client, Refusal refusal) {
            client.loop().counters().refusedPublishes().add(1);
            client.connection().meter().refused(refusal);
            if (client.version().isV5()) {
                ReasonCode reason = ReasonMapping.publish(refusal);
                client.acknowledge(type, packetId, reason, refusal.message());
                client.answered();
            } else {
                client.disconnect(ReasonMapping.disconnect(refusal), refusal.message());
            }
        }

        private @Nullable ClientConnection end() {
            ClientConnection client = connection;
            connection = null;
            if (client != null) {
                client.callbackCompleted();
                owner.giveBack(this);
            }
            return client;
        }
    }
}
