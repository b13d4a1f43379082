// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import io.mortise.spi.protocol.Connection;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;

/**
 * Hands a connection over to the kernel when a request asks for MQTT over WebSocket. This handler
 * precedes authentication, because such a client logs in with its CONNECT packet.
 */
final class WebSocketUpgrades extends ChannelInboundHandlerAdapter {
    private final Connection connection;
    private final ChannelGroup connections;

    /**
     * Creates the handler for one connection.
     *
     * @param connections the connections that are closed when this plugin stops
     */
    WebSocketUpgrades(Connection connection, ChannelGroup connections) {
        this.connection = connection;
        this.connections = connections;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request
                && asksForWebSocket(request)
                && connection.upgradeToWebSocket(request.uri(), request.headers())) {
            connections.remove(context.channel());
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    static boolean asksForWebSocket(HttpRequest request) {
        return request.decoderResult().isSuccess()
                && request.method().equals(HttpMethod.GET)
                && request.headers()
                        .containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    }
}
