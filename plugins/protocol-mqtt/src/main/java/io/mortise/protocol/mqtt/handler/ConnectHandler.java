// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.Will;
import io.mortise.protocol.mqtt.mapping.InboundMapping;
import io.mortise.protocol.mqtt.mapping.ReasonMapping;
import io.mortise.protocol.mqtt.rules.RuleException;
import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.protocol.mqtt.session.ConnectionEvents;
import io.mortise.protocol.mqtt.session.EnhancedAuthentication;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.protocol.mqtt.session.QuotaPacing;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Handles CONNECT (MQTT 5.0, 3.1): validates it, authenticates the client and opens its session.
 */
final class ConnectHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectHandler.class);

    private final Broker broker;
    private final MqttSettings settings;
    private final RandomGenerator random;
    private final AuthHandler auth;
    private final RewriteHandler rewrite;

    ConnectHandler(
            Broker broker,
            MqttSettings settings,
            RandomGenerator random,
            AuthHandler auth,
            RewriteHandler rewrite) {
        this.broker = broker;
        this.settings = settings;
        this.random = random;
        this.auth = auth;
        this.rewrite = rewrite;
    }

    void onConnect(ClientConnection connection, Connect packet, MqttChannelHandler receiver) {
        if (connection.state() != ClientConnection.State.NEW) {
            connection.fault(
                    ReasonCode.PROTOCOL_ERROR,
                    "second CONNECT on the same connection"); // [MQTT-3.1.0-2]
            return;
        }
        Fault fault = ConnectRules.fault(packet);
        if (fault != null) {
            connection.refuse(packet.version(), fault.reason(), fault.text());
            return;
        }
        String clientId = packet.clientId().isEmpty() ? assignedClientId() : packet.clientId();
        long expiry = ConnectRules.sessionExpirySeconds(packet, settings);
        connection.connecting(packet, clientId, expiry);
        if (connection.closeIfBanned()) {
            return; // A banned address costs no password hash.
        }
        EnhancedAuthentication enhanced = connection.authentication();
        if (enhanced != null) {
            auth.begin(
                    connection,
                    enhanced,
                    packet.properties(),
                    (admission, data) -> open(connection, packet, receiver, admission, data));
            return;
        }
        InetSocketAddress remote = connection.connection().remote();
        Credentials credentials =
                new Credentials(packet.userName(), packet.password(), clientId, "mqtt", remote);
        Security.AuthenticationCallback callback =
                (admission, refusal) ->
                        authenticated(connection, packet, receiver, admission, refusal);
        // The certificate wins over a user name, as with mosquitto's use_identity_as_username.
        CertificateLogin login = connection.connection().certificateLogin();
        if (login != null) {
            broker.security().identify(login, credentials, connection.loop().executor(), callback);
            return;
        }
        broker.security()
                .authenticate(
                        credentials,
                        connection.connection().origin(),
                        () -> !connection.connection().channel().isActive(),
                        connection.loop().executor(),
                        callback);
    }

    private void authenticated(
            ClientConnection connection,
            Connect packet,
            MqttChannelHandler receiver,
            @Nullable Admission admission,
            @Nullable Refusal refusal) {
        if (connection.state() == ClientConnection.State.CLOSED) {
            return; // The connection closed during authentication.
        }
        if (admission == null) {
            refuse(connection, refusal);
        } else {
            open(connection, packet, receiver, admission, null);
        }
    }

    private void open(
            ClientConnection connection,
            Connect packet,
            MqttChannelHandler receiver,
            Admission admission,
            byte @Nullable [] authenticationData) {
        connection.authenticated(admission);
        if (connection.closeIfBanned()) {
            return;
        }
        // Counted after authentication, so that strangers cannot have a client id banned.
        if (!packet.clientId().isEmpty()
                && !connection.loop().supervision().admitConnect(connection.identity())) {
            connection.closeAsBanned();
            return;
        }
        ClientQuota quota;
        try {
            quota = broker.quotas().connect(admission.principal().tenant());
        } catch (RefusedException e) {
            refuse(connection, e.refusal());
            return;
        }
        connection.counted(quota);
        long delayNanos = QuotaPacing.connectDelayNanos(quota);
        Runnable open =
                () -> openSession(connection, packet, receiver, admission, authenticationData);
        if (delayNanos == 0) {
            open.run();
        } else {
            var _ = connection.loop().executor().schedule(open, delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void openSession(
            ClientConnection connection,
            Connect packet,
            MqttChannelHandler receiver,
            Admission admission,
            byte @Nullable [] authenticationData) {
        if (connection.state() == ClientConnection.State.CLOSED) {
            return;
        }
        Will will = packet.will();
        try {
            will = will == null ? null : rewrite.will(connection, will);
        } catch (RuleException e) {
            refuse(connection, e.refusal());
            return;
        }
        SessionRequest request =
                new SessionRequest(
                        admission.principal(),
                        connection.host(),
                        connection.clientId(),
                        connection.loop().executor(),
                        packet.cleanStart(),
                        connection.sessionExpirySeconds(),
                        ConnectRules.inflight(packet, settings),
                        will == null ? null : InboundMapping.will(will));
        broker.sessions()
                .open(
                        request,
                        () -> !connection.connection().channel().isActive(),
                        receiver,
                        (session, failure) ->
                                opened(
                                        connection,
                                        packet,
                                        receiver,
                                        authenticationData,
                                        session,
                                        failure));
    }

    private void opened(
            ClientConnection connection,
            Connect packet,
            MqttChannelHandler receiver,
            byte @Nullable [] authenticationData,
            @Nullable Session session,
            @Nullable Refusal refusal) {
        if (connection.state() == ClientConnection.State.CLOSED) {
            if (session != null) {
                session.close(Session.End.ABNORMAL);
            }
        } else if (session == null) {
            refuse(connection, refusal);
        } else {
            accept(connection, packet, authenticationData, session);
            receiver.connected();
        }
    }

    private void accept(
            ClientConnection connection,
            Connect packet,
            byte @Nullable [] authenticationData,
            Session session) {
        int keepAliveSeconds = ConnectRules.keepAliveSeconds(packet, settings);
        connection.connected(session, keepAliveSeconds);
        ConnectionEvents.connected(connection, packet, keepAliveSeconds);
        connection.allowOutboundAliases(ConnectRules.outboundAliases(packet, settings));
        connection.send(
                new ConnAck(
                        session.present(),
                        ReasonCode.SUCCESS,
                        ConnectRules.answer(
                                packet, connection.clientId(), authenticationData, settings)));
        LOG.debug("{} connected, session present {}", connection, session.present());
        session.useStrategies(settings.shareStrategies());
        session.start();
    }

    private static void refuse(ClientConnection connection, @Nullable Refusal refusal) {
        if (refusal == null) {
            throw new IllegalStateException(
                    "the connect callback received neither a result nor a refusal");
        }
        connection.refuse(connection.version(), ReasonMapping.connect(refusal), refusal.message());
    }

    private String assignedClientId() {
        byte[] bytes = new byte[12];
        random.nextBytes(bytes);
        return "auto-" + HexFormat.of().formatHex(bytes);
    }
}
