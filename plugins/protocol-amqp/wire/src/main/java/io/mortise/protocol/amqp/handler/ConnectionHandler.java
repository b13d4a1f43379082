// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ConnectionClose;
import io.mortise.protocol.amqp.codec.method.ConnectionCloseOk;
import io.mortise.protocol.amqp.codec.method.ConnectionOpen;
import io.mortise.protocol.amqp.codec.method.ConnectionOpenOk;
import io.mortise.protocol.amqp.codec.method.ConnectionStart;
import io.mortise.protocol.amqp.codec.method.ConnectionStartOk;
import io.mortise.protocol.amqp.codec.method.ConnectionTuneOk;
import io.mortise.protocol.amqp.codec.method.ConnectionUpdateSecret;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpConnection.State;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.spi.broker.Broker;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** Handles the methods of class connection: the handshake and the close (AMQP 0-9-1, 2.2.4). */
final class ConnectionHandler {
    static final int HEADER_BYTES = 8;

    /**
     * RabbitMQ's frame size limit before connection.tune-ok, large enough for a token as password.
     */
    static final int FIRST_FRAME_BYTES = 8192;

    private static final byte[] HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};

    /** The header of AMQP 0-9, which is treated like 0-9-1, as in RabbitMQ. */
    private static final byte[] OLDER_HEADER = {'A', 'M', 'Q', 'P', 1, 1, 0, 9};

    private final HostEntrance entrance;
    private final VirtualHosts hosts;
    private final AmqpSettings settings;
    private final LoginHandler login;

    ConnectionHandler(Broker broker, VirtualHosts hosts, AmqpSettings settings) {
        this.entrance = new HostEntrance(broker, hosts);
        this.hosts = hosts;
        this.settings = settings;
        this.login = new LoginHandler(broker.security(), settings);
    }

    private static FieldTable serverProperties(String cluster) {
        Map<String, Object> capabilities = new LinkedHashMap<>();
        for (String capability :
                new String[] {
                    "publisher_confirms",
                    "exchange_exchange_bindings",
                    "basic.nack",
                    "consumer_cancel_notify",
                    "connection.blocked",
                    "consumer_priorities",
                    "authentication_failure_close",
                    "per_consumer_qos",
                    "direct_reply_to"
                }) {
            capabilities.put(capability, true);
        }
        Map<String, Object> properties = new LinkedHashMap<>();
        properties.put("capabilities", capabilities);
        properties.put("cluster_name", cluster);
        properties.put("product", "RabbitMQ");
        properties.put("version", AmqpSettings.RABBITMQ_VERSION);
        properties.put("platform", "Mortise");
        return FieldTable.of(properties);
    }

    // The handshake

    void onHeader(ClientConnection connection, byte[] header) {
        boolean older = Arrays.equals(header, OLDER_HEADER);
        if (!older && !Arrays.equals(header, HEADER)) {
            connection.refuseHeader(HEADER);
            return;
        }
        connection.starting();
        connection
                .frames()
                .method(
                        0,
                        new ConnectionStart(
                                0,
                                9,
                                serverProperties(hosts.parameters().clusterName()),
                                LongString.of(Login.mechanisms(connection.isEncrypted())),
                                LongString.of("en_US")));
    }

    void onMethod(ClientConnection connection, Method method) {
        State state = connection.state();
        if (method instanceof ConnectionClose) {
            onClose(connection);
        } else if (state == State.CLOSING) {
            if (method instanceof ConnectionCloseOk) {
                connection.finish();
            }
        } else if (method instanceof ConnectionStartOk startOk && state == State.STARTING) {
            login.onStartOk(connection, startOk);
        } else if (method instanceof ConnectionTuneOk tuneOk && state == State.TUNING) {
            onTuneOk(connection, tuneOk);
        } else if (method instanceof ConnectionOpen open && state == State.OPENING) {
            entrance.enter(
                    connection,
                    open.virtualHost(),
                    () -> connection.frames().method(0, new ConnectionOpenOk("")),
                    error -> Steps.fail(connection, open, error));
        } else if (method instanceof ConnectionUpdateSecret secret && state == State.OPEN) {
            login.onUpdateSecret(connection, secret);
        } else {
            throw new AmqpException(
                    ReplyCode.CHANNEL_ERROR,
                    "unexpected method in connection state " + stateName(state));
        }
    }

    /** Returns RabbitMQ's name for a connection state. */
    private static String stateName(State state) {
        return state == State.OPEN
                ? "running"
                : state == State.AUTHENTICATING ? "securing" : Names.lower(state);
    }

    private void onTuneOk(ClientConnection connection, ConnectionTuneOk method) {
        check(
                "frame_max",
                method.frameMax(),
                AmqpSettings.MIN_FRAME_BYTES,
                settings.maxFrameBytes());
        check("channel_max", method.channelMax(), 1, settings.maxChannels());
        connection.tuned(method.channelMax(), (int) method.frameMax(), method.heartbeat());
    }

    /** Checks a negotiated value. 0 means unlimited and therefore exceeds any maximum. */
    private static void check(String what, long value, int least, int most) {
        if (value == 0 || value > most) {
            throw notAllowed(what, value, "higher than the maximum", most);
        } else if (value < least) {
            throw notAllowed(what, value, "lower than the minimum", least);
        }
    }

    private static AmqpException notAllowed(String what, long value, String how, int bound) {
        return new AmqpException(
                ReplyCode.NOT_ALLOWED,
                "negotiated "
                        + what
                        + " = "
                        + value
                        + " is "
                        + how
                        + " allowed value ("
                        + bound
                        + ")");
    }

    /** Returns the connection's current maximum frame size in bytes. */
    int frameLimit(ClientConnection connection) {
        return connection.isOpen() ? connection.maxFrameBytes() : FIRST_FRAME_BYTES;
    }

    // Closing

    /** Handles connection.close. Exclusive queues are deleted before close-ok is sent. */
    private void onClose(ClientConnection connection) {
        if (!connection.isOpen()) {
            connection.closedByPeer();
            return;
        }
        VirtualHost host = hosts.of(connection.principal().tenant());
        connection.channels().forEach(ClientChannel::closed);
        connection.pause(ClientConnection.WORKING);
        Executor loop = connection.loop().executor();
        host.connectionEnded(connection, loop)
                .thenCompose(
                        _ -> host.deadLettersDelivered(connection.underWay().takeSources(), loop))
                .whenComplete((_, _) -> connection.resume(connection::closedByPeer));
    }

    /** Releases all resources of a connection that has ended for any reason. */
    void release(ClientConnection connection) {
        connection.channels().forEach(ClientChannel::closed);
        entrance.leave(connection);
    }
}
