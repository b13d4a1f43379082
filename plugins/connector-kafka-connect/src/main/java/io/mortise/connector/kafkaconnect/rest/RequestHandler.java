// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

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

import java.util.function.Supplier;

/**
 * Handles the complete requests of one connection in order. Each request runs off the event loop,
 * and reading is paused until it is answered.
 */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    private final AdminContext context;
    private final Api api;
    private final Supplier<Caller> caller;

    RequestHandler(AdminContext context, Api api, Supplier<Caller> caller) {
        this.context = context;
        this.api = api;
        this.caller = caller;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext channel, FullHttpRequest request) {
        boolean keepAlive = HttpUtil.isKeepAlive(request);
        if (!request.decoderResult().isSuccess()) {
            send(channel, false, Answer.error(400, "not an HTTP/1.1 request"));
            return;
        }
        var uri = new QueryStringDecoder(request.uri());
        String method = request.method().name();
        byte[] body = ByteBufUtil.getBytes(request.content());
        var broker = new BrokerRequests(context.administration(), caller.get());
        channel.channel().config().setAutoRead(false);
        context.scheduler()
                .execute(
                        () -> {
                            Answer answer = answer(new Call(method, uri, body, broker));
                            channel.executor()
                                    .execute(
                                            () -> {
                                                send(channel, keepAlive, answer);
                                                channel.channel().config().setAutoRead(true);
                                            });
                        });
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

    private static void send(ChannelHandlerContext channel, boolean keepAlive, Answer answer) {
        FullHttpResponse response = answer.response();
        if (keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
            channel.writeAndFlush(response);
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
