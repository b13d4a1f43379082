// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Accepts clients on a passive node of a cluster, and relays each connection to the active node. It
 * terminates the PROXY protocol and TLS, and knows no protocol. A connection waits while there is
 * no active node, and is closed when that node changes. Thread-safe.
 */
public final class ConnectionRelay implements AutoCloseable {
    /** Each relayed connection takes one of the machine's ports for outgoing connections. */
    static final int MAX_CONNECTIONS = 25_000;

    static final String NAME = "relay";

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionRelay.class);

    // The limits of the TLS handshakes that the active node does for this node at a time. They do
    // not grow with the event loops, because that node's peer link accepts few connections.
    private static final int MAX_RELAY_ATTEMPTS = 8;
    private static final int MAX_FORWARD_ATTEMPTS = 4;

    private static final long WAIT_SECONDS = 10;
    private static final long ADMIN_WAIT_SECONDS = 3;

    /** The first bytes of the HTTP/1 methods. */
    private static final List<String> HTTP_PREFIXES =
            List.of("GET ", "HEAD", "POST", "PUT ", "PATC", "DELE", "OPTI");

    private static final int HTTP_PREFIX_BYTES = 4;
    private static final long RETRY_MILLIS = 50;
    private static final int MAX_WARNINGS = 100;
    private static final WriteBufferWaterMark BUFFERED_BYTES =
            new WriteBufferWaterMark(16 << 10, 64 << 10);

    private volatile int nodeId;
    private final Listeners listeners;
    private final PluginListeners loops;
    private final AtomicInteger open = new AtomicInteger();
    private final Set<Client> relayed = ConcurrentHashMap.newKeySet();
    private final AttemptSlots relayAttempts = new AttemptSlots(MAX_RELAY_ATTEMPTS);
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();
    private final Set<ForwardedConnection> forwarded = ConcurrentHashMap.newKeySet();
    private final AttemptSlots forwardAttempts = new AttemptSlots(MAX_FORWARD_ATTEMPTS);
    private volatile @Nullable RelayTarget target;
    private volatile Map<String, String> greetings = Map.of();

    public ConnectionRelay(int nodeId, Listeners listeners, int eventLoops) {
        this.nodeId = nodeId;
        this.listeners = listeners;
        this.loops = listeners.open(NAME, eventLoops, ConnectionRelay.class.getClassLoader());
        loops.startLoops();
    }

    /**
     * Opens this node's listeners of the given protocols, and closes those of other protocols. A
     * listener that cannot be opened is logged once, and tried again by the next call. May block.
     *
     * @param served those of the protocols that run on this node
     */
    public void listen(List<ListenerSpec> protocols, Set<String> served) {
        listeners
                .relay(this, protocols, served)
                .forEach(it -> warn("Cannot relay: " + it.message()));
    }

    /**
     * Stops accepting, because this node's own plugins are about to listen. New connections wait in
     * the ports' backlogs until a plugin has claimed their port or the result is closed.
     */
    public Registration handOverPorts() {
        return listeners.endRelay();
    }

    /** Sets the active node, or null for none, and closes the connections to any other. */
    public void relayTo(@Nullable RelayTarget active) {
        target = active;
        relayed.forEach(it -> it.channel.eventLoop().execute(it::targetChanged));
        forwarded.forEach(ForwardedConnection::targetChanged);
    }

    /** Sets the active node's {@linkplain Listeners#greetings greetings}. */
    public void greetWith(Map<String, String> byListener) {
        greetings = Map.copyOf(byListener);
    }

    private byte[] greeting(List<Endpoint> ofPort) {
        String encoded = ofPort.size() == 1 ? greetings.get(ofPort.getFirst().listener()) : null;
        return encoded == null ? Entrance.NO_GREETING : Base64.getDecoder().decode(encoded);
    }

    /** Sets the id of a broker node, which changes with its lease. */
    public void identify(int id) {
        nodeId = id;
    }

    /** Returns the number of connections to the active node. */
    public int connections() {
        return open.get() + forwarded.size();
    }

    /** See {@link io.mortise.spi.protocol.StatelessProtocolContext#forward}. */
    public void forward(Connection client, Principal principal, Consumer<Channel> connected) {
        var connection =
                new ForwardedConnection(
                        client.channel(),
                        listeners.transport(),
                        forwardAttempts,
                        () -> target,
                        connected);
        List<Endpoint> endpoints = endpointsOf(client);
        if (endpoints.isEmpty()
                || !(client.channel().localAddress() instanceof InetSocketAddress reached)) {
            connection.refuse("its listener is closing");
        } else if (connections() >= MAX_CONNECTIONS) {
            connection.refuse(
                    "this node has " + MAX_CONNECTIONS + " connections to the active one");
        } else {
            forwarded.add(connection);
            client.channel().closeFuture().addListener(_ -> forwarded.remove(connection));
            connection.open(
                    new RelayHeader(
                            nodeId,
                            endpoints,
                            client.remote(),
                            reached,
                            client.encrypted(),
                            client.certificate(),
                            new byte[0],
                            principal));
        }
    }

    private List<Endpoint> endpointsOf(Connection client) {
        return listeners.endpoints().stream()
                .filter(each -> each.listener().equals(client.listener()))
                .toList();
    }

    private void warn(String message) {
        if (warnings.size() < MAX_WARNINGS && warnings.add(message)) {
            LOG.warn(message);
        }
    }

    /**
     * What the relay needs for a connection of the admin plugin.
     *
     * @param tokenDigest the digest of this node's admin token
     * @param errorResponse returns the response that tells a client why it is not relayed
     */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    public record AdminOptions(byte[] tokenDigest, Function<String, byte[]> errorResponse) {}

    /**
     * Takes over a connection that the admin plugin has accepted. Called on its event loop. Such
     * connections are limited by their listener's {@code maxConnections}.
     *
     * @param received the bytes that the plugin has read; taken
     */
    public void takeOver(Connection connection, ByteBuf received, AdminOptions options) {
        var accepted = (AcceptedConnection) connection;
        Channel channel = accepted.channel();
        List<Endpoint> endpoints = endpointsOf(accepted);
        if (endpoints.isEmpty()) { // The listener is closing.
            received.release();
            var _ = channel.close();
            return;
        }
        channel.config().setAutoRead(false).setWriteBufferWaterMark(BUFFERED_BYTES);
        var held = new HeldBytes();
        ChannelHandlerContext waiting = channel.pipeline().addLast(held).context(held);
        held.channelRead(waiting, received);
        accepted.leave();
        ReadBuffers buffers = accepted.arrival().buffers();
        held.move(
                waiting, loops, () -> new Client(channel, endpoints, buffers, options).begin(null));
    }

    /**
     * Takes over an accepted channel that has no event loop yet. Called on the accepting loop.
     *
     * @param sharing the admin plugin's claim if it shares the port, and so receives the HTTP
     *     clients; otherwise null
     */
    void take(
            Channel channel, Entrance entrance, List<Endpoint> endpoints, @Nullable Claim sharing) {
        if (open.incrementAndGet() > MAX_CONNECTIONS) {
            open.decrementAndGet();
            ConnectionCloseLog.log(
                    channel,
                    "this node relays " + MAX_CONNECTIONS + " connections, which is the limit");
            channel.unsafe().closeForcibly();
            return;
        }
        channel.closeFuture().addListener(_ -> open.decrementAndGet());
        ReadBuffers buffers = ReadBuffers.of(channel);
        channel.config().setWriteBufferWaterMark(BUFFERED_BYTES);
        channel.pipeline()
                .addLast(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel registered) {
                                var client = new Client(registered, endpoints, buffers, null);
                                entrance.enter(
                                        registered,
                                        greeting(endpoints),
                                        () -> client.begin(sharing));
                            }
                        });
        loops.adopt(channel);
    }

    /** Closes the ports, the connections and the event loops. */
    @Override
    public void close() {
        handOverPorts().close();
        loops.close();
    }

    /** One client's connection. Its first bytes are held until the active node has accepted it. */
    private final class Client extends HeldBytes implements RelayTarget.Callback {
        private final Channel channel;
        private final List<Endpoint> endpoints;
        private final ReadBuffers buffers;
        private final SlotClaim slot;
        private final Future<?> deadline;
        private final ChannelFutureListener onClose;

        /** Null unless the admin plugin has handed the connection over. */
        private final @Nullable AdminOptions admin;

        /** The admin plugin's claim on a shared port, until the first bytes have arrived. */
        private @Nullable Claim sharing;

        private byte[] header = {};

        /** Why the last attempt failed, or null if none has. */
        private @Nullable String lastFailure;

        /** True from the request for a slot until its release. */
        private boolean attempting;

        // The current attempt, or the established connection.
        private @Nullable RelayTarget node;
        private @Nullable Channel upstream;

        Client(
                Channel channel,
                List<Endpoint> endpoints,
                ReadBuffers buffers,
                @Nullable AdminOptions admin) {
            this.admin = admin;
            this.channel = channel;
            this.endpoints = endpoints;
            this.buffers = buffers;
            this.slot = new SlotClaim(relayAttempts, channel.eventLoop(), this::connect);
            this.deadline =
                    channel.eventLoop()
                            .schedule(
                                    () -> refuse(timeoutReason()),
                                    admin == null ? WAIT_SECONDS : ADMIN_WAIT_SECONDS,
                                    TimeUnit.SECONDS);
            this.onClose =
                    _ -> {
                        deadline.cancel(false);
                        relayed.remove(this);
                        slot.cancel();
                    };
            channel.closeFuture().addListener(onClose);
        }

        /** Called when the client's address is known. */
        void begin(@Nullable Claim sharingPort) {
            sharing = sharingPort;
            channel.pipeline().addLast(this);
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            if (tls == null) {
                enqueue(false);
                return;
            }
            tls.handshakeFuture()
                    .addListener(
                            done -> {
                                if (done.isSuccess()) {
                                    enqueue(true);
                                }
                            });
        }

        private void enqueue(boolean encrypted) {
            if (sharing != null) {
                return; // The first bytes decide.
            }
            if (!(PeerAddress.of(channel) instanceof InetSocketAddress client)
                    || !(channel.localAddress() instanceof InetSocketAddress reached)) {
                var _ = channel.close(); // The socket was reset.
                return;
            }
            try {
                header =
                        new RelayHeader(
                                        nodeId,
                                        endpoints,
                                        client,
                                        reached,
                                        encrypted,
                                        AcceptedConnection.certificate(channel),
                                        admin == null ? new byte[0] : admin.tokenDigest(),
                                        null)
                                .encode();
                if (channel.isOpen()) {
                    relayed.add(this);
                    requestAttempt();
                }
            } catch (IOException | CertificateException invalid) {
                refuse("its certificate cannot be passed on: " + invalid.getMessage());
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            super.channelRead(ctx, message);
            Claim claim = sharing;
            ByteBuf first = held();
            if (claim == null) {
                channel.config().setAutoRead(false);
            } else if (first != null && first.readableBytes() >= HTTP_PREFIX_BYTES) {
                channel.config().setAutoRead(false);
                sharing = null;
                route(ctx, claim, first.toString(first.readerIndex(), HTTP_PREFIX_BYTES, US_ASCII));
            }
        }

        /** Passes an HTTP client of a shared port to the admin plugin, and relays any other. */
        private void route(ChannelHandlerContext ctx, Claim claim, String prefix) {
            boolean encrypted = channel.pipeline().get(SslHandler.class) != null;
            if (!HTTP_PREFIXES.contains(prefix)) {
                enqueue(encrypted);
            } else if (claim.count(channel)) {
                deadline.cancel(false);
                channel.closeFuture().removeListener(onClose); // It is confined to this loop.
                loops.disown(channel);
                claim.move(
                        ctx,
                        () ->
                                claim.begin(
                                        new Arrival(
                                                channel,
                                                claim.name(),
                                                encrypted,
                                                buffers,
                                                claim.expect(channel))));
            } else {
                var _ = channel.close();
            }
        }

        private boolean needsAttempt() {
            return upstream == null && channel.isActive() && !hasEnded();
        }

        private void requestAttempt() {
            if (!attempting && target != null && needsAttempt()) {
                attempting = true;
                slot.request();
            }
        }

        private void endAttempt() {
            attempting = false;
            slot.release();
            requestAttempt();
        }

        private void connect() {
            RelayTarget active = target;
            if (active == null || !needsAttempt()) {
                endAttempt();
                return;
            }
            node = active;
            Channel created;
            try {
                created = listeners.transport().clientChannel();
            } catch (RuntimeException noSocket) {
                failed(String.valueOf(noSocket.getMessage()), true);
                return;
            }
            upstream = created;
            ReadBuffers.of(created).established();
            created.config().setWriteBufferWaterMark(BUFFERED_BYTES);
            loops.track(created);
            active.connect(created, channel.eventLoop(), header, this);
        }

        @Override
        public void connected() {
            Channel toNode = Objects.requireNonNull(upstream);
            ChannelHandlerContext holding = channel.pipeline().context(this);
            if (holding == null || hasEnded()) {
                var _ = toNode.close();
            } else {
                deadline.cancel(false);
                buffers.established();
                toNode.pipeline().addFirst(LingeringClose.INSTANCE).addLast(new RelayPipe(channel));
                passOn(holding, () -> channel.pipeline().addLast(new RelayPipe(toNode)));
            }
            endAttempt();
        }

        @Override
        public void failed(String why, boolean retriable) {
            lastFailure = node + " does not accept it: " + why;
            long pauseMillis = Objects.equals(node, target) ? RETRY_MILLIS : 0;
            node = null;
            upstream = null;
            if (!retriable) {
                warn("Cannot relay a connection, because " + lastFailure);
                refuse(lastFailure);
            }
            // The pause keeps the attempt's slot, which limits the rate of attempts.
            var _ =
                    channel.eventLoop()
                            .schedule(this::endAttempt, pauseMillis, TimeUnit.MILLISECONDS);
        }

        /** Begins an attempt, or ends an attempt or a connection to another node or term. */
        void targetChanged() {
            if (upstream == null) {
                requestAttempt();
            } else if (!Objects.equals(node, target)) {
                // Bypass the handlers, which would wait for a node that may hang.
                upstream.unsafe().close(upstream.voidPromise());
            }
        }

        private String timeoutReason() {
            RelayTarget active = target;
            if (active == null) {
                return "no node is active";
            }
            if (header.length == 0) {
                return "the client has not completed its handshake";
            }
            return lastFailure != null
                    ? lastFailure
                    : "the active " + active + " has not answered in time";
        }

        private void refuse(String why) {
            ConnectionCloseLog.log(channel, "it cannot be relayed, because " + why);
            if (admin == null) {
                var _ = channel.close();
            } else if (!hasEnded()) {
                forget(); // An attempt in progress must not deliver the refused request.
                channel.writeAndFlush(Unpooled.wrappedBuffer(admin.errorResponse().apply(why)))
                        .addListener(ChannelFutureListener.CLOSE);
            }
        }
    }
}
