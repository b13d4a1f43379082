// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.peer;

import io.mortise.kernel.cluster.peer.FrameCodec.Frame;
import io.mortise.kernel.cluster.peer.RelayResponse.Outcome;
import io.mortise.kernel.listener.RelayTarget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/** Opens connections to another node's peer link, each of which then carries one client's bytes. */
final class PeerRelayTarget implements RelayTarget {
    private static final long TIMEOUT_SECONDS = 5;

    private final int nodeId;
    private final Supplier<InetSocketAddress> resolver;
    private final Executor background;
    private final AtomicBoolean resolving = new AtomicBoolean();
    private final @Nullable SSLContext tls;
    private volatile InetSocketAddress address;

    /** Resolves the node's address, which may block. */
    PeerRelayTarget(
            int nodeId,
            Supplier<InetSocketAddress> resolver,
            Executor background,
            @Nullable SSLContext tls) {
        this.nodeId = nodeId;
        this.resolver = resolver;
        this.background = background;
        this.tls = tls;
        this.address = resolver.get();
    }

    /** A node that has just moved can be elected while its name still has the old address. */
    private void resolveAgain() {
        if (resolving.compareAndSet(false, true)) {
            background.execute(
                    () -> {
                        address = resolver.get();
                        resolving.set(false);
                    });
        }
    }

    @Override
    public void connect(Channel channel, EventLoop loop, byte[] header, Callback callback) {
        var attempt = new Attempt(channel, loop, header, callback);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.pipeline().addLast(new GreetingHandler(tls, true), new FrameCodec(), attempt);
        channel.closeFuture().addListener(_ -> attempt.fail("it closed the connection", true));
        // Registration completes at once, because this is the channel's event loop.
        if (loop.register(channel).isSuccess()) {
            channel.connect(address).addListener(attempt::failUnlessSuccessful);
        } else {
            attempt.fail("this node is closing", true);
        }
    }

    @Override
    public String toString() {
        return "node " + nodeId;
    }

    private final class Attempt extends SimpleChannelInboundHandler<Frame> {
        private final Channel channel;
        private final byte[] header;
        private final Future<?> timer;

        /** Null once it has been called. */
        private @Nullable Callback callback;

        Attempt(Channel channel, EventLoop loop, byte[] header, Callback callback) {
            this.channel = channel;
            this.header = header;
            this.callback = callback;
            this.timer =
                    loop.schedule(
                            () -> fail("it does not answer", true),
                            TIMEOUT_SECONDS,
                            TimeUnit.SECONDS);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (GreetingHandler.GREETED.equals(event)) {
                context.writeAndFlush(new Frame(FrameKind.RELAY, header))
                        .addListener(this::failUnlessSuccessful);
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Frame frame)
                throws PeerException {
            RelayResponse response = RelayResponse.decode(frame.payload());
            if (response.outcome() != Outcome.ACCEPTED) {
                fail(response.why(), response.outcome() == Outcome.RETRY);
                return;
            }
            Callback waiting = finish();
            if (waiting != null) {
                context.pipeline().remove(this);
                waiting.connected();
                if (channel.isOpen()) {
                    channel.pipeline().remove(FrameCodec.class); // Passes its remaining bytes on.
                }
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(String.valueOf(PeerException.of(cause).getMessage()), true);
        }

        void failUnlessSuccessful(Future<?> operation) {
            if (!operation.isSuccess()) {
                fail(String.valueOf(PeerException.of(operation.cause()).getMessage()), true);
            }
        }

        void fail(String why, boolean retriable) {
            Callback waiting = finish();
            if (waiting != null) {
                if (channel.isRegistered()) {
                    channel.unsafe().close(channel.voidPromise());
                }
                waiting.failed(why, retriable);
                resolveAgain();
            }
        }

        private @Nullable Callback finish() {
            Callback waiting = callback;
            callback = null;
            timer.cancel(false);
            return waiting;
        }
    }
}
