// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import io.mortise.protocol.kafka.codec.MalformedRequestException;
import io.mortise.protocol.kafka.sasl.SaslClient;
import io.mortise.protocol.kafka.sasl.SaslExchange;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Who a connection acts for. A client that does not begin SASL before its first real request is the
 * user that its certificate names, or else is offered to the authenticators as an anonymous one.
 */
public final class Identity {
    /** What came of a SASL message. */
    @FunctionalInterface
    public interface Outcome {
        /**
         * @param answer for the client
         * @param refusal null if it is let in, or has to go on
         */
        void completed(byte[] answer, @Nullable Refusal refusal);
    }

    private static final Logger LOG = LoggerFactory.getLogger("io.mortise.connections");

    /** Longer times overflow in clients' timers, which then log in again without end. */
    private static final long MAX_TOLD_MILLIS = Integer.MAX_VALUE;

    /** For a SCRAM client to run its iterations. */
    private static final long GRACE_MILLIS = 10_000;

    private final LoginRules logins;
    private final Security security;
    private final InetSocketAddress remote;
    private final String host;
    private @Nullable Principal principal;
    private long lifeMillis;
    private @Nullable Future<?> expiry;
    private @Nullable SaslExchange exchange;
    private boolean rawToken;
    private boolean expired;

    /** Of a new connection: unknown yet. */
    public Identity(LoginRules logins, InetSocketAddress remote) {
        this.logins = logins;
        this.security = logins.security();
        this.remote = remote;
        this.host = remote.getAddress() == null ? "" : remote.getAddress().getHostAddress();
    }

    /** Known since before any handler but those of SASL and ApiVersions is called. */
    public Principal principal() {
        return Objects.requireNonNull(principal, "not authenticated");
    }

    /**
     * How long the last credential holds, 0 for as long as the connection does: clients show a
     * newer one before that (KIP-368).
     */
    public long lifeMillis() {
        return exchange == null ? Math.min(lifeMillis, MAX_TOLD_MILLIS) : 0;
    }

    @Nullable Principal principalIfKnown() {
        return principal;
    }

    /** Whether it acts for one of them. */
    boolean isOneOf(Set<Principal> principals) {
        return principal != null && principals.contains(principal);
    }

    /** Goes up when an answer of {@link #may} may have changed. */
    public long rulesVersion() {
        return security.version();
    }

    /** The peer's address as rules name it. */
    public String host() {
        return host;
    }

    /** The peer. */
    public InetSocketAddress remote() {
        return remote;
    }

    /** Whether the rules let this client do it. */
    public boolean may(Operation operation, ResourceType type, String name) {
        return security.allowed(principal(), host, operation, type, name);
    }

    /** Tells the operator that it was refused what it asked for. */
    public void refused(Operation operation, ResourceType type, String name) {
        security.refused(principal(), host, operation, type, name);
    }

    /** The names of the SASL mechanisms that it may choose. */
    public List<String> mechanisms() {
        return logins.mechanisms().offered();
    }

    /** Begins SASL; false if that mechanism is not offered. */
    public boolean chooseMechanism(
            KafkaConnection connection, String mechanism, boolean rawTokensFollow) {
        var client = new SaslClient(security, remote, gone(connection), connection.loop());
        exchange = logins.mechanisms().begin(mechanism, client);
        rawToken = exchange != null && rawTokensFollow;
        return exchange != null;
    }

    private static BooleanSupplier gone(KafkaConnection connection) {
        return () -> !connection.connection().channel().isActive();
    }

    /** Whether a SASL message may come now. */
    public boolean mechanismChosen() {
        return exchange != null;
    }

    boolean expectsRawToken() {
        return rawToken;
    }

    boolean mayCall(Api api) {
        return (principal != null && !expired) || api.precedesLogin();
    }

    /**
     * Authenticates a client that sends a request without SASL: by its certificate, or as
     * anonymous.
     *
     * @param request describes the request for the log
     */
    void logInWithoutSasl(KafkaConnection connection, String request) {
        if (exchange != null) {
            throw new MalformedRequestException(request + " in the middle of authentication");
        }
        connection.stall();
        X509Certificate certificate = connection.connection().certificate();
        String user = certificate == null ? null : logins.user(certificate);
        if (user == null) {
            asAnonymous(connection);
            return;
        }
        security.identify(
                user,
                connection.loop(),
                (admission, _) -> {
                    if (admission == null) {
                        LOG.debug(
                                "kafka client at {}: there is no user '{}' for its certificate",
                                remote,
                                user);
                        asAnonymous(connection);
                    } else {
                        withoutSasl(connection, admission, null);
                    }
                });
    }

