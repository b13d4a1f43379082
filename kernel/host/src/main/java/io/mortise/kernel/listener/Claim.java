// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.runtime.Clock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Assigns the connections of one listener to one run of a plugin. */
final class Claim {
    private static final Logger LOG = LoggerFactory.getLogger(Claim.class);

    private static final int MAX_GREETING_BYTES = 4096;

    /**
     * The number of connections that a listener accepts even when the heap is full, so that
     * consumers and operators can connect: about one for each 256 KB of heap.
     */
    private static final long CONNECTIONS_AT_FULL_HEAP = Runtime.getRuntime().maxMemory() >> 18;

    private final String name;
    private final byte[] greeting;
    private final List<String> subprotocols;
    private final ListenerSettings settings;
    private final @Nullable Port port;
    private final FirstFrameTimeouts firstFrames;
    private final Clock clock;
    private final AtomicInteger open;
    private final Counter refused;
    private final List<Registration> shown = new ArrayList<>();

    /**
     * Null once the claim is released with a successor, because the kernel's handlers may still
     * reference it.
     */
    private volatile @Nullable Request request;

    /** The claim of another run on the same loops that gets this claim's new connections. */
    private volatile @Nullable Claim successor;

    /** A plugin's request to listen, which yields a claim on each listener of that protocol. */
    record Request(PluginListeners plugin, ListenerSpec spec, ConnectionAcceptor acceptor) {
        /** Returns the detector. On a WebSocket listener the first bytes are HTTP, so it is ANY. */
        Detector detector(ListenerSettings settings) {
            return settings.webSocketOnly() ? Detector.ANY : spec.detector();
        }
    }

    /**
     * Creates a claim and registers its metrics.
     *
     * @param port the listener's port, or null if the listener is disabled
     * @param predecessor the claim whose connections this one may take over, or null
     */
    Claim(
            Request request,
            String name,
            ListenerSettings settings,
            @Nullable Port port,
            @Nullable Claim predecessor,
            Clock clock,
            ListenerMetrics metrics) {
        this.request = request;
        this.name = name;
        this.greeting =
                settings.webSocketOnly()
                        ? Entrance.NO_GREETING
                        : request.acceptor().greetingBeforeTls(name).clone();
        if (greeting.length > MAX_GREETING_BYTES) {
            throw new IllegalArgumentException(
                    "the greeting of listener '%s' exceeds %d bytes"
                            .formatted(name, MAX_GREETING_BYTES));
        }
        // MQTT's subprotocols are built in, because the HTTP listener also offers them.
        this.subprotocols =
                request.spec().name().equals("mqtt")
                        ? WebSocketRequest.MQTT_SUBPROTOCOLS
                        : List.copyOf(request.acceptor().webSocketSubprotocols(name));
        this.settings = settings;
        this.port = port;
        this.clock = clock;
        long timeoutNanos = TimeUnit.SECONDS.toNanos(request.spec().firstFrameTimeoutSeconds());
        this.firstFrames =
                predecessor == null
                        ? new FirstFrameTimeouts(clock, timeoutNanos, metrics.overdue())
                        : predecessor.firstFrames.withTimeout(timeoutNanos);
        this.open = predecessor == null ? new AtomicInteger() : predecessor.open;
        this.refused = metrics.refused(name);
        shown.add(metrics.connections(name, open::get));
        ServerCertificate certificate = port == null ? null : port.entrance().certificate();
        if (certificate != null) {
            shown.add(metrics.expiry(name, certificate));
        }
    }

    /** Directs the connections that have not reached the plugin yet to another run's claim. */
    void supersede(Claim next) {
        next.successor = null;
        successor = next;
    }

    /** Ends the effect of {@link #supersede}, if it has named this other claim. */
    void reclaimFrom(Claim other) {
        if (other.equals(successor)) {
            successor = null;
        }
    }

    /** Returns the claim that has superseded this one, or null. */
    @Nullable Claim successor() {
        return successor;
    }

    private Request request() {
        Request own = request;
        return own == null ? requireNonNull(successor).request() : own;
    }

    /** Returns the listener's name. */
    String name() {
        return name;
    }

    /** Returns the listener name that the plugin requested, which identifies the protocol. */
    String protocol() {
        return spec().name();
    }

    ListenerSpec spec() {
        return request().spec();
    }

    /** Returns the bytes that precede TLS, which the caller must not modify. */
    byte[] greeting() {
        return greeting;
    }

    ListenerSettings settings() {
        return settings;
    }

    /** Returns the listener's port, or null if the listener is disabled. */
    @Nullable Port port() {
        return port;
    }

