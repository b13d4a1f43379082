// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.connections.OpenConnection;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.traffic.Traffic.Event;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The state of a client connection that both versions of AMQP share: its login, limits and life
 * cycle. Confined to its event loop.
 */
@SuppressWarnings("this-escape") // the gate, the memory and the loop only store the reference
public abstract class AmqpConnection extends OpenConnection {
    /** The pause reason while a method's asynchronous work is running. */
    public static final int WORKING = 1;

    /** The pause reason while a message waits for memory. */
    static final int RESERVING = 8;

    /** The pause reason after a basic.get that has overdrawn the tenant's consume rate. */
    static final int GETTING = 16;

    private static final Logger LOG = LoggerFactory.getLogger(AmqpConnection.class);
    private static final int CLOSE_SECONDS = 10;

    /** The seconds that a client has to read the close reason if its reply cannot be decoded. */
    private static final int LOST_SECONDS = 2;

    private final ConnectionLoop loop;
    private final Events events;
    private final String host;
    private final PublishGate gate = new PublishGate(this);
    private final ConnectionMemory memory;
    private State state = State.HEADER;
    private String userName = "";
    private @Nullable Principal login;
    private @Nullable Principal principal;
    private FieldTable properties = FieldTable.EMPTY;
    private String mechanism = "";
    private final long connectedAtMillis;
    private @Nullable Publisher publisher;
    private @Nullable Registration seat;
    private ConnectionQuota quota;
    private String virtualHost = "";
    private int maxChannels;
    private int maxFrameBytes = AmqpSettings.MIN_FRAME_BYTES;
    private int heartbeatSeconds;
    private final PendingWork underWay = new PendingWork();
    private int secondsSinceRead;
    private int secondsClosing;
    private boolean gone;
    private boolean revoked;
    private long receivedBytes;
    private long reads;
    private int patienceSeconds = CLOSE_SECONDS;
    private int nextSecondTick;
    private long entranceVersion = -1;
    private long consumersVersion = -1;

    /** Callbacks to the connection's handler. */
    public interface Events {
        /** Called when reading resumes, to process the buffered bytes. */
        void readable();

        /** Called when the connection has ended or is closing, to release its resources. */
        void ended();

        /** Called twice a second while the connection is open, to end what is no longer allowed. */
        void checkRights();
    }

    protected AmqpConnection(Connection connection, ConnectionLoop loop, Events events) {
        super(connection, loop);
        this.loop = loop;
        this.events = events;
        InetSocketAddress remote = connection.remote();
        this.host =
                remote.getAddress() == null
                        ? remote.getHostString()
                        : remote.getAddress().getHostAddress();
        this.connectedAtMillis = loop.clock().wallMillis();

        this.memory = new ConnectionMemory(this, loop.usage().memory(), loop.usage().overdraft());
        this.quota = new ConnectionQuota(this, ClientQuota.NONE);
        loop.add(this);
        nextSecondTick = loop.wheel().now() + ConnectionLoop.TICKS_PER_SECOND;
        loop.wheel().schedule(this, loop.wheel().now() + 1);
    }

    /** The lifecycle states of a connection. */
    public enum State {
        /** No protocol header yet. */
        HEADER,
        /** Waits for the credentials. */
        STARTING,
        /** The credentials are being verified. */
        AUTHENTICATING,
        /** Waits for the client's limits. */
        TUNING,
        /** Waits for connection.open, or for the broker to become ready. */
        OPENING,
        OPEN,
        /** Has sent connection.close and waits for close-ok. */
        CLOSING,
        /** Closed. Further bytes are discarded. */
        CLOSED
    }

    public ConnectionLoop loop() {
        return loop;
    }

    public State state() {
        return state;
    }

    public boolean isOpen() {
        return state == State.OPEN;
    }

    /** Returns true if frames may be processed now. */
    public boolean accepts() {
        return state != State.CLOSED && !isPausedFor(WORKING | RESERVING | GETTING);
    }

    /** Returns the gate that applies backpressure to publishing. */
    public PublishGate gate() {
        return gate;
    }

