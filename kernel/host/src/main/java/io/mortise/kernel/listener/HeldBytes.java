// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

/** Keeps what a connection has sent until the plugin that it goes to has added its handlers. */
class HeldBytes extends ChannelInboundHandlerAdapter {
    private @Nullable ByteBuf held;
    private boolean ended;

    /** Null if nothing has come. */
    final @Nullable ByteBuf held() {
        return held;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!(message instanceof ByteBuf bytes)) {
            ReferenceCountUtil.release(message); // the end of the HTTP request that led here
        } else if (held == null) {
            held = bytes;
        } else {
            held = ctx.alloc().compositeBuffer().addComponent(true, held).addComponent(true, bytes);
        }
    }

    /**
     * Leaves the pipeline: the handlers behind it see a fresh connection with these bytes.
     *
     * @param next adds them; not run if the connection has ended, of which they would never hear
     */
    final void passOn(ChannelHandlerContext ctx, Runnable next) {
        if (ended) {
            return;
        }
        next.run();
        ctx.channel().config().setAutoRead(true); // first: the plugin may stop it again
        ctx.fireChannelActive();
        ByteBuf bytes = held;
        held = null;
        if (bytes != null) {
            ctx.fireChannelRead(bytes);
            ctx.fireChannelReadComplete();
        }
        ctx.pipeline().remove(this);
    }

    /** The connection goes nowhere. */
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
