// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Closes connections so that the peer can still read the last response. Closing a socket that has
 * or later receives unread bytes sends a TCP reset, and the peer then discards its unread data.
 * This handler therefore shuts down the output first, and discards input until the peer closes, a
 * byte limit is exceeded, or a timeout expires. The plugin's handlers see the close immediately.
 */
@Sharable
final class LingeringClose extends ChannelOutboundHandlerAdapter {
    static final LingeringClose INSTANCE = new LingeringClose();

    private static final long PATIENCE_MILLIS = 1_000;
    private static final int MAX_BYTES = 16 << 20;

    private LingeringClose() {}

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        Channel channel = ctx.channel();
        if (!channel.isActive() || !(channel instanceof DuplexChannel duplex)) {
            ctx.close(promise);
            return;
        }
        if (!promise.isVoid()) {
            channel.closeFuture().addListener(closed -> promise.trySuccess());
        }
        if (ctx.pipeline().get(DiscardHandler.class) == null) {
            linger(ctx, duplex);
        }
    }

    private static void linger(ChannelHandlerContext ctx, DuplexChannel channel) {
        var rest = new DiscardHandler(ctx);
        ctx.pipeline().addFirst(rest);
        channel.shutdownOutput()
                .addListener(
                        ended -> {
                            if (!ended.isSuccess()) {
                                ctx.close();
                            }
                        });
        try {
            ctx.executor().execute(rest::tell);
            var timeout =
                    ctx.executor()
                            .schedule(() -> ctx.close(), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            channel.closeFuture().addListener(_ -> timeout.cancel(false));
        } catch (RejectedExecutionException loopEnds) {
            ctx.close();
        }
        ctx.read();
    }

    /** The first handler in the pipeline of a closing connection. It discards all input. */
    private static final class DiscardHandler extends ChannelInboundHandlerAdapter {
        private final ChannelHandlerContext behind;
        private int bytes;
        private boolean told;

        DiscardHandler(ChannelHandlerContext behind) {
            this.behind = behind;
        }

        /** Fires channelInactive once, when lingering starts or the socket closes. */
        void tell() {
            if (!told) {
                told = true;
                behind.fireChannelInactive();
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf thrownAway = (ByteBuf) message;
            bytes += thrownAway.readableBytes();
            thrownAway.release();
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            if (bytes > MAX_BYTES) {
                ctx.close();
            } else {
                ctx.read(); // Read even if the plugin had paused reading.
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            tell();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            // Ignored, because nothing more is written.
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            // Ignored, because these events are caused by the shutdown itself.
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close(); // Most likely a reset, so the peer is no longer reading.
        }
    }
}
