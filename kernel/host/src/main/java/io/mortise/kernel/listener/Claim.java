// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.runtime.Clock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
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

/** One run of a plugin that takes the connections of one listener. */
final class Claim {
    private static final Logger LOG = LoggerFactory.getLogger(Claim.class);

    /**
     * The connections that a listener takes however full the heap is, so that consumers and
     * operators get in: about one for each 256 KB of heap.
     */
    private static final long CONNECTIONS_AT_FULL_HEAP = Runtime.getRuntime().maxMemory() >> 18;

    private final Request request;
    private final String name;
    private final ListenerSettings settings;
    private final @Nullable Port port;
    private final FirstFrames firstFrames;
    private final Clock clock;
    private final AtomicInteger open = new AtomicInteger();
    private final Counter refused;
    private final List<Registration> shown = new ArrayList<>();

    /** What a plugin asks for; it gets a claim on each listener of that protocol. */
    record Request(PluginListeners plugin, ListenerSpec spec, ConnectionAcceptor acceptor) {
        /** Behind an HTTP request the protocol's own first bytes are not to be seen. */
        Detector detector(ListenerSettings settings) {
            return settings.webSocketOnly() ? Detector.ANY : spec.detector();
        }
    }

    /**
     * @param port null if the listener is switched off
     */
    Claim(
            Request request,
            String name,
            ListenerSettings settings,
            @Nullable Port port,
            Clock clock,
            ListenerMetrics metrics) {
        this.request = request;
        this.name = name;
        this.settings = settings;
        this.port = port;
        this.clock = clock;
        long timeoutNanos = TimeUnit.SECONDS.toNanos(request.spec().firstFrameTimeoutSeconds());
        this.firstFrames = new FirstFrames(clock, timeoutNanos, metrics.overdue());
        this.refused = metrics.refused(name);
        shown.add(metrics.connections(name, open::get));
        ServerCertificate certificate = port == null ? null : port.entrance().certificate();
        if (certificate != null) {
            shown.add(metrics.expiry(name, certificate));
        }
    }

    /** Of the listener. */
    String name() {
        return name;
    }

    /** The name of the listener that the plugin asked for. */
    String protocol() {
        return request.spec().name();
    }

    ListenerSettings settings() {
        return settings;
    }

    /** Null if the listener is switched off. */
    @Nullable Port port() {
        return port;
    }

    Detector detector() {
        return request.detector(settings);
    }

    /** Whether it recognises nothing: it gets what the others on its port do not know. */
    boolean takesAll() {
        return detector().equals(Detector.ANY);
    }

    PluginListeners plugin() {
        return request.plugin();
    }

    FirstFrames firstFrames() {
        return firstFrames;
    }

    /** It takes no more connections. */
    void release() {
        shown.forEach(Registration::close);
    }

    /** Takes an accepted channel that is on no loop yet. On the accepting loop. */
    void take(Channel channel, Entrance entrance) {
        if (!count(channel)) {
            channel.unsafe().closeForcibly();
            return;
        }
        ReadBuffers buffers = ReadBuffers.of(channel);
        channel.pipeline().addLast(new Opening(entrance, buffers));
        plugin().adopt(channel);
    }

    /** Counts a channel until it closes; false if there is no room for it. */
    boolean count(Channel channel) {
        // Not this claim in the listener below: a channel that moves on must not hold our plugin.
        AtomicInteger counted = open;
        String refusal = refusal(counted.incrementAndGet());
        if (refusal != null) {
            counted.decrementAndGet();
            refused.add(1);
            Closings.tell(channel, refusal);
            return false;
        }
        channel.closeFuture().addListener(closed -> counted.decrementAndGet());
        return true;
    }

    private @Nullable String refusal(int connections) {
        if (connections > settings.maxConnections()) {
            return "listener '" + name + "' has maxConnections already";
        }
        Refusal refusal =
                connections > CONNECTIONS_AT_FULL_HEAP
                        ? plugin().listeners().memory().admit("another connection")
                        : null;
        return refusal == null ? null : refusal.message();
    }

    /**
     * Takes a counted channel from the loop that it is on.
     *
     * @param waiting the context of its last handler, a {@link HeldBytes}
     * @param arrived adds the handlers behind that one, on the plugin's loop
     */
    void move(ChannelHandlerContext waiting, Runnable arrived) {
        var held = (HeldBytes) waiting.handler();
        Channel channel = waiting.channel();
        channel.config().setAutoRead(false);
        ChannelFutureListener adopted =
                future -> {
                    if (future.isSuccess()) {
                        held.passOn(waiting, arrived);
                    } else {
                        held.forget();
                    }
                };
        channel.deregister().addListener(left -> plugin().adopt(channel).addListener(adopted));
    }

    /** Begins a channel's first-frame time-out. */
    FirstFrames.Pending expect(Channel channel) {
        return firstFrames.add(channel);
    }

    /** Gives the plugin a channel that is on its loop, after the WebSocket handshake if any. */
    void begin(Arrival arrival) {
        ListenerSettings.WebSocket webSocket = settings.webSocket();
        if (webSocket != null && settings.webSocketOnly()) {
            WebSocketHandshake.await(arrival.channel(), name, webSocket, () -> open(arrival));
        } else {
            open(arrival);
        }
    }

    /** Has the plugin add its handlers. */
    void open(Arrival arrival) {
        Channel channel = arrival.channel();
        if (!(Peers.of(channel) instanceof InetSocketAddress remote)) {
            channel.close();
            return;
        }
        try {
            request.acceptor()
                    .accept(new AcceptedConnection(this, arrival, remote, clock.wallMillis()));
        } catch (RuntimeException | LinkageError bug) {
            LOG.error("Plugin '{}' failed to accept a connection", plugin().id(), bug);
            channel.close();
        }
    }

    /** Fills the pipeline when the channel has come to its loop. */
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
            entrance.enter(channel, () -> begin(arrival));
        }
    }
}