    Detector detector() {
        return request().detector(settings);
    }

    /**
     * Returns true if this claim is the fallback for connections that no other detector matches.
     */
    boolean takesAll() {
        return detector().equals(Detector.ANY);
    }

    PluginListeners plugin() {
        return request().plugin();
    }

    FirstFrameTimeouts firstFrames() {
        return firstFrames;
    }

    /** Removes the claim's gauges when it stops accepting connections. */
    void release() {
        shown.forEach(Registration::close);
        if (successor != null) {
            request = null;
        }
    }

    /** Takes over an accepted channel that has no event loop yet. Called on the accepting loop. */
    void take(Channel channel, Entrance entrance) {
        if (!count(channel)) {
            channel.unsafe().closeForcibly();
            return;
        }
        ReadBuffers buffers = ReadBuffers.of(channel);
        channel.pipeline().addLast(new Opening(entrance, buffers));
        plugin().adopt(channel);
    }

    /**
     * Counts a channel until it closes. Returns false if a connection or memory limit is reached.
     */
    boolean count(Channel channel) {
        // The close listener must not capture this claim, or a handed-over channel leaks the
        // plugin.
        AtomicInteger counted = open;
        String refusal = refusal(counted.incrementAndGet());
        if (refusal != null) {
            counted.decrementAndGet();
            refused.add(1);
            ConnectionCloseLog.log(channel, refusal);
            return false;
        }
        channel.closeFuture().addListener(closed -> counted.decrementAndGet());
        return true;
    }

    private @Nullable String refusal(int connections) {
        if (connections > settings.maxConnections()) {
            return "listener '" + name + "' has reached maxConnections";
        }
        Refusal refusal =
                connections > CONNECTIONS_AT_FULL_HEAP
                        ? plugin().listeners().memory().admit("another connection")
                        : null;
        return refusal == null ? null : refusal.message();
    }

    /**
     * Moves a channel that is already counted from its current event loop to the plugin's.
     *
     * @param waiting the context of the channel's last handler, a {@link HeldBytes}
     * @param arrived adds the handlers after that one; runs on the plugin's event loop
     */
    void move(ChannelHandlerContext waiting, Runnable arrived) {
        ((HeldBytes) waiting.handler()).move(waiting, plugin(), arrived);
    }

    /** Starts a channel's first-frame timeout. */
    FirstFrameTimeouts.Pending expect(Channel channel) {
        return firstFrames.add(channel);
    }

    /** Passes a registered channel to the plugin, after the WebSocket handshake if there is one. */
    void begin(Arrival arrival) {
        ListenerSettings.WebSocket webSocket = settings.webSocket();
        if (webSocket != null && settings.webSocketOnly()) {
            WebSocketHandshake.await(
                    arrival.channel(), name, webSocket, subprotocols, () -> open(arrival));
        } else {
            open(arrival);
        }
    }

    /** Calls the plugin to add its handlers to the channel. */
    void open(Arrival arrival) {
        Request own = request;
        Claim next = successor;
        Channel channel = arrival.channel();
        if (own == null || next != null) {
            if (own != null) {
                own.plugin().disown(channel);
            }
            requireNonNull(next).open(arrival);
            return;
        }
        if (own.plugin().isClosed()
                || !(PeerAddress.of(channel) instanceof InetSocketAddress remote)) {
            channel.close();
            return;
        }
        InputFence fence = plugin().listeners().fence();
        if (fence != null && channel.pipeline().get(InputFence.class) == null) {
            channel.pipeline().addLast(fence);
        }
        own.plugin().track(channel);
        var connection = new AcceptedConnection(this, arrival, remote, clock.wallMillis());
        try {
            own.acceptor().accept(connection);
        } catch (RuntimeException | LinkageError bug) {
            if (!(bug instanceof RefusedException)) {
                connection.reportInternalError(bug);
            }
            LOG.error(
                    "Plugin '{}' failed to accept a connection; the connection is closed",
                    plugin().id(),
                    bug);
            channel.close();
        }
    }

    /** Initializes the pipeline once the channel is registered with its event loop. */
    private final class Opening extends ChannelInitializer<Channel> {
        private final Entrance entrance;
        private final ReadBuffers buffers;

        Opening(Entrance entrance, ReadBuffers buffers) {
            this.entrance = entrance;
            this.buffers = buffers;
        }

        @Override
        protected void initChannel(Channel channel) {
            var arrival =
                    new Arrival(channel, name, entrance.encrypted(), buffers, expect(channel));
            entrance.enter(channel, greeting, () -> begin(arrival));
        }
    }
}
