// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import io.mortise.connections.http.HttpPipeline;
import io.mortise.connections.http.UnsentResponses;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.AdminContext;
import io.mortise.spi.admin.Administration.Caller;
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

import java.util.Objects;

/**
 * Handles the complete requests of one connection in order. Each request runs off the event loop,
 * and reading is paused until its response is written.
 */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    private final AdminContext context;
    private final Api api;
    private final HttpPipeline.Stages<Caller> stages;

    RequestHandler(AdminContext context, Api api, HttpPipeline.Stages<Caller> stages) {
        this.context = context;
        this.api = api;
        this.stages = stages;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext channel, FullHttpRequest request) {
        boolean keepAlive = HttpUtil.isKeepAlive(request);
        if (!request.decoderResult().isSuccess()) {
            send(channel, false, Answer.error(400, "not an HTTP/1.1 request").response());
            return;
        }
        var uri = new QueryStringDecoder(request.uri());
        String method = request.method().name();
        byte[] body = ByteBufUtil.getBytes(request.content());
        Caller caller = Objects.requireNonNull(stages.gate().result());
        var call =
                new Call(method, uri, body, new BrokerRequests(context.administration(), caller));
        Registration reserved = stages.bodies().take();
        channel.channel().config().setAutoRead(false);
        context.scheduler()
                .execute(
                        () -> {
                            try (reserved) {
                                FullHttpResponse response = answer(call).response();
                                channel.executor()
                                        .execute(
                                                () ->
                                                        send(
                                                                channel,
                                                                keepAlive,
                                                                ifRoom(call, response)));
                            }
                        });
    }

    /** Replaces the response to a read, which can be repeated, if it does not fit into memory. */
    private FullHttpResponse ifRoom(Call call, FullHttpResponse response) {
        if (!call.method().equals("GET")
                || stages.unsent().hasRoom(response.content().readableBytes())) {
            return response;
        }
        response.release();
        return Answer.error(503, UnsentResponses.NO_ROOM.message()).response();
    }

    private Answer answer(Call call) {
        try {
            return api.answer(call);
        } catch (BrokerRequests.RefusedRequest refused) {
            return Answer.error(refused.status(), refused.getMessage());
        } catch (RuntimeException bug) {
            LOG.error("{} {} failed", call.method(), call.uri().path(), bug);
            return Answer.error(500, "internal error; see the broker's log");
        }
    }

    private static void send(
            ChannelHandlerContext channel, boolean keepAlive, FullHttpResponse response) {
        if (keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
            channel.writeAndFlush(response)
                    .addListener(_ -> channel.channel().config().setAutoRead(true));
        } else {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        LOG.debug("Connection {} ended: {}", channel.channel().remoteAddress(), cause.toString());
        channel.close();
    }
}
