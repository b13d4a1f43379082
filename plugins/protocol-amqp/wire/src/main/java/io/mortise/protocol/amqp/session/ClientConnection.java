// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.connections.OpenConnection;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ConnectionClose;
import io.mortise.protocol.amqp.codec.method.ConnectionCloseOk;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.traffic.Traffic.Event;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** State of one client's connection. On its loop. */
public final class ClientConnection extends OpenConnection {
    /** Nothing more is read until what a method asked for is done. */
    public static final int WORKING = 1;

    /** Nothing more is read until there is memory for a message. */
    static final int RESERVING = 8;

    private static final int CLOSE_SECONDS = 10;

    /** Time to read why, for a client whose own answer cannot be read any more. */
    private static final int LOST_SECONDS = 2;

    private final ConnectionLoop loop;
    private final FrameWriter frames;
    private final Events events;
    private final String host;
    private final PublishGate gate = new PublishGate(this);
    private final ConnectionMemory memory;
    private final IntObjectMap<ClientChannel> channels = new IntObjectHashMap<>();
    private State state = State.HEADER;
    private Set<String> capabilities = Set.of();
    private String userName = "";
    private @Nullable Principal login;
    private @Nullable Principal principal;
    private FieldTable properties = FieldTable.EMPTY;
    private String mechanism = "";
    private final long connectedAtMillis;
    private @Nullable Publisher publisher;
    private @Nullable Registration seat;
    private String virtualHost = "";
    private int maxChannels;
    private int maxFrameBytes = AmqpSettings.MIN_FRAME_BYTES;
    private int heartbeatSeconds;
    private final UnderWay underWay = new UnderWay();
    private final List<ClientChannel> confirming = new ArrayList<>();
    private int secondsSinceRead;
    private int secondsSinceWrite;
    private int secondsClosing;
    private boolean gone;
    private long receivedBytes;
    private long reads;
    private int patienceSeconds = CLOSE_SECONDS;

    /** What the connection's handler hears. */
    public interface Events {
        /** Reading goes on: what was kept is to be looked at. */
        void readable();

        /** The connection has ended, or is about to: everything that it holds is to be let go. */
        void ended();
    }

    public ClientConnection(Connection connection, ConnectionLoop loop, Events events) {
        super(connection, loop);
        this.loop = loop;
        this.events = events;
        InetSocketAddress remote = connection.remote();
        this.host =
                remote.getAddress() == null
                        ? remote.getHostString()
                        : remote.getAddress().getHostAddress();
        this.connectedAtMillis = loop.clock().wallMillis();
        this.frames = new FrameWriter(outbox());
        this.memory = new ConnectionMemory(this, loop.usage().memory(), loop.usage().overdraft());
        loop.add(this);
        loop.wheel().schedule(this, loop.wheel().now() + ConnectionLoop.TICKS_PER_SECOND);
    }

    /** How far a connection is. */
    public enum State {
        /** No protocol header yet. */
        HEADER,
        /** Waits for connection.start-ok. */
        STARTING,
        /** Credentials are being judged. */
        AUTHENTICATING,
        /** Waits for connection.tune-ok. */
        TUNING,
        /** Waits for connection.open, or for what it needs. */
        OPENING,
        OPEN,
        /** Said goodbye: waits for the other side's. */
        CLOSING,
        /** Ended; bytes that still come are thrown away. */
        CLOSED
    }

    public ConnectionLoop loop() {
        return loop;
    }

    /** Writes frames to the client. */
    public FrameWriter frames() {
        return frames;
    }

    public State state() {
        return state;
    }

    public boolean isOpen() {
        return state == State.OPEN;
    }

    /** Whether frames are to be looked at now. */
    public boolean accepts() {
        return state != State.CLOSED && !isPausedFor(WORKING | RESERVING);
    }

    /** Whether it may publish. */
    public PublishGate gate() {
        return gate;
    }

    /** Its share of the broker's memory budget. */
    public ConnectionMemory memory() {
        return memory;
    }

    /** The peer's address. */
    public InetSocketAddress remote() {
        return connection().remote();
    }

    /** Whether the client has not left. Any thread. */
    public boolean isConnected() {
        return connection().channel().isActive();
    }

    /** The peer's address, as rules name it. */
    public String host() {
        return host;
    }

