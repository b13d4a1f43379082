// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;

import java.util.function.BooleanSupplier;

/** Passes a client's input to its plugin only while this node may answer it. */
@Sharable
final class InputFence extends ChannelInboundHandlerAdapter {
    private final BooleanSupplier mayServe;

    InputFence(BooleanSupplier mayServe) {
        this.mayServe = mayServe;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (mayServe.getAsBoolean()) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
            var _ = context.close();
        }
    }
}