    private void asAnonymous(KafkaConnection connection) {
        security.authenticate(
                new Credentials(null, null, "", "kafka", remote),
                gone(connection),
                connection.loop(),
                (admission, refusal) -> withoutSasl(connection, admission, refusal));
    }

    private void withoutSasl(
            KafkaConnection connection, @Nullable Admission admission, @Nullable Refusal refusal) {
        if (connection.closed()) {
            return;
        }
        Refusal why = admission == null ? refusal : admitted(connection, admission);
        if (why == null) {
            connection.resume();
        } else {
            connection.fail("not authenticated: " + why.message());
        }
    }

    /** Handshake version 0: messages and answers are frames without a header. */
    void onRawToken(KafkaConnection connection, ByteBuf frame) {
        authenticate(
                connection,
                ByteBufUtil.getBytes(frame),
                (answer, refusal) -> {
                    if (refusal == null) {
                        ByteBuf raw = connection.allocator().buffer(Integer.BYTES + answer.length);
                        connection.writeRaw(raw.writeInt(answer.length).writeBytes(answer));
                    } else {
                        connection.fail("authentication failed: " + refusal.message());
                    }
                });
    }

    /**
     * Takes a message of the chosen mechanism. Nothing else of the connection is handled meanwhile,
     * nor after a refusal: the caller ends it. Event loop.
     *
     * @param outcome told once, on the loop, unless the connection has ended
     */
    public void authenticate(KafkaConnection connection, byte[] message, Outcome outcome) {
        connection.stall();
        Objects.requireNonNull(exchange).respond(message, new Step(connection, outcome));
    }

    /** What follows one SASL message. */
    private final class Step implements SaslExchange.Next {
        private final KafkaConnection connection;
        private final Outcome outcome;

        Step(KafkaConnection connection, Outcome outcome) {
            this.connection = connection;
            this.outcome = outcome;
        }

        @Override
        public void challenge(byte[] challenge) {
            outcome.completed(challenge, null);
            connection.loop().execute(connection::resume); // not within the request that is read
        }

        @Override
        public void accepted(Admission admission, byte[] last) {
            if (connection.closed()) {
                return;
            }
            Refusal refusal = admitted(connection, logins.limited(admission));
            if (refusal != null) {
                refused(refusal);
                return;
            }
            exchange = null;
            rawToken = false;
            outcome.completed(last, null);
            connection.resume();
        }

        @Override
        public void refused(Refusal refusal) {
            if (!connection.closed()) {
                outcome.completed(new byte[0], refusal);
            }
        }
    }

    /** Takes a first credential, or a newer one of the same user. */
    private @Nullable Refusal admitted(KafkaConnection connection, Admission admission) {
        Principal accepted = admission.principal();
        if (principal != null && !principal.anonymous() && !principal.equals(accepted)) {
            return new Refusal(
                    Reason.BAD_CREDENTIALS,
                    "the connection acts for '" + principal.name() + "', and for nobody else");
        }
        principal = accepted;
        expired = false;
        forgetExpiry();
        lifeMillis = admission.runsOut() ? admission.lifeMillis() : 0;
        if (admission.runsOut()) {
            expireIn(connection, lifeMillis);
        }
        connection.identified();
        connection.connection().established();
        return null;
    }

    private void expireIn(KafkaConnection connection, long millis) {
        expiry =
                connection.loop().schedule(() -> expire(connection), millis, TimeUnit.MILLISECONDS);
    }

    /** A client that is logging in again may finish that, and do nothing else. */
    private void expire(KafkaConnection connection) {
        if (exchange == null || expired) {
            connection.fail("its credential has expired");
        } else {
            expired = true;
            expireIn(connection, GRACE_MILLIS);
        }
    }

    void forgetExpiry() {
        if (expiry != null) {
            expiry.cancel(false);
        }
    }
}
