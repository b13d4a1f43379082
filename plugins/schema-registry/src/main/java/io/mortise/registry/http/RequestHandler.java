// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.http;

import io.mortise.connections.http.HttpPipeline;
import io.mortise.connections.http.UnsentResponses;
import io.mortise.registry.store.RegistryException;
import io.mortise.spi.Registration;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Answers the requests of one connection in order. They run outside the event loop, so that no
 * schema delays other clients.
 */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    private final Routes routes;
    private final Function<Principal, Caller> callers;
    private final HttpPipeline.Stages<Principal> stages;
    private final Executor background;

    RequestHandler(
            Routes routes,
            Function<Principal, Caller> callers,
            HttpPipeline.Stages<Principal> stages,
            Executor background) {
        this.routes = routes;
        this.callers = callers;
        this.stages = stages;
        this.background = background;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext channel, FullHttpRequest request) {
        if (!request.decoderResult().isSuccess()) {
            send(channel, false, Responses.error(400, "This is not an HTTP/1.1 request"));
            return;
        }
        boolean keepAlive = HttpUtil.isKeepAlive(request);
        Caller caller = callers.apply(Objects.requireNonNull(stages.gate().result()));
        boolean wantsPlainJson =
                request.headers()
                        .contains(HttpHeaderNames.ACCEPT, HttpHeaderValues.APPLICATION_JSON, true);
        String method = request.method().name();
        var uri = new QueryStringDecoder(request.uri());
        ByteBuffer content = ByteBuffer.wrap(ByteBufUtil.getBytes(request.content()));
        Registration reserved = stages.bodies().take();
        channel.channel().config().setAutoRead(false);
        background.execute(
                () -> {
                    try (reserved) {
                        FullHttpResponse response =
                                ifRoom(method, answer(caller, method, uri, content));
                        if (wantsPlainJson) {
                            response.headers()
                                    .set(
                                            HttpHeaderNames.CONTENT_TYPE,
                                            HttpHeaderValues.APPLICATION_JSON);
                        }
                        channel.executor().execute(() -> send(channel, keepAlive, response));
                    }
                });
    }

    private FullHttpResponse answer(
            Caller caller, String method, QueryStringDecoder uri, ByteBuffer content) {
        try {
            Routes.Match match = routes.find(method, uri.rawPath());
            return Responses.of(
                    match.handler()
                            .apply(new Call(caller, match.variables(), uri.parameters(), content)));
        } catch (RegistryException refusal) {
            return Responses.error(refusal);
        } catch (IllegalArgumentException invalid) {
            return Responses.error(400, String.valueOf(invalid.getMessage()));
        } catch (RuntimeException | StackOverflowError bug) {
            LOG.error("A {} request to the schema registry failed", method, bug);
            return Responses.error(500, "Internal error; see the broker's log");
        }
    }

    private FullHttpResponse ifRoom(String method, FullHttpResponse response) {
        return !method.equals("GET") || stages.unsent().hasRoom(response.content().readableBytes())
                ? response
                : Responses.error(503, UnsentResponses.NO_ROOM.message());
    }

    private static void send(
            ChannelHandlerContext channel, boolean keepAlive, FullHttpResponse response) {
        HttpUtil.setKeepAlive(response, keepAlive);
        ChannelFutureListener resume = _ -> channel.channel().config().setAutoRead(true);
        channel.writeAndFlush(response)
                .addListener(keepAlive ? resume : ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        LOG.debug("Connection {} ended: {}", channel.channel().remoteAddress(), cause.toString());
        var _ = channel.close();
    }
}
