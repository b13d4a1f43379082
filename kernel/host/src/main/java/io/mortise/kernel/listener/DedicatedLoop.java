// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.listener.Transport.LoopThreads;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One event loop for sockets that belong to the kernel rather than to a plugin. Thread-safe. */
public final class DedicatedLoop implements AutoCloseable {
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(5);

    private final Transport transport = Transport.best();
    private final LoopThreads threads;
    private final EventLoopGroup group;
    private final ChannelGroup channels;

    /** Creates a loop whose thread is named {@code mortise-<name>-1}. */
    public DedicatedLoop(String name) {
        threads = new LoopThreads(name, DedicatedLoop.class.getClassLoader());
        group = transport.group(1, threads);
        channels = new DefaultChannelGroup(group.next(), true);
    }

    public EventLoop eventLoop() {
        return group.next();
    }

    /** Creates a server channel that can be registered with this loop. */
    public ServerSocketChannel newServerChannel() {
        return transport.serverChannel();
    }

    /** Creates a client channel that can be registered with this loop. */
    public SocketChannel newClientChannel() {
        return transport.clientChannel();
    }

    /**
     * Makes {@link #close} close a registered channel. Netty does not always close the channels of
     * a loop that shuts down without a quiet period.
     */
    public void track(Channel channel) {
        channels.add(channel);
    }

    /**
     * Registers and tracks a channel, and passes it to {@code user} on this loop if that succeeds.
     */
    public void adopt(Channel channel, Consumer<Channel> user) {
        eventLoop()
                .register(channel)
                .addListener(
                        registered -> {
                            if (registered.isSuccess()) {
                                track(channel);
                                user.accept(channel);
                            }
                        });
    }

    /**
     * Closes the tracked channels and joins the thread, without a quiet period. An interrupt does
     * not end the wait, because callers rely on the ports being free. Must not be called on the
     * loop.
     */
    @Override
    public void close() {
        if (!group.isShuttingDown()) {
            channels.close().awaitUninterruptibly(JOIN_TIMEOUT.toMillis());
        }
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS)
                .awaitUninterruptibly(JOIN_TIMEOUT.toMillis());
        try {
            for (Thread thread : threads.made()) {
                thread.join(JOIN_TIMEOUT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
