// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp;

import io.mortise.spi.protocol.Connection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.io.IOException;
import java.util.function.Function;

/**
 * Reads a connection's protocol header, and then replaces itself with the handler of that version.
 */
final class VersionSwitch extends ChannelInboundHandlerAdapter {
    private static final int HEADER_BYTES = 8;

    private final Connection connection;
    private final Function<ByteBuf, ChannelHandler> handlerForHeader;
    private final ByteBuf header = Unpooled.buffer(HEADER_BYTES);

    VersionSwitch(Connection connection, Function<ByteBuf, ChannelHandler> handlerForHeader) {
        this.connection = connection;
        this.handlerForHeader = handlerForHeader;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        header.writeBytes(in, Math.min(header.writableBytes(), in.readableBytes()));
        if (header.isWritable()) {
            in.release();
            return;
        }
        try {
            context.pipeline().replace(this, null, handlerForHeader.apply(header));
        } catch (RuntimeException | Error e) {
            in.release();
            throw e;
        }
        context.fireChannelRead(header).fireChannelRead(in);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            connection.reportInternalError(cause);
            context.fireExceptionCaught(cause);
        }
        context.close();
    }
}
