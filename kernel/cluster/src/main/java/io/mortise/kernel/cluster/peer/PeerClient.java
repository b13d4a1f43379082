// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import io.mortise.kernel.cluster.peer.FrameCodec.Frame;
import io.mortise.kernel.listener.DedicatedLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;

/**
 * Sends requests to one other node, one at a time. Any failure closes the connection, and the next
 * request opens a new one. The client ends with its {@link PeerLink}. Thread-safe: its state is
 * accessed only on the link's event loop.
 */
public final class PeerClient {
    private record Request(Frame frame, CompletableFuture<byte[]> response, Future<?> timer) {}

    private final DedicatedLoop loop;
    private final @Nullable SSLContext tls;
    private final String host;
    private final int port;
    private final Duration timeout;

    private @Nullable Channel connection;
    private @Nullable Request pending;

    PeerClient(
            DedicatedLoop loop, @Nullable SSLContext tls, String host, int port, Duration timeout) {
        this.loop = loop;
        this.tls = tls;
        this.host = host;
        this.port = port;
        this.timeout = timeout;
    }

    /**
     * Sends a request. The previous one must have completed. This method resolves the host name, so
     * it may block and must not be called on an event loop.
     *
     * @return the payload of the response, or a {@link PeerException}; usually completed on the
     *     event loop
     */
    public CompletionStage<byte[]> request(FrameKind kind, byte[] payload) {
        var response = new CompletableFuture<byte[]>();
        var address = new InetSocketAddress(host, port);
        try {
            loop.eventLoop().execute(() -> start(address, new Frame(kind, payload), response));
        } catch (RejectedExecutionException _) {
            response.completeExceptionally(linkClosed());
        }
        return response;
    }

    /** Like {@link #request}, with a typed request and response. */
    public <Q, R> CompletionStage<R> call(PeerCall<Q, R> call, Q request) {
        return request(call.kind(), call.request().encode(request))
                .thenApply(call.response()::decode);
    }

    /** Like {@link #call}, but waits for the response. */
    public <Q, R> R await(PeerCall<Q, R> call, Q request) throws PeerException {
        try {
            return call(call, request).toCompletableFuture().join();
        } catch (CompletionException failed) {
            throw PeerException.of(failed);
        }
    }

    /** Closes the connection. A pending request fails. */
    public void disconnect() {
        try {
            loop.eventLoop()
                    .execute(() -> fail(PeerException.unavailable("the request was abandoned")));
        } catch (RejectedExecutionException _) {
            // The link has closed all its connections.
        }
    }

    /**
     * Gives up the connection of the last response, or returns null if it has closed. Call it on
     * the link's event loop.
     */
    public @Nullable Channel detach() {
        Channel channel = connection;
        connection = null;
        if (channel == null || !channel.isActive()) {
            return null;
        }
        channel.pipeline().remove(ResponseHandler.class);
        channel.pipeline().remove(FrameCodec.class);
        return channel;
    }

    private static PeerException linkClosed() {
        return PeerException.unavailable("this node's peer link is closed");
    }

    private void start(InetSocketAddress address, Frame frame, CompletableFuture<byte[]> response) {
        if (loop.eventLoop().isShuttingDown()) {
            response.completeExceptionally(linkClosed());
            return;
        }
        if (pending != null) {
            response.completeExceptionally(new IllegalStateException("A request is pending"));
            return;
        }
        Future<?> timer =
                loop.eventLoop().schedule(this::timeOut, timeout.toMillis(), TimeUnit.MILLISECONDS);
        pending = new Request(frame, response, timer);
        if (connection != null) {
            send(connection);
        } else if (address.isUnresolved()) {
            fail(PeerException.unavailable("its host name cannot be resolved"));
        } else {
            connect(address);
        }
    }

    private void connect(InetSocketAddress address) {
        try {
            Channel channel = loop.newClientChannel();
            connection = channel;
            channel.pipeline()
                    .addLast(
                            new GreetingHandler(tls, true),
                            new FrameCodec(),
                            new ResponseHandler());
            // Registration completes at once, because this is the channel's event loop.
            watch(loop.eventLoop().register(channel));
            loop.track(channel);
            watch(channel.connect(address));
        } catch (RuntimeException noSocket) {
            fail(noSocket);
        }
    }

    private void send(Channel channel) {
        if (pending != null) {
            watch(channel.writeAndFlush(pending.frame()));
        }
    }

    private void watch(ChannelFuture operation) {
        operation.addListener(
                _ -> {
                    if (!operation.isSuccess()) {
                        fail(operation.channel(), operation.cause());
                    }
                });
    }

    private void timeOut() {
        fail(PeerException.unavailable("it did not answer within " + timeout.toMillis() + " ms"));
    }

    /** Ignores the late events of a connection that was already given up. */
    private void fail(Channel channel, Throwable cause) {
        if (channel.equals(connection)) {
            fail(cause);
        }
    }

    private void fail(Throwable cause) {
        Channel channel = connection;
        Request request = takePending();
        connection = null;
        if (channel != null && channel.isRegistered()) {
            var _ = channel.close();
        }
        if (request != null) {
            request.response().completeExceptionally(PeerException.of(cause));
        }
    }

    private @Nullable Request takePending() {
        Request request = pending;
        pending = null;
        if (request != null) {
            request.timer().cancel(false);
        }
        return request;
    }

    private final class ResponseHandler extends SimpleChannelInboundHandler<Frame> {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (GreetingHandler.GREETED.equals(event) && context.channel().equals(connection)) {
                send(context.channel());
            } else if (event instanceof SslHandshakeCompletionEvent tlsEvent
                    && !tlsEvent.isSuccess()) {
                fail(context.channel(), tlsEvent.cause());
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Frame response) {
            Request request = context.channel().equals(connection) ? takePending() : null;
            if (request == null) {
                fail(context.channel(), PeerException.incompatible("it sent an unexpected frame"));
            } else {
                request.response().complete(response.payload());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(context.channel(), PeerException.unavailable("it closed the connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(context.channel(), cause);
        }
    }
}
