// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import io.mortise.connections.http.Authorization;
import io.mortise.spi.admin.PassiveAdminContext;
import io.mortise.spi.protocol.Connection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides on a passive node of a cluster whether this node or the active one answers a connection's
 * request. A relayed request arrives unchanged, so the active node authenticates, authorizes,
 * limits and audits it like any other. Both nodes close the connection after one response, because
 * the next request may belong to the other node.
 */
final class PassiveRouter extends ByteToMessageDecoder {
    /** More than the HTTP decoder accepts as a request line and headers. */
    private static final int MAX_HEAD_BYTES = 16 << 10;

    private final PassiveAdminContext plugin;
    private final Connection connection;
    private final ChannelGroup connections;
    private final Runnable addLocalHandlers;
    private final HeadParser parser = new HeadParser();

    /**
     * Creates the handler for one connection.
     *
     * @param connections the connections that are closed when this plugin stops
     */
    PassiveRouter(
            PassiveAdminContext plugin,
            Connection connection,
            ChannelGroup connections,
            Runnable addLocalHandlers) {
        this.plugin = plugin;
        this.connection = connection;
        this.connections = connections;
        this.addLocalHandlers = addLocalHandlers;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf received, List<Object> out)
            throws Exception {
        HttpRequest request = parser.parse(context, received);
        if (request == null) {
            if (received.readableBytes() > MAX_HEAD_BYTES) {
                received.skipBytes(received.readableBytes());
                context.close();
            }
            return;
        }
        if (isLocal(request)) {
            addLocalHandlers.run();
        } else {
            connections.remove(context.channel());
            plugin.relay(connection, received.readRetainedSlice(received.readableBytes()));
        }
        ReferenceCountUtil.release(request);
        context.pipeline().remove(this); // Passes the unread bytes on.
    }

    @Override
    protected void decodeLast(ChannelHandlerContext context, ByteBuf received, List<Object> out) {
        // The client has closed the connection before its request was complete.
    }

    private boolean isLocal(HttpRequest request) {
        if (!request.decoderResult().isSuccess()) {
            return true;
        }
        String path = new QueryStringDecoder(request.uri()).rawPath();
        return switch (path) {
            case "/metrics" -> true;
            case "/api/v1/cluster" ->
                    request.method().equals(HttpMethod.GET) && !mayHaveSession(request);
            case CallerResolver.LOGIN -> false;
            default ->
                    plugin.administration().isNodeRoute(path)
                            || (CallerResolver.isPublic(path)
                                    && !WebSocketUpgrades.asksForWebSocket(request));
        };
    }

    private boolean mayHaveSession(HttpRequest request) {
        Authorization shown = Authorization.of(request);
        return shown != null
                && shown.user() == null
                && plugin.mayBeSessionToken(shown.secret())
                && !plugin.administration().authorized(shown.secret());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    /** Parses the request line and the headers without consuming them. */
    private static final class HeadParser extends HttpRequestDecoder {
        private int parsedBytes;

        /** Returns the request, or null if more bytes are needed. */
        @Nullable HttpRequest parse(ChannelHandlerContext context, ByteBuf received)
                throws Exception {
            ByteBuf view = received.slice().skipBytes(parsedBytes);
            List<Object> parsed = new ArrayList<>();
            decode(context, view, parsed);
            parsedBytes = view.readerIndex();
            return parsed.isEmpty() ? null : (HttpRequest) parsed.getFirst();
        }
    }
}
