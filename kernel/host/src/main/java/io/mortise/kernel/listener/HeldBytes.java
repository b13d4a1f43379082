// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

/** Buffers a connection's inbound bytes until the target plugin has added its handlers. */
class HeldBytes extends ChannelInboundHandlerAdapter {
    private @Nullable ByteBuf held;
    private boolean ended;

    /** Returns the buffered bytes, or null if none have arrived. */
    final @Nullable ByteBuf held() {
        return held;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!(message instanceof ByteBuf bytes)) {
            ReferenceCountUtil.release(message); // The end of the HTTP upgrade request.
        } else if (held == null) {
            held = bytes;
        } else {
            held = ctx.alloc().compositeBuffer().addComponent(true, held).addComponent(true, bytes);
        }
    }

    /**
     * Removes this handler. The following handlers see a new connection with the buffered bytes.
     *
     * @param next adds those handlers; it is not run if the connection has closed, because they
     *     would never be notified of the close
     */
    final void passOn(ChannelHandlerContext ctx, Runnable next) {
        if (ended) {
            return;
        }
        next.run();
        ctx.channel().config().setAutoRead(true); // First, as the plugin may disable it again.
        ctx.fireChannelActive();
        ByteBuf bytes = held;
        held = null;
        if (bytes != null) {
            ctx.fireChannelRead(bytes);
            ctx.fireChannelReadComplete();
        }
        ctx.pipeline().remove(this);
    }

    /** Moves the channel to an event loop of {@code target}, and calls {@link #passOn} there. */
    final void move(ChannelHandlerContext ctx, PluginListeners target, Runnable next) {
        Channel channel = ctx.channel();
        channel.config().setAutoRead(false);
        ChannelFutureListener adopted =
                future -> {
                    if (future.isSuccess()) {
                        passOn(ctx, next);
                    } else {
                        forget();
                    }
                };
        channel.deregister().addListener(left -> target.adopt(channel).addListener(adopted));
    }

    /** Returns true if the connection has closed or was handed over. */
    final boolean hasEnded() {
        return ended;
    }

    /** Releases the buffered bytes and prevents a later handover. */
    final void forget() {
        ended = true;
        if (held != null) {
            held.release();
            held = null;
        }
    }

    @Override
    public final void channelInactive(ChannelHandlerContext ctx) {
        forget();
        ctx.fireChannelInactive();
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }

    @Override
    public final void handlerRemoved(ChannelHandlerContext ctx) {
        forget();
    }
}
