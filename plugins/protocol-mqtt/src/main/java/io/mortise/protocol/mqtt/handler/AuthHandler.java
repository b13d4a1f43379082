// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.connections.sasl.SaslClient;
import io.mortise.connections.sasl.SaslExchange;
import io.mortise.connections.sasl.ScramExchange;
import io.mortise.protocol.mqtt.codec.Auth;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.mapping.ReasonMapping;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.protocol.mqtt.session.EnhancedAuthentication;
import io.mortise.protocol.mqtt.session.EnhancedAuthentication.Stage;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** Handles enhanced authentication and re-authentication with SCRAM (MQTT 5.0, 3.15 and 4.12). */
final class AuthHandler {
    /** Bounds the memory of an exchange, and its challenge, which repeats the client's nonce. */
    private static final int MAX_DATA_BYTES = 4096;

    private static final byte[] NO_DATA = {};

    private final Security security;
    private final RandomGenerator random;

    AuthHandler(Security security, RandomGenerator random) {
        this.security = security;
        this.random = random;
    }

    /**
     * Starts an exchange. If it fails, the connection is closed.
     *
     * @param properties those of the CONNECT, or of the AUTH that requests re-authentication
     * @param accepted called with the admission and the final Authentication Data if the exchange
     *     succeeds
     */
    void begin(
            ClientConnection connection,
            EnhancedAuthentication authentication,
            Properties properties,
            BiConsumer<Admission, byte[]> accepted) {
        ScramMechanism mechanism =
                offered().stream()
                        .filter(it -> it.saslName().equals(authentication.method()))
                        .findFirst()
                        .orElse(null);
        if (mechanism == null) {
            // A DISCONNECT cannot have the reason Bad Authentication Method (3.14.2.1).
            connection.reject(
                    connection.isConnected()
                            ? ReasonCode.NOT_AUTHORIZED
                            : ReasonCode.BAD_AUTHENTICATION_METHOD,
                    "the authentication method is not supported; the broker offers "
                            + offered().stream().map(ScramMechanism::saslName).toList());
            return;
        }
        var client =
                new SaslClient(
                        security,
                        "mqtt",
                        connection.clientId(),
                        connection.connection().remote(),
                        () -> !connection.connection().channel().isActive(),
                        connection.loop().executor());
        var results = new Results(connection, authentication, accepted);
        authentication.begin(new ScramExchange(client, mechanism, random), results);
        byte[] data = properties.binary(Property.AUTHENTICATION_DATA);
        if (data == null) {
            results.challenge(NO_DATA); // The client sends its first message next (RFC 4422, 5).
        } else {
            respond(connection, authentication, data);
        }
    }

    private List<ScramMechanism> offered() {
        return security.acceptsProofs() ? List.of(ScramMechanism.values()) : List.of();
    }

    void onAuth(ClientConnection connection, Auth packet) {
        EnhancedAuthentication authentication = connection.authentication();
        if (authentication == null) {
            connection.fault(
                    ReasonCode.PROTOCOL_ERROR,
                    "AUTH without an authentication method in CONNECT"); // [MQTT-4.12.0-7]
            return;
        }
        String fault = fault(packet, authentication);
        if (fault != null) {
            connection.loop().counters().malformed().add(1);
            connection.reject(ReasonCode.PROTOCOL_ERROR, fault);
        } else if (packet.reason() == ReasonCode.REAUTHENTICATE) {
            begin(
                    connection,
                    authentication,
                    packet.properties(),
                    (admission, data) ->
                            reauthenticated(connection, authentication, admission, data));
        } else {
            if (!connection.isConnected()) {
                connection.continueConnecting();
            }
            byte[] data = packet.properties().binary(Property.AUTHENTICATION_DATA);
            respond(connection, authentication, data == null ? NO_DATA : data);
        }
    }

    private static @Nullable String fault(Auth packet, EnhancedAuthentication authentication) {
        if (!authentication
                .method()
                .equals(packet.properties().text(Property.AUTHENTICATION_METHOD))) {
            return "AUTH must name the authentication method of the CONNECT"; // [MQTT-4.12.0-5]
        }
        boolean expected =
                packet.reason() == ReasonCode.REAUTHENTICATE
                        ? authentication.stage() == Stage.IDLE
                        : packet.reason() == ReasonCode.CONTINUE_AUTHENTICATION
                                && authentication.stage() == Stage.CHALLENGED;
        return expected ? null : "unexpected AUTH with " + packet.reason();
    }

    private static void respond(
            ClientConnection connection, EnhancedAuthentication authentication, byte[] data) {
        if (data.length > MAX_DATA_BYTES) {
            connection.reject(
                    ReasonCode.PACKET_TOO_LARGE,
                    "authentication data exceeds " + MAX_DATA_BYTES + " bytes");
        } else {
            authentication.respond(data);
        }
    }

    /**
     * Completes a re-authentication. The session keeps its principal, so the user must not change.
     */
    private static void reauthenticated(
            ClientConnection connection,
            EnhancedAuthentication authentication,
            Admission admission,
            byte[] data) {
        if (admission.principal().equals(connection.principal())) {
            connection.authenticated(admission);
            send(connection, authentication, ReasonCode.SUCCESS, data);
        } else {
            connection.disconnect(
                    ReasonCode.NOT_AUTHORIZED, "re-authentication cannot change the user");
        }
    }

    private static void send(
            ClientConnection connection,
            EnhancedAuthentication authentication,
            ReasonCode reason,
            byte[] data) {
        connection.send(
                new Auth(
                        reason,
                        Properties.builder()
                                .text(Property.AUTHENTICATION_METHOD, authentication.method())
                                .binary(Property.AUTHENTICATION_DATA, data)
                                .build()));
    }

    /** Passes the results of one exchange to the client. */
    private record Results(
            ClientConnection connection,
            EnhancedAuthentication authentication,
            BiConsumer<Admission, byte[]> onAccepted)
            implements SaslExchange.Next {
        @Override
        public void challenge(byte[] challenge) {
            if (connection.state() == ClientConnection.State.CLOSED) {
                return;
            }
            authentication.challenged();
            send(connection, authentication, ReasonCode.CONTINUE_AUTHENTICATION, challenge);
            if (!connection.isConnected()) {
                connection.awaitAuth();
            }
        }

        @Override
        public void accepted(Admission admission, byte[] last) {
            authentication.finish();
            if (connection.state() != ClientConnection.State.CLOSED) {
                onAccepted.accept(admission, last);
            }
        }

        @Override
        public void refused(Refusal refusal) {
            ReasonCode reason;
            if (!connection.isConnected()) {
                reason = ReasonMapping.connect(refusal);
            } else if (refusal.reason() == Reason.BAD_CREDENTIALS) {
                reason = ReasonCode.NOT_AUTHORIZED;
            } else {
                reason = ReasonMapping.disconnect(refusal);
            }
            connection.reject(reason, refusal.message());
        }
    }
}