    /** Returns the connection's share of the broker's memory budget. */
    public ConnectionMemory memory() {
        return memory;
    }

    /** The peer's address. */
    public InetSocketAddress remote() {
        return connection().remote();
    }

    /** Returns true if the socket is still connected. Thread-safe. */
    public boolean isConnected() {
        return connection().channel().isActive();
    }

    /** Returns the peer's address as used in access rules. */
    public String host() {
        return host;
    }

    /** Returns true if the connection uses TLS. */
    public boolean isEncrypted() {
        return connection().encrypted();
    }

    /** Returns the client's TLS certificate, or null. */
    public @Nullable X509Certificate certificate() {
        return connection().certificate();
    }

    /** Returns the properties with which the client describes itself. */
    public FieldTable properties() {
        return properties;
    }

    /** Returns the SASL mechanism that the client used. */
    public String mechanism() {
        return mechanism;
    }

    /** Returns the connection time in milliseconds since the epoch. */
    public long connectedAtMillis() {
        return connectedAtMillis;
    }

    /**
     * Returns the connection name in RabbitMQ's format: {@code 127.0.0.1:50000 -> 127.0.0.1:5672}.
     */
    public String name() {
        return text(remote()) + " -> " + text(local());
    }

    /** Returns the client's identity for tracing spans. The connection must be open. */
    public Tracing.Peer peer() {
        return new Tracing.Peer("amqp", principal().tenant(), name(), host());
    }

    /** The address that the peer reached. */
    public InetSocketAddress local() {
        return connection().channel().localAddress() instanceof InetSocketAddress address
                ? address
                : remote();
    }

