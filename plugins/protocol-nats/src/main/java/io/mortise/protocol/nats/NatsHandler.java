// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import io.mortise.spi.protocol.ConnectedClient;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/** Forwards the events of a channel and the kernel's requests to a {@link NatsConnection}. */
final class NatsHandler extends ChannelInboundHandlerAdapter implements ConnectedClient {
    private static final Logger LOG = LoggerFactory.getLogger(NatsHandler.class);

    private final NatsConnection client;

    NatsHandler(NatsConnection client) {
        this.client = client;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            client.received(bytes);
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        client.writabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        client.closed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            LOG.error("Closing {} after an unexpected error", client, cause);
            client.connection().reportInternalError(cause);
        }
        client.closing(cause.toString());
        var _ = context.close();
    }

    @Override
    public Activity activity() {
        return client.activity();
    }

    @Override
    public void disconnect(String reason) {
        client.end(NatsError.unauthorized(reason));
    }
}