    /** Whether the bytes come over TLS. */
    public boolean isEncrypted() {
        return connection().encrypted();
    }

    /** What the client showed over TLS, or null. */
    public @Nullable X509Certificate certificate() {
        return connection().certificate();
    }

    /** Whether the client says that it understands it. */
    public boolean isCapableOf(String capability) {
        return capabilities.contains(capability);
    }

    /** What the client tells of itself. */
    public FieldTable properties() {
        return properties;
    }

    /** How the client showed who it is. */
    public String mechanism() {
        return mechanism;
    }

    /** When it came, in milliseconds since 1970. */
    public long connectedAtMillis() {
        return connectedAtMillis;
    }

    /** RabbitMQ's name for it: {@code 127.0.0.1:50000 -> 127.0.0.1:5672}. */
    public String name() {
        return text(remote()) + " -> " + text(local());
    }

    /** The client as spans name it, once it is open. */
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

    /** Whether the bytes come over TLS. */
    public boolean encrypted() {
        return connection().encrypted();
    }

    /** Who logged in. */
    public Principal login() {
        return Objects.requireNonNull(login);
    }

    /** Who the client acts for, once it is known: in another virtual host than the user's, too. */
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

    /** What takes its messages, while open. */
    public Publisher publisher() {
        return Objects.requireNonNull(publisher);
    }

    /** Its messages on their way into the log. */
    public UnderWay underWay() {
        return underWay;
    }

    // The handshake

    /** The header was good. */
    public void starting() {
        state = State.STARTING;
    }

    /** connection.start-ok said who the client is. */
    public void introduced(FieldTable clientProperties, String saslMechanism) {
        properties = clientProperties;
        mechanism = saslMechanism;
    }

    /** connection.start-ok came. */
    public void authenticating(Set<String> clientCapabilities) {
        state = State.AUTHENTICATING;
        capabilities = clientCapabilities;
    }

    /** The authenticators know who the client is. */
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

    /** The login holds for as long as this says. */
    public void renewed(Admission admission) {
        admit(admission, this::expired);
    }

    private void expired() {
        String text = "the credential of user '" + userName + "' has expired";
        close(new AmqpException(ReplyCode.NOT_ALLOWED, text), null);
    }

    /** connection.tune-ok came. */
    public void tuned(int channelMax, int frameMax, int heartbeat) {
        state = State.OPENING;
        maxChannels = channelMax;
        maxFrameBytes = frameMax;
        heartbeatSeconds = heartbeat;
        frames.limit(frameMax);
    }

    /** What counts it; closed with it. */
    public void counted(Registration counted) {
        seat = counted;
    }

    /** The client is known so in the virtual host that it asked for. */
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

    /** Channels that it may open. */
    public int maxChannels() {
        return maxChannels;
    }

    /** What was agreed; 0: none. */
    public int heartbeatSeconds() {
        return heartbeatSeconds;
    }

    /** The largest frame that either side sends. */
    public int maxFrameBytes() {
        return maxFrameBytes;
    }

    // Channels

    /** The channel of that number, made for its first frame. */
    public ClientChannel channel(int number) {
        ClientChannel channel = channels.get(number);
        if (channel == null) {
            if (channels.size() >= maxChannels) {
                throw new AmqpException(
                        ReplyCode.NOT_ALLOWED,
                        "number of channels opened ("
                                + channels.size()
                                + ") has reached the negotiated channel_max ("
                                + maxChannels
                                + ")");
            }
            channel = new ClientChannel(this, number);
            channels.put(number, channel);
        }
        return channel;
    }

    int channelCount() {
        return channels.size();
    }

    /** All channels. */
    public List<ClientChannel> channels() {
        return List.copyOf(channels.values());
    }

    /** The channel is closed on both sides: its number may be used again. */
    public void forget(ClientChannel channel) {
        channels.remove(channel.number());
    }

    // Reading

    /**
     * What was {@linkplain #WORKING waited for} is done.
     *
     * @param next what is to be done before anything else is read; may wait again
     */
    public void goOn(Runnable next) {
        dropPause(WORKING);
        try {
            next.run();
        } finally {
            resumeReading();
        }
    }

    @Override
    protected void resumeReading() {
        if (state != State.CLOSED) {
            super.resumeReading();
        }
        if (accepts()) {
            events.readable();
        }
    }

