// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.protocol.Detector.Detection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;

import java.util.List;

/**
 * Detects the protocol of a connection on a shared port from its first bytes, on the kernel's
 * accepting loop. It then moves the connection and these bytes to the plugin of that protocol.
 */
final class ProtocolChoice extends HeldBytes {
    /** The maximum number of bytes that are passed to a detector. */
    private static final int MAX_BYTES = 64;

    private final List<Claim> claims;
    private final ReadBuffers buffers;
    private final boolean encrypted;
    private final FirstFrameTimeouts.Pending pending;
    private boolean moving;

    ProtocolChoice(
            List<Claim> claims,
            ReadBuffers buffers,
            boolean encrypted,
            FirstFrameTimeouts.Pending pending) {
        this.claims = claims;
        this.buffers = buffers;
        this.encrypted = encrypted;
        this.pending = pending;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        super.channelRead(ctx, message);
        ByteBuf seen = held();
        if (!moving && seen != null) {
            choose(ctx, seen);
        }
    }

    private void choose(ChannelHandlerContext ctx, ByteBuf bytes) {
        int length = Math.min(MAX_BYTES, bytes.readableBytes());
        ByteBuf shown = bytes.slice(bytes.readerIndex(), length);
        boolean undecided = false;
        for (Claim claim : claims) {
            if (undecided && length < MAX_BYTES && claim.takesAll()) {
                return; // Another detector may still match when more bytes arrive.
            }
            Detection detection = claim.detector().detect(shown);
            if (detection == Detection.MATCH) {
                move(ctx, claim);
                return;
            }
            undecided |= detection == Detection.NEED_MORE;
        }
        if (!undecided || length == MAX_BYTES) {
            ConnectionCloseLog.log(ctx.channel(), "its first bytes match no protocol of this port");
            ctx.close();
        }
    }

    /** Moves the connection to the plugin of a claim. */
    void move(ChannelHandlerContext ctx, Claim claim) {
        moving = true;
        pending.done();
        Channel channel = ctx.channel();
        if (!claim.count(channel)) {
            ctx.close();
            return;
        }
        claim.move(
                ctx,
                () ->
                        claim.begin(
                                new Arrival(
                                        channel,
                                        claim.name(),
                                        encrypted,
                                        buffers,
                                        claim.expect(channel))));
    }
}
