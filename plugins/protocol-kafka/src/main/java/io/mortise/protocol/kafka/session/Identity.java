// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import io.mortise.connections.sasl.SaslClient;
import io.mortise.connections.sasl.SaslExchange;
import io.mortise.protocol.kafka.codec.MalformedRequestException;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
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
import java.util.function.Predicate;

/**
 * The authentication state and principal of a connection. A client that sends a regular request
 * without starting SASL is authenticated as the user in its certificate, or otherwise as anonymous
 * if the authenticators allow it.
 */
public final class Identity {
    /** Receives the result of one SASL message. */
    @FunctionalInterface
    public interface Outcome {
        /**
         * Called when the message has been processed.
         *
         * @param answer the bytes to send to the client
         * @param refusal null if authentication succeeded or continues
         */
        void completed(byte[] answer, @Nullable Refusal refusal);
    }

    private static final Logger LOG = LoggerFactory.getLogger("io.mortise.connections");

    /**
     * The maximum session lifetime reported to clients. Larger values overflow their timers and
     * cause endless re-authentication.
     */
    private static final long MAX_REPORTED_LIFETIME_MILLIS = Integer.MAX_VALUE;

    /**
     * The time that a re-authentication may continue after expiry, so that a SCRAM client can run
     * its iterations.
     */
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
    private boolean challenged;
    private boolean expired;

    /** Creates the unauthenticated identity of a new connection. */
    public Identity(LoginRules logins, InetSocketAddress remote) {
        this.logins = logins;
        this.security = logins.security();
        this.remote = remote;
        this.host = remote.getAddress() == null ? "" : remote.getAddress().getHostAddress();
    }

    /**
     * Returns the principal, which is known before any handler other than those of SASL and
     * ApiVersions is called.
     */
    public Principal principal() {
        return Objects.requireNonNull(principal, "not authenticated");
    }

    /**
     * Returns the session lifetime before which the client must re-authenticate (KIP-368), or 0 if
     * it is unlimited.
     */
    public long lifeMillis() {
        return exchange == null ? Math.min(lifeMillis, MAX_REPORTED_LIFETIME_MILLIS) : 0;
    }

    @Nullable Principal principalIfKnown() {
        return principal;
    }

    /** Returns true if the connection is authenticated as one of the principals. */
    boolean isOneOf(Set<Principal> principals) {
        return principal != null && principals.contains(principal);
    }

    /** Returns a counter that increases when the result of {@link #may} may have changed. */
    public long rulesVersion() {
        return security.version();
    }

    /** Returns the client's address in the form that access rules use. */
    public String host() {
        return host;
    }

    /** Returns the client's socket address. */
    public InetSocketAddress remote() {
        return remote;
    }

    /**
     * Returns true if the access rules allow the operation for this client. Kafka reads whole
     * batches, so a denied part of a topic closes it to readers.
     */
    public boolean may(Operation operation, ResourceType type, String name) {
        return security.allowed(principal(), host, operation, type, name)
                && (operation != Operation.READ
                        || type != ResourceType.TOPIC
                        || deniedKeys(operation, name) == null);
    }

    /** Returns a test for the keys in a topic that are denied, or null if there are none. */
    public @Nullable Predicate<byte[]> deniedKeys(Operation operation, String topic) {
        return security.deniedKeys(principal(), host, operation, topic);
    }

    /** Reports a denied operation to the operator. */
    public void refused(Operation operation, ResourceType type, String name) {
        security.refused(principal(), host, operation, type, name);
    }

    /** Returns the names of the offered SASL mechanisms. */
    public List<String> mechanisms() {
        return logins.mechanisms().offered();
    }

    /** Starts a SASL exchange. Returns false if the mechanism is not offered. */
    public boolean chooseMechanism(
            KafkaConnection connection, String mechanism, boolean rawTokensFollow) {
        var client =
                new SaslClient(security, "kafka", "", remote, gone(connection), connection.loop());
        exchange = logins.mechanisms().begin(mechanism, client, connection.connection().origin());
        rawToken = exchange != null && rawTokensFollow;
        return exchange != null;
    }

    private static BooleanSupplier gone(KafkaConnection connection) {
        return () -> !connection.connection().channel().isActive();
    }

    /** Returns true if a SASL exchange is in progress. */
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
        CertificateLogin login = connection.connection().certificateLogin();
        if (login != null) {
            security.identify(
                    login,
                    new Credentials(null, null, "", "kafka", remote),
                    connection.loop(),
                    (admission, refusal) -> withoutSasl(connection, admission, refusal));
            return;
        }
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
                                "kafka client at {}: user '{}' from its certificate was not"
                                        + " accepted; trying anonymous access",
                                remote,
                                user);
                        asAnonymous(connection);
                    } else {
                        withoutSasl(connection, admission, null);
                    }
                });
    }

    /** Accepts the principal of a client that a broker node has authenticated. */
    public void acceptForwarded(KafkaConnection connection, Principal forwarded) {
        admitted(connection, new Admission(forwarded, Admission.UNLIMITED));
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

    /**
     * Handles a SASL message after handshake version 0, where messages and responses are frames
     * without a header.
     */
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
     * Handles a message of the selected mechanism on the event loop. The connection is paused
     * meanwhile, and stays paused after a refusal; the caller must then close it.
     *
     * @param outcome called once on the event loop, unless the connection is closed
     */
    public void authenticate(KafkaConnection connection, byte[] message, Outcome outcome) {
        connection.stall();
        Objects.requireNonNull(exchange).respond(message, new Step(connection, outcome));
    }

    /** Applies the result of one SASL message to the connection. */
    private final class Step implements SaslExchange.Next {
        private final KafkaConnection connection;
        private final Outcome outcome;

        Step(KafkaConnection connection, Outcome outcome) {
            this.connection = connection;
            this.outcome = outcome;
        }

        @Override
        public void challenge(byte[] challenge) {
            if (!challenged) { // A slow client may take seconds for SCRAM's iterations.
                challenged = true;
                connection.connection().extendFirstFrameTimeout();
            }
            outcome.completed(challenge, null);
            connection.loop().execute(connection::resume); // after the current request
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
            if (refusal.remedy() == Remedy.RETRY_LATER) {
                // Clients retry after a disconnect, but give up after a failed authentication.
                connection.fail(refusal.message());
            } else if (!connection.closed()) {
                outcome.completed(new byte[0], refusal);
            }
        }
    }

    /**
     * Applies a first authentication, or a re-authentication as the same user. Returns the refusal,
     * or null on success.
     */
    private @Nullable Refusal admitted(KafkaConnection connection, Admission admission) {
        Principal accepted = admission.principal();
        if (principal != null && !principal.anonymous() && !principal.equals(accepted)) {
            return new Refusal(
                    Reason.BAD_CREDENTIALS,
                    "the connection is authenticated as '"
                            + principal.name()
                            + "' and cannot re-authenticate as another user");
        }
        Refusal overQuota = connection.tenantThrottle().enter(accepted.tenant());
        if (overQuota != null) {
            return overQuota;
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

    /**
     * Closes the connection when its credential expires. A re-authentication in progress may
     * finish, but other requests are refused.
     */
    private void expire(KafkaConnection connection) {
        if (exchange == null || expired) {
            connection.fail("the client's credential has expired");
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
