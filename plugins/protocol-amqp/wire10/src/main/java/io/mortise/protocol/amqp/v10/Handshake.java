// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.handler.LoginAttempt;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.FieldConversion;
import io.mortise.protocol.amqp.v10.message.NodeAddress;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.Remedy;
import io.mortise.spi.runtime.MemoryBudget;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslChallenge;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.security.SaslResponse;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Open;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Takes a connection through SASL (AMQP 1.0, 5.3) and the exchange of open frames (2.4.1). */
final class Handshake {
    static final int HEADER_BYTES = 8;

    private static final byte[] SASL_HEADER = {'A', 'M', 'Q', 'P', 3, 1, 0, 0};
    private static final byte[] AMQP_HEADER = {'A', 'M', 'Q', 'P', 0, 1, 0, 0};
    private static final String VIRTUAL_HOST = "vhost:";
    private static final String SOLE_CONNECTION = "sole-connection-for-container";
    private static final int MIN_IDLE_MILLIS = 100;

    private final Amqp10Connection connection;
    private final LoopServices services;
    private Phase phase = Phase.SASL_HEADER;
    private String containerId = "";
    private @Nullable Registration container;
    private @Nullable Future<?> heartbeats;

    /** The input that is expected next. */
    private enum Phase {
        SASL_HEADER,
        SASL_INIT,
        SASL_RESPONSE,
        AMQP_HEADER,
        OPEN,
        DONE
    }

    Handshake(Amqp10Connection connection, LoopServices services) {
        this.connection = connection;
        this.services = services;
    }

    String containerId() {
        return containerId;
    }

    boolean expectsHeader() {
        return phase == Phase.SASL_HEADER || phase == Phase.AMQP_HEADER;
    }

    void onHeader(byte[] header) {
        if (phase == Phase.SASL_HEADER && Arrays.equals(header, AMQP_HEADER)) {
            connection.starting();
            connection.introduced(FieldTable.EMPTY, "ANONYMOUS");
            authenticate(null, this::onLoginWithoutSasl);
            return;
        }
        byte[] expected = phase == Phase.SASL_HEADER ? SASL_HEADER : AMQP_HEADER;
        if (!Arrays.equals(header, expected)) {
            connection.refuseHeader(expected);
            return;
        }
        connection.frames().header(expected);
        if (phase == Phase.AMQP_HEADER) {
            phase = Phase.OPEN;
            return;
        }
        phase = Phase.SASL_INIT;
        connection.starting();
        // Clients prefer EXTERNAL to their password, so it is offered only with a certificate.
        connection
                .frames()
                .sasl(
                        new SaslMechanisms()
                                .setSaslServerMechanisms(
                                        connection.certificate() == null
                                                ? symbols("PLAIN", "ANONYMOUS")
                                                : symbols("EXTERNAL", "PLAIN", "ANONYMOUS")));
    }

    void onSasl(@Nullable Object frame) {
        if (frame instanceof SaslInit init && phase == Phase.SASL_INIT) {
            connection.introduced(FieldTable.EMPTY, String.valueOf(init.getMechanism()));
            phase = Phase.SASL_RESPONSE;
            if (init.getInitialResponse() == null && connection.mechanism().equals("PLAIN")) {
                connection.frames().sasl(new SaslChallenge().setChallenge(new Binary(new byte[0])));
            } else {
                authenticate(init.getInitialResponse(), this::onLogin);
            }
        } else if (frame instanceof SaslResponse response && phase == Phase.SASL_RESPONSE) {
            authenticate(response.getResponse(), this::onLogin);
        } else {
            throw new ConditionException(AmqpError.ILLEGAL_STATE, "unexpected SASL frame");
        }
    }

    private void authenticate(
            @Nullable ProtonBuffer response, Consumer<@Nullable Refusal> callback) {
        connection.authenticating();
        new LoginAttempt(services.context().broker().security(), connection, callback)
                .start(
                        LongString.of(
                                response == null
                                        ? new byte[0]
                                        : FieldConversion.bytes(new Binary(response))));
    }

    private void onLogin(@Nullable Refusal refusal) {
        if (refusal != null) {
            connection
                    .frames()
                    .sasl(
                            new SaslOutcome()
                                    .setCode(
                                            refusal.remedy() == Remedy.RETRY_LATER
                                                    ? SaslCode.SYS_TEMP
                                                    : SaslCode.AUTH));
            connection.finish();
            return;
        }
        connection.frames().sasl(new SaslOutcome().setCode(SaslCode.OK));
        phase = Phase.AMQP_HEADER;
        tune();
    }

    /** Replies with the SASL header if the anonymous login is refused (AMQP 1.0, 2.2). */
    private void onLoginWithoutSasl(@Nullable Refusal refusal) {
        if (refusal != null) {
            connection.refuseHeader(SASL_HEADER);
            return;
        }
        connection.frames().header(AMQP_HEADER);
        phase = Phase.OPEN;
        tune();
    }

