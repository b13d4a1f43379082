// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.admission.ClientAdmissions;
import io.mortise.kernel.listener.Transport.LoopThreads;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.ListenerSpec;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The listeners, connections and event loops of one run of a plugin, which are closed when the run
 * ends. The event loops are created with the first listener.
 */
public final class PluginListeners implements Registration {
    private static final Logger LOG = LoggerFactory.getLogger(PluginListeners.class);

    private final Listeners listeners;
    private final String id;
    private final int loops;
    private final LoopThreads threads;
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final List<Registration> claims = new ArrayList<>();
    private @Nullable EventLoopGroup group;
    private @Nullable Registration watch;
    private @Nullable Broker broker;
    private volatile @Nullable ClientAdmissions admissions;
    private boolean closed;

    PluginListeners(Listeners listeners, String id, int loops, ClassLoader loader) {
        this.listeners = listeners;
        this.id = id;
        this.loops = loops;
        this.threads = new LoopThreads(id, loader);
    }

    String id() {
        return id;
    }

    Listeners listeners() {
        return listeners;
    }

    /** Lets the plugin admit clients to a broker. Call it before the plugin starts. */
    public synchronized void admitClientsTo(Broker target) {
        broker = target;
    }

    /** Returns the admitted clients, or throws if this node serves none. */
    ClientAdmissions admissions() {
        ClientAdmissions known = admissions;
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
        if (group == null) {
            group = listeners.group(loops, threads);
            watch = listeners.watch(id, group, channels);
            admissions = broker == null ? null : new ClientAdmissions(broker, group);
        }
    }

    /** Makes {@link #close} close an outgoing channel of one of the loops. */
    void track(Channel channel) {
        channels.add(channel);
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
        channels.close().awaitUninterruptibly(2, TimeUnit.SECONDS);
    }

    /** Closes the listeners, connections and event loops, and waits for the loop threads to end. */
    @Override
    public void close() {
        EventLoopGroup ending;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            ending = group;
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
        ClientAdmissions admitted = admissions;
        if (admitted != null) {
            admitted.close();
        }
        ending.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
        joinThreads();
    }

    /** Registers an accepted channel with one of the loops. */
    ChannelFuture adopt(Channel channel) {
        EventLoopGroup loopGroup = group;
        if (loopGroup == null) {
            throw new IllegalStateException("no listener was opened");
        }
        channels.add(channel);
        return loopGroup
                .register(channel)
                .addListener(
                        registered -> {
                            if (!registered.isSuccess()) {
                                channel.unsafe().closeForcibly();
                            }
                        });
    }

    /** Releases a channel that is handed over, so that it is not closed with this plugin. */
    void disown(Channel channel) {
        channels.remove(channel);
    }

    private void joinThreads() {
        try {
            for (Thread thread : threads.made()) {
                if (!thread.join(Duration.ofSeconds(5))) {
                    LOG.warn(
                            "Event loop thread '{}' did not end in time and may keep its plugin's"
                                    + " classes in memory",
                            thread.getName());
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
