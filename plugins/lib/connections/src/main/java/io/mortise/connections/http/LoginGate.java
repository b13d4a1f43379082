// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connections.http;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.protocol.Connection;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Authenticates each request of one connection as soon as its headers have arrived, before any of
 * its body is buffered. Reading is paused until the listener's {@link Login} has decided. All
 * methods run on the connection's event loop.
 *
 * @param <T> the result of a login, which the handler of the complete request needs
 */
public final class LoginGate<T> extends ChannelInboundHandlerAdapter {
    private static final int MAX_PUBLIC_BODY_BYTES = 16 << 10;
    private static final int PUBLIC_IDLE_SECONDS = 60;

    /** The rules of one listener. */
    @FunctionalInterface
    public interface Login<T> {
        /** Calls one method of {@code decision}, at once or later on the event loop. */
        void decide(HttpRequest request, Decision<T> decision);
    }

    /** The possible outcomes of a login. */
    public interface Decision<T> {
        /** Admits an authenticated request. */
        void admit(T result);

        /** Admits a request that needs no login, with a small body and an idle timeout. */
        void admitPublic();

        /**
         * Passes the request on without its body, so that a later handler can answer or refuse it
         * and keep the connection open.
         */
        void discardBody(T result, boolean authenticated);

        /** Sends the response and closes the connection. */
        void refuse(FullHttpResponse response);
    }

    private enum State {
        DECIDING,
        ADMITTED,
        PUBLIC,
        DISCARDING,
        REFUSED
    }

    private final Connection connection;
    private final Login<T> login;
    private final BiFunction<HttpResponseStatus, Refusal, FullHttpResponse> refusals;
    private State state = State.DISCARDING;
    private @Nullable T result;
    private @Nullable Future<?> idleTimeout;
    private long bodyBytes;

    LoginGate(
            Connection connection,
            Login<T> login,
            BiFunction<HttpResponseStatus, Refusal, FullHttpResponse> refusals) {
        this.connection = connection;
        this.login = login;
        this.refusals = refusals;
    }

    /** Returns the result for the last request, or null if it is public or malformed. */
    public @Nullable T result() {
        return result;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (state == State.REFUSED) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof HttpRequest request) {
            begin(context, request);
        } else if (message instanceof HttpContent content && content.decoderResult().isSuccess()) {
            receive(context, content);
        } else {
            context.fireChannelRead(message);
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        result = null;
        bodyBytes = 0;
        cancelIdleTimeout();
        if (!request.decoderResult().isSuccess()) {
            state = State.DISCARDING;
            context.fireChannelRead(request); // A later handler responds with 400.
            return;
        }
        state = State.DECIDING;
        var pending = new PendingRequest(context, request);
        login.decide(request, pending);
        if (state == State.DECIDING) {
            pending.paused = true;
            context.channel().config().setAutoRead(false);
        }
    }

    private void receive(ChannelHandlerContext context, HttpContent content) {
        bodyBytes += content.content().readableBytes();
        if (state == State.PUBLIC && bodyBytes > MAX_PUBLIC_BODY_BYTES) {
            content.release();
            String why =
                    "the body of an unauthenticated request must not exceed "
                            + MAX_PUBLIC_BODY_BYTES
                            + " bytes";
            close(
                    context,
                    refusals.apply(
                            HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                            new Refusal(Reason.TOO_LARGE, why)));
        } else if (state == State.DISCARDING) {
            content.release();
            if (content instanceof LastHttpContent) {
                context.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
            }
        } else {
            context.fireChannelRead(content);
        }
    }

    private void close(ChannelHandlerContext context, FullHttpResponse response) {
        state = State.REFUSED;
        HttpUtil.setKeepAlive(response, false);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        cancelIdleTimeout();
    }

    private void cancelIdleTimeout() {
        if (idleTimeout != null) {
            idleTimeout.cancel(false);
            idleTimeout = null;
        }
    }

    private final class PendingRequest implements Decision<T> {
        private final ChannelHandlerContext context;
        private final HttpRequest request;
        private boolean paused;

        PendingRequest(ChannelHandlerContext context, HttpRequest request) {
            this.context = context;
            this.request = request;
        }

        @Override
        public void admit(T admitted) {
            result = admitted;
            pass(State.ADMITTED, true);
        }

        @Override
        public void admitPublic() {
            Runnable close = context::close;
            idleTimeout = context.executor().schedule(close, PUBLIC_IDLE_SECONDS, TimeUnit.SECONDS);
            pass(State.PUBLIC, true);
        }

        @Override
        public void discardBody(T decided, boolean authenticated) {
            result = decided;
            pass(State.DISCARDING, authenticated);
        }

        @Override
        public void refuse(FullHttpResponse response) {
            close(context, response);
            resume();
        }

        private void pass(State next, boolean established) {
            state = next;
            if (established) {
                connection.established();
            }
            context.fireChannelRead(request);
            resume();
        }

        private void resume() {
            if (paused) {
                context.channel().config().setAutoRead(true);
            }
        }
    }
}
