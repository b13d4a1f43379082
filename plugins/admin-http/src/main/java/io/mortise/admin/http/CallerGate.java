// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import io.mortise.spi.Reason;
import io.mortise.spi.admin.Administration.Caller;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Authenticates each request as soon as its headers have arrived, before any of its body is
 * buffered. Health checks, the login and the console's files are public, with a small body limit
 * and an idle timeout. Reading is paused while authentication is in progress.
 */
final class CallerGate extends ChannelInboundHandlerAdapter {
    static final String LOGIN = "/api/v1/login";
    private static final int MAX_BYTES_OF_STRANGERS = 16 << 10;
    private static final int UNAUTHENTICATED_IDLE_SECONDS = 60;

    private final CallerResolver callers;
    private @Nullable Caller caller;
    private @Nullable Future<?> idle;
    private long bodyBytes;
    private boolean refused;

    CallerGate(CallerResolver callers) {
        this.callers = callers;
    }

    /** Returns the caller of the last admitted request, or null if that request is public. */
    @Nullable Caller caller() {
        return caller;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (refused) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof HttpRequest request) {
            judge(context, request);
        } else if (caller == null && message instanceof HttpContent content && !fits(content)) {
            content.release();
            refuse(
                    context,
                    Responses.problem(
                            HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                            Reason.TOO_LARGE,
                            "the body of an unauthenticated request must not exceed "
                                    + MAX_BYTES_OF_STRANGERS
                                    + " bytes"));
        } else {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        cancelIdle();
    }

    private boolean fits(HttpContent content) {
        bodyBytes += content.content().readableBytes();
        return bodyBytes <= MAX_BYTES_OF_STRANGERS;
    }

    private void judge(ChannelHandlerContext context, HttpRequest request) {
        caller = null;
        bodyBytes = 0;
        cancelIdle();
        if (!request.decoderResult().isSuccess()) {
            context.fireChannelRead(request); // a later handler responds with 400
            return;
        } else if (isPublic(new QueryStringDecoder(request.uri()).rawPath())) {
            Runnable close = context::close;
            idle =
                    context.executor()
                            .schedule(close, UNAUTHENTICATED_IDLE_SECONDS, TimeUnit.SECONDS);
            admit(context, request, null);
            return;
        }
        Authorization shown = Authorization.of(request);
        Caller known = shown == null ? null : callers.known(shown);
        if (known != null) {
            admit(context, request, known);
        } else if (shown == null) {
            refuse(context, Responses.unauthorized());
        } else {
            authenticate(context, request, shown);
        }
    }

    private void authenticate(
            ChannelHandlerContext context, HttpRequest request, Authorization shown) {
        context.channel().config().setAutoRead(false);
        callers.authenticate(
                shown,
                who -> {
                    if (who == null) {
                        refuse(context, Responses.unauthorized());
                    } else {
                        admit(context, request, who);
                    }
                    context.channel().config().setAutoRead(true);
                });
    }

    private void admit(ChannelHandlerContext context, HttpRequest request, @Nullable Caller who) {
        caller = who;
        callers.connection().established();
        context.fireChannelRead(request);
    }

    private void refuse(ChannelHandlerContext context, FullHttpResponse response) {
        refused = true;
        Responses.send(context, false, response);
    }

    private void cancelIdle() {
        if (idle != null) {
            idle.cancel(false);
            idle = null;
        }
    }

    static boolean isPublic(String path) {
        return path.equals(LOGIN) || !(path.startsWith("/api/") || path.equals("/metrics"));
    }
}
