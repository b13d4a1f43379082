// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;

import java.util.concurrent.TimeUnit;

/**
 * Copies the bytes of one side of a relayed connection to the other side, which is on the same
 * event loop. It reads only while the other side is writable.
 */
final class RelayPipe extends ChannelInboundHandlerAdapter {
    /** The time that one side has to take the last bytes after the other side has closed. */
    private static final long DRAIN_SECONDS = 10;

    private final Channel other;

    RelayPipe(Channel other) {
        this.other = other;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        var _ = other.write(bytes, other.voidPromise());
        if (!other.isWritable()) {
            ctx.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        other.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            other.config().setAutoRead(true);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        Future<?> deadline =
                ctx.executor()
                        .schedule(
                                () -> other.unsafe().close(other.voidPromise()),
                                DRAIN_SECONDS,
                                TimeUnit.SECONDS);
        other.closeFuture().addListener(_ -> deadline.cancel(false));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        var _ = ctx.close();
    }
}