    /** Something came. */
    public void touch(int bytes) {
        receivedBytes += bytes;
        loop.countReceived(bytes);
        reads++;
        secondsSinceRead = 0;
    }

    /** Bytes that came. */
    public long receivedBytes() {
        return receivedBytes;
    }

    /** How often something came. */
    public long reads() {
        return reads;
    }

    /** Whether it publishes more than the broker takes now, or is not read from for that. */
    public boolean isHeldBack() {
        return isPausedFor(PUBLISHING | RESERVING);
    }

    // The end

    /** Writes the answer to a header that is not ours, and closes. */
    public void refuseHeader(byte[] header) {
        closing("it speaks another protocol");
        frames.bytes(header);
        finish();
    }

    /** Sends connection.close and waits for its answer. */
    public void close(AmqpException why, @Nullable Method cause) {
        if (state == State.CLOSING || state == State.CLOSED) {
            return;
        }
        closing(why.replyText());
        int code = cause == null ? 0 : cause.code();
        Method close =
                new ConnectionClose(why.code().code(), why.replyText(), code >>> 16, code & 0xFFFF);
        frames.method(0, close);
        state = State.CLOSING;
        events.ended();
        unpause(WORKING | RESERVING);
    }

    /** What the client sends from now on cannot be told from garbage: it has little time left. */
    public void outOfStep() {
        patienceSeconds = LOST_SECONDS;
    }

    /** Answers connection.close and closes the socket behind it. */
    public void closedByPeer() {
        closing("connection.close came");
        frames.method(0, new ConnectionCloseOk());
        finish();
    }

    /** Closes the socket behind what is written already. */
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

    /** Something failed that should not: the pipeline hears of it. */
    public void broken(Throwable failure) {
        connection().channel().pipeline().fireExceptionCaught(failure);
    }

    /** The socket is closed. */
    public void closed() {
        closing("the socket ended without connection.close");
        if (state != State.CLOSED && state != State.CLOSING) {
            state = State.CLOSED;
            events.ended();
        }
        state = State.CLOSED;
        if (!virtualHost.isEmpty() && !gone) {
            gone = true;
            loop.traffic().count(Event.CONNECTION_CLOSED);
        }
        cancelExpiry();
        outbox().release();
        loop.remove(this);
    }

    @Override
    protected void revoke(Set<Principal> principals) {
        if (login != null && principals.contains(login)) {
            String text = "user '" + userName + "' was removed or has another password";
            close(new AmqpException(ReplyCode.CONNECTION_FORCED, text), null);
        }
    }

    /** Publishes nothing more, and gives up its place among the user's connections. */
    public void leave() {
        if (publisher != null) {
            publisher.close();
            publisher = null;
        }
        if (seat != null) {
            seat.close();
            seat = null;
        }
    }

    /** A channel has messages to confirm. */
    void confirmLater(ClientChannel channel) {
        confirming.add(channel);
        endTurnLater();
    }

    @Override
    protected void lastWrites() {
        if (state != State.CLOSED) {
            for (int i = 0; i < confirming.size(); i++) {
                confirming.get(i).confirm();
            }
            secondsSinceWrite = 0;
        }
        confirming.clear();
    }

    @Override
    protected int due(int now) {
        tick();
        return now + ConnectionLoop.TICKS_PER_SECOND;
    }

    /** A second went by. */
    private void tick() {
        secondsSinceRead++;
        secondsSinceWrite++;
        if (state == State.CLOSING || state == State.CLOSED) {
            if (++secondsClosing > patienceSeconds) {
                connection().channel().close();
            }
            return;
        }
        gate.tick();
        if (memory.tick()) {
            close(ConnectionMemory.stallError(), null);
            return;
        }
        if (heartbeatSeconds == 0) {
            return;
        }
        if (secondsSinceWrite * 2 >= heartbeatSeconds) {
            frames.heartbeat();
        }
        if (!isPaused() && secondsSinceRead > 2 * heartbeatSeconds) {
            loop.counters().heartbeatTimeouts().add(1);
            closing("nothing came for two heartbeats of " + heartbeatSeconds + " s");
            connection().channel().close(); // as RabbitMQ: nobody listens there any more
        }
    }

    @Override
    public String toString() {
        return "amqp client '" + printable(userName) + "' at " + remote();
    }
}