    private static String text(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    /** Returns the principal that logged in. */
    public Principal login() {
        return Objects.requireNonNull(login);
    }

    /** Returns the principal that the client acts as, whose tenant may differ from the login's. */
    public Principal principal() {
        return Objects.requireNonNull(principal);
    }

    /** The name that the client logged in with. */
    public String userName() {
        return userName;
    }

    /** The virtual host, once open. */
    public String virtualHost() {
        return virtualHost;
    }

    /** Returns the connection's publisher. The connection must be open. */
    public Publisher publisher() {
        return Objects.requireNonNull(publisher);
    }

    /** Returns the client's work that is not yet visible in the queues. */
    public PendingWork underWay() {
        return underWay;
    }

    /**
     * Counts a message that was just written against the memory, the tenant's rate and the
     * statistics.
     *
     * @param bytes the size of its properties and body
     */
    public void delivered(StoredMessage message, long bytes) {
        int bodyBytes = message.payload().readableBytes();
        memory.delivered(bodyBytes);
        if (quota.isLimited()) {
            quota.delivered(bytes);
        }
        loop.countDelivery();
        connection().meter().delivered(message.address(), bodyBytes);
    }

    // Rights

    /**
     * Returns the version of the rules that last admitted the client to its virtual host, or -1.
     */
    public long entranceVersion() {
        return entranceVersion;
    }

    public void entranceChecked(long rulesVersion) {
        entranceVersion = rulesVersion;
    }

    /** Returns the version of the rules against which all consumers were last checked, or -1. */
    public long consumersVersion() {
        return consumersVersion;
    }

    public void consumersChecked(long rulesVersion) {
        consumersVersion = rulesVersion;
    }

    // The handshake

    /** Records that the protocol header was accepted. */
    public void starting() {
        state = State.STARTING;
    }

    /** Stores the client properties and the SASL mechanism. */
    public void introduced(FieldTable clientProperties, String saslMechanism) {
        properties = clientProperties;
        mechanism = saslMechanism;
    }

    /** Records that authentication has started. */
    public void authenticating() {
        state = State.AUTHENTICATING;
    }

    /** Records a successful authentication. */
    public void authenticated(String loginName, Admission admission) {
        state = State.TUNING;
        userName = loginName;
        loop.traffic().count(Event.LOGGED_IN);
        login = admission.principal();
        principal = login;
        renewed(admission);
        FieldValue given = properties.get("connection_name");
        connection().identified(given == null ? "" : String.valueOf(given.value()), login);
        connection().established();
    }

    /** Sets the login's expiry from the admission. */
    public void renewed(Admission admission) {
        admit(admission, this::expired);
    }

    private void expired() {
        String text = "the credential of user '" + userName + "' has expired";
        close(new AmqpException(ReplyCode.NOT_ALLOWED, text));
    }

    /** Applies the negotiated limits. */
    public void tuned(int channelMax, int frameMax, int heartbeat) {
        state = State.OPENING;
        maxChannels = channelMax;
        maxFrameBytes = frameMax;
        heartbeatSeconds = heartbeat;
    }

    /** Stores the registration that counts this connection against its limits until it closes. */
    public void counted(Registration counted) {
        seat = counted;
    }

    /** Stores the quota that counts this connection against its tenant's until it closes. */
    public void limitedBy(ClientQuota counted) {
        quota = new ConnectionQuota(this, counted);
    }

    public ConnectionQuota quota() {
        return quota;
    }

    /** Sets the principal that the client acts as in the requested virtual host. */
    public void entered(Principal known) {
        principal = known;
    }

    /** connection.open was granted. */
    public void opened(String name, Publisher messages) {
        state = State.OPEN;
        loop.traffic().count(Event.CONNECTION_OPENED);
        virtualHost = name;
        publisher = messages;
    }

    /** Returns the negotiated maximum number of channels. */
    public int maxChannels() {
        return maxChannels;
    }

    /** Returns the negotiated heartbeat interval, or 0 if heartbeats are disabled. */
    public int heartbeatSeconds() {
        return heartbeatSeconds;
    }

    /** The largest frame that either side sends. */
    public int maxFrameBytes() {
        return maxFrameBytes;
    }

    // The version's part

    /** Returns the protocol's name and version, as RabbitMQ's management API has them. */
    public abstract String protocol();

    /** Returns the channels of AMQP 0-9-1. */
    public List<ClientChannel> channels() {
        return List.of();
    }

    /** Describes the consumers, including those of basic.get that hold messages. */
    public abstract List<ConsumerState> consumers();

    /** Returns the number of deliveries that the client has not settled. */
    public abstract int unsettledCount();

    /** Resumes the consumers that declined a message. */
    public abstract void resumeConsumers();

    /** Stops the client from publishing. May be called repeatedly. */
    protected abstract void holdPublishers();

    /** Ends {@link #holdPublishers}, if it applies. */
    protected abstract void releasePublishers();

    /** Called when publishers have been held for some time. */
    protected void reportBlocked(String reason) {}

    /** Called once a second while heartbeats are enabled. */
    protected void keepAlive() {}

    // Reading

    /**
     * Resumes reading after {@linkplain #WORKING asynchronous work} has completed.
     *
     * @param next runs before anything else is read, and may pause reading again
     */
    public void resume(Runnable next) {
        dropPause(WORKING);
        try {
            next.run();
        } finally {
            readOn();
        }
    }

    @Override
    protected void readOn() {
        if (state != State.CLOSED) {
            super.readOn();
        }
        if (accepts()) {
            events.readable();
        }
    }

    /** Applies backpressure, if needed, after a series of reads. */
    public void readEnded() {
        gate.readEnded();
        checkPressure();
    }

    /** Resumes reading and delivering if the socket accepts writes again. */
    public void writabilityChanged() {
        if (outbox().isWritable()) {
            unpause(WRITING);
            resumeConsumers();
        }
    }

    /** Records that bytes were received. */
    public void touch(int bytes) {
        receivedBytes += bytes;
        loop.countReceived(bytes);
        reads++;
        secondsSinceRead = 0;
    }

    /** Returns the total number of bytes received. */
    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns the number of socket reads. */
    public long reads() {
        return reads;
    }

    /** Returns true if reading is paused by publish backpressure or a wait for memory. */
    public boolean isHeldBack() {
        return isPausedFor(PUBLISHING | RESERVING);
    }

    // Closing

    /** Sends the reason for closing, and waits for the client's answer. */
    public abstract void close(AmqpException why);

    /**
     * Sends the closing frame and releases the connection's resources, unless it is closing
     * already.
     */
    protected final void beginClose(String reason, Runnable sendFrame) {
        if (state == State.CLOSING || state == State.CLOSED) {
            return;
        }
        closing(reason);
        sendFrame.run();
        state = State.CLOSING;
        events.ended();
        unpause(WORKING | RESERVING | GETTING);
    }

    /** Returns true if the connection is closed because its user was deleted or changed. */
    public boolean isRevoked() {
        return revoked;
    }

    /** Answers an unsupported protocol header with the supported one, and closes the connection. */
    public void refuseHeader(byte[] header) {
        closing("the client sent an unsupported protocol header");
        outbox().reserve(header.length).writeBytes(header);
        finish();
    }

    /** Shortens the close timeout, because further input can no longer be split into frames. */
    public void framingLost() {
        patienceSeconds = LOST_SECONDS;
    }

    /** Closes the socket after the pending writes. */
    public void finish() {
        if (state == State.CLOSED) {
            return;
        }
        boolean told = state == State.CLOSING;
        state = State.CLOSED;
        if (!told) {
            events.ended();
        }
        outbox().finish();
    }

    /** Closes the socket after an exception in the Netty pipeline. */
    public void abort(Throwable cause) {
        closing(cause.toString());
        if (!(cause instanceof IOException)) {
            loop.counters().failures().add(1);
            connection().reportInternalError(cause);
            LOG.error("Closing {} after an unexpected error", this, cause);
        }
        connection().channel().close();
    }

    /** Reports an unexpected failure to the Netty pipeline. */
    public void broken(Throwable failure) {
        connection().channel().pipeline().fireExceptionCaught(failure);
    }

    /** Releases the connection's state after its socket has closed. */
    public void closed() {
        closing("the socket was closed without connection.close");
        if (state != State.CLOSED && state != State.CLOSING) {
            state = State.CLOSED;
            events.ended();
        }
        state = State.CLOSED;
        if (!virtualHost.isEmpty() && !gone) {
            gone = true;
            loop.traffic().count(Event.CONNECTION_CLOSED);
        }
        forgetExpiry();
        outbox().release();
        loop.remove(this);
    }

    @Override
    protected void revoke(Set<Principal> principals) {
        if (login != null && principals.contains(login)) {
            revoked = true;
            String text = "user '" + userName + "' was deleted or its password was changed";
            close(new AmqpException(ReplyCode.CONNECTION_FORCED, text));
        }
    }

    /** Closes the publisher and releases the connection's count against the connection limits. */
    public void leave() {
        if (publisher != null) {
            publisher.close();
            publisher = null;
        }
        quota.close();
        if (seat != null) {
            seat.close();
            seat = null;
        }
    }

    @Override
    protected int due(int now) {
        if (isOpen()) {
            events.checkRights();
        }
        if (now - nextSecondTick >= 0) {
            nextSecondTick = now + ConnectionLoop.TICKS_PER_SECOND;
            tick();
        }
        return now + 1;
    }

    /** Checks timeouts and sends heartbeats. Called once a second. */
    private void tick() {
        secondsSinceRead++;

        if (state == State.CLOSING || state == State.CLOSED) {
            if (++secondsClosing > patienceSeconds) {
                connection().channel().close();
            }
            return;
        }
        gate.tick();
        if (memory.tick()) {
            close(ConnectionMemory.stallError());
            return;
        }
        if (heartbeatSeconds == 0) {
            return;
        }
        keepAlive();
        if (!isPaused() && secondsSinceRead > 2 * heartbeatSeconds) {
            loop.counters().heartbeatTimeouts().add(1);
            closing("no data received for two heartbeat intervals of " + heartbeatSeconds + " s");
            connection().channel().close(); // like RabbitMQ, send no close to a dead peer
        }
    }

    @Override
    public String toString() {
        return "amqp client '" + printable(userName) + "' at " + remote();
    }
}
