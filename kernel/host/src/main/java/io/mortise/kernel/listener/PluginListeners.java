// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admission.ClientAdmissions;
import io.mortise.kernel.runtime.PluginUse;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.ListenerSpec;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The listeners, connections and event loops of one run of a plugin, which are closed when the run
 * ends. The event loops are created with the first listener, unless they are inherited from the
 * previous run.
 */
public final class PluginListeners implements Registration {
    private static final long CLOSE_MILLIS = 2_000;

    private final Listeners listeners;
    private final String id;
    private final int loopCount;
    private final ClassLoader loader;
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final List<Registration> claims = new ArrayList<>();
    private final ConnectionFailures failures = new ConnectionFailures();
    private volatile @Nullable PluginLoops loops;
    private @Nullable Registration watch;
    private @Nullable Broker broker;
    private volatile boolean closed;

    PluginListeners(Listeners listeners, String id, int loopCount, ClassLoader loader) {
        this.listeners = listeners;
        this.id = id;
        this.loopCount = loopCount;
        this.loader = loader;
    }

    String id() {
        return id;
    }

    Listeners listeners() {
        return listeners;
    }

    ConnectionFailures failures() {
        return failures;
    }

    /** Returns how the run has served its connections. */
    public PluginUse usage() {
        return failures;
    }

    /** Lets the plugin admit clients to a broker. Call it before the plugin starts. */
    public synchronized void admitClientsTo(Broker target) {
        broker = target;
    }

    /** Returns the admitted clients, or throws if this node serves none. */
    ClientAdmissions admissions() {
        ClientAdmissions known = loops().admissions();
        if (known == null) {
            throw new RefusedException(Reason.UNSUPPORTED, "this node does not admit clients");
        }
        return known;
    }

    /** As {@link io.mortise.spi.protocol.ProtocolContext#listen}. */
    public synchronized Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor) {
        if (closed) {
            throw new RefusedException(Reason.SHUTTING_DOWN, "plugin '" + id + "' was stopped");
        }
        startLoops();
        Registration claim = listeners.claim(new Claim.Request(this, spec, acceptor));
        claims.add(claim);
        return claim;
    }

    synchronized void startLoops() {
        if (loops == null) {
            use(
                    new PluginLoops(
                            listeners.transport(),
                            listeners.traffic(),
                            id,
                            loopCount,
                            loader,
                            broker));
        }
    }

    /** Runs on the event loops of the plugin's previous run. Call it before the plugin starts. */
    public synchronized void inheritLoops(PluginListeners predecessor) {
        predecessor.startLoops();
        predecessor.loops().retain(loader);
        use(predecessor.loops());
    }

    private void use(PluginLoops started) {
        loops = started;
        watch =
                listeners.watch(
                        id, started.group(), loop -> !channels.isEmpty() && started.wasUsed(loop));
    }

    PluginLoops loops() {
        return requireNonNull(loops, "no listener was opened");
    }

    boolean isClosed() {
        return closed;
    }

    /** Makes {@link #close} close a channel of one of the loops. */
    void track(Channel channel) {
        channels.add(channel);
        if (channel.isRegistered()) {
            loops().markUsed(channel.eventLoop());
        }
    }

    /** Visits every client that is connected to this plugin. */
    void eachClient(Consumer<Client> visitor) {
        for (Channel channel : channels) {
            AcceptedConnection connection = AcceptedConnection.of(channel);
            // A broker node lists the client whose requests it forwards.
            if (connection != null && connection.forwardedPrincipal() == null) {
                visitor.accept(connection.client(id));
            }
        }
    }

    void eachChannel(Consumer<Channel> visitor) {
        channels.forEach(visitor);
    }

    /** Returns the number of open connections. */
    public int connections() {
        return channels.size();
    }

    /** Stops accepting connections. Existing connections stay open. */
    public void stopListening() {
        List<Registration> closing;
        synchronized (this) {
            closing = List.copyOf(claims);
            claims.clear();
        }
        closing.reversed().forEach(Registration::close);
    }

    /** Closes all remaining connections without the plugin's cooperation. */
    public void closeConnections() {
        channels.close().awaitUninterruptibly(CLOSE_MILLIS);
    }

    /**
     * Like {@link #closeConnections()}, but waits only for a limited time for peers to read their
     * last responses and to close their ends.
     */
    public void closeConnections(long lingerNanos) {
        if (!channels.close().awaitUninterruptibly(lingerNanos, TimeUnit.NANOSECONDS)) {
            for (Channel channel : channels) {
                ChannelHandlerContext first = channel.pipeline().firstContext();
                if (first != null) {
                    var _ = first.close(); // bypasses the handlers that delay a close
                }
            }
            // Only the event loops' own work remains, which grows with the connections.
            channels.close().awaitUninterruptibly(CLOSE_MILLIS + channels.size());
        }
    }

    /**
     * Closes the listeners and connections, and ends the event loops unless another run uses them.
     */
    @Override
    public void close() {
        PluginLoops ending;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            ending = loops;
        }
        listeners.ended(this);
        stopListening();
        if (ending == null) {
            return;
        }
        closeConnections();
        if (watch != null) {
            watch.close();
        }
        ending.release(loader);
    }

    /** Registers an accepted channel with one of the loops. */
    ChannelFuture adopt(Channel channel) {
        EventLoop loop = loops().group().next();
        loops().markUsed(loop);
        channels.add(channel);
        return loop.register(channel)
                .addListener(
                        registered -> {
                            if (!registered.isSuccess()) {
                                channel.unsafe().closeForcibly();
                            }
                        });
    }

    /** Makes a channel close with a run on the same loops instead of this one. */
    void transfer(Channel channel, PluginListeners target) {
        if (!target.equals(this)) {
            target.track(channel);
            disown(channel);
        }
    }

    /** Releases a channel that is handed over, so that it is not closed with this plugin. */
    void disown(Channel channel) {
        channels.remove(channel);
    }
}