    private void tune() {
        AmqpSettings settings = services.settings();
        // A frame of this size needs no reservation of memory.
        connection.tuned(
                settings.maxChannels(),
                Math.min(settings.maxFrameBytes(), MemoryBudget.SMALL_BYTES),
                settings.heartbeatSeconds());
    }

    void onOpen(Open open) {
        if (open.getMaxFrameSize() < FrameWriter.MIN_FRAME_BYTES) {
            throw ConditionException.invalid(
                    "max-frame-size must be at least " + FrameWriter.MIN_FRAME_BYTES);
        }
        if (open.getIdleTimeout() > 0 && open.getIdleTimeout() < MIN_IDLE_MILLIS) {
            throw new ConditionException(
                    AmqpError.NOT_ALLOWED,
                    "idle-time-out must be 0 or at least " + MIN_IDLE_MILLIS + " ms");
        }
        containerId = NodeAddress.checkName(open.getContainerId());
        connection
                .frames()
                .limit((int) Math.min(open.getMaxFrameSize(), connection.maxFrameBytes()));
        FieldTable properties = FieldConversion.toTable(open.getProperties());
        FieldValue given = properties.get("connection_name");
        String name = given == null ? containerId : String.valueOf(given.value());
        connection.introduced(properties.with("connection_name", name), connection.mechanism());
        connection.connection().identified(name, connection.login());
        String hostname = String.valueOf(open.getHostname());
        services.entrance()
                .enter(
                        connection,
                        hostname.startsWith(VIRTUAL_HOST)
                                ? hostname.substring(VIRTUAL_HOST.length())
                                : VirtualHosts.name(connection.login().tenant()),
                        () -> entered(open),
                        connection::fail);
    }

    private void entered(Open open) {
        container =
                services.containers()
                        .add(
                                connection.principal().tenant(),
                                containerId,
                                FieldConversion.contains(
                                        open.getDesiredCapabilities(), SOLE_CONNECTION));
        if (container == null) {
            connection.close(
                    new ErrorCondition(
                            AmqpError.INVALID_FIELD,
                            "the container id '"
                                    + containerId
                                    + "' is in use by another connection",
                            Map.of(
                                    Symbol.valueOf("invalid-field"),
                                    Symbol.valueOf("container-id"))));
            return;
        }
        sendOpen(
                Map.of(
                        "product",
                        "RabbitMQ",
                        "version",
                        AmqpSettings.RABBITMQ_VERSION,
                        "platform",
                        "Mortise",
                        "node",
                        services.nodeName()));
        long periodMillis = open.getIdleTimeout() / 2;
        if (periodMillis > 0) {
            heartbeats =
                    connection
                            .executor()
                            .scheduleWithFixedDelay(
                                    this::sendHeartbeat,
                                    periodMillis,
                                    periodMillis,
                                    TimeUnit.MILLISECONDS);
        }
    }

    private void sendHeartbeat() {
        if (connection.outbox().isWritable()) {
            connection.frames().empty();
        }
    }

    /**
     * Sends the open frame that must precede a close. Returns false if no frame can be sent yet.
     */
    boolean prepareClose() {
        if (phase == Phase.OPEN) {
            sendOpen(Map.of("amqp:connection-establishment-failed", true));
        }
        return phase == Phase.DONE;
    }

    private void sendOpen(Map<String, Object> properties) {
        phase = Phase.DONE;
        connection
                .frames()
                .write(
                        0,
                        new Open()
                                .setContainerId(services.nodeName())
                                .setMaxFrameSize(connection.maxFrameBytes())
                                .setChannelMax(connection.maxChannels() - 1)
                                .setIdleTimeout(
                                        TimeUnit.SECONDS.toMillis(connection.heartbeatSeconds()))
                                .setOfferedCapabilities(
                                        symbols(
                                                "LINK_PAIR_V1_0",
                                                "ANONYMOUS-RELAY",
                                                "SHARED-SUBS",
                                                "DELAYED_DELIVERY",
                                                SOLE_CONNECTION))
                                .setProperties(
                                        properties.entrySet().stream()
                                                .collect(
                                                        Collectors.toMap(
                                                                it -> Symbol.valueOf(it.getKey()),
                                                                Map.Entry::getValue))));
    }

    private static Symbol[] symbols(String... names) {
        return Arrays.stream(names).map(Symbol::valueOf).toArray(Symbol[]::new);
    }

    /** Frees the container id and stops the heartbeats. */
    void release() {
        if (container != null) {
            container.close();
            container = null;
        }
        if (heartbeats != null) {
            heartbeats.cancel(false);
        }
    }
}
