// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.codec;

import io.mortise.connections.FrameReservation;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/**
 * Cuts the stream into frames of a 4-byte length and that many bytes. The length is checked before
 * anything else; room for a frame grows with the bytes that arrived, until its memory is reserved.
 */
public final class FrameDecoder extends ChannelInboundHandlerAdapter {
    private static final int LENGTH_BYTES = 4;

    /** What a ClientHello begins with, where the upper half of a length is expected. */
    private static final int TLS_HANDSHAKE = 0x1603;

    /** A frame's buffer is at most so many times what has arrived of it; each growth is a copy. */
    private static final long GROWTH = 2;

    private final int maxFrameBytes;
    private final FrameReservation memory;
    private final BooleanSupplier admitsLargeFrame;
    private @Nullable ByteBuf partial;
    private boolean failed;

    /**
     * @param maxFrameBytes a longer frame ends the connection
     * @param memory reserves incomplete frames; the connection stops reading while it waits
     * @param admitsLargeFrame asked while a large frame arrives; if it returns false, the
     *     connection has stopped reading or is closed
     */
    public FrameDecoder(
            int maxFrameBytes, FrameReservation memory, BooleanSupplier admitsLargeFrame) {
        this.admitsLargeFrame = admitsLargeFrame;
        this.memory = memory;
        this.maxFrameBytes = maxFrameBytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (!failed) {
                completePartial(ctx, in);
                cutWholeFrames(ctx, in);
                keepRest(ctx, in);
                if (memory.isWaiting()) {
                    ctx.channel().config().setAutoRead(false);
                }
            }
        } catch (MalformedRequestException e) {
            failed = true;
            throw e;
        } finally {
            in.release();
        }
    }

    private void completePartial(ChannelHandlerContext ctx, ByteBuf in) {
        ByteBuf started = partial;
        if (started == null) {
            return;
        }
        if (started.readableBytes() < LENGTH_BYTES) {
            append(started, in, LENGTH_BYTES - started.readableBytes());
            if (started.readableBytes() < LENGTH_BYTES) {
                return;
            }
        }
        int total = LENGTH_BYTES + checkedLength(started);
        int arrived = started.readableBytes() + in.readableBytes();
        if (arrived < total && reserve(total, arrived) && started.capacity() < total) {
            started.capacity(total);
        }
        append(started, in, total - started.readableBytes());
        if (started.readableBytes() == total) {
            partial = null;
            started.skipBytes(LENGTH_BYTES);
            memory.arrived();
            Registration reserved = memory.take();
            ctx.fireChannelRead(reserved == null ? started : new ReservedFrame(started, reserved));
        }
    }

    /** Returns true if the incomplete frame has its memory. */
    private boolean reserve(int total, int arrived) {
        return FrameReservation.isNeeded(total, arrived)
                && (total <= MemoryBudget.SMALL_BYTES || admitsLargeFrame.getAsBoolean())
                && memory.arriving(total, arrived);
    }

    private void cutWholeFrames(ChannelHandlerContext ctx, ByteBuf in) {
        while (partial == null && in.readableBytes() >= LENGTH_BYTES) {
            int length = checkedLength(in);
            if (in.readableBytes() - LENGTH_BYTES < length) {
                return;
            }
            in.skipBytes(LENGTH_BYTES);
            ctx.fireChannelRead(in.readRetainedSlice(length));
        }
    }

    private void keepRest(ChannelHandlerContext ctx, ByteBuf in) {
        if (in.isReadable()) {
            ByteBuf rest = ctx.alloc().ioBuffer(in.readableBytes());
            rest.writeBytes(in);
            partial = rest;
        }
    }

    private static void append(ByteBuf to, ByteBuf from, int missing) {
        int count = Math.min(missing, from.readableBytes());
        if (to.writableBytes() < count) {
            int needed = to.readableBytes() + count;
            to.capacity((int) Math.min(to.readableBytes() + (long) missing, GROWTH * needed));
        }
        to.writeBytes(from, count);
    }

    private int checkedLength(ByteBuf frame) {
        int length = frame.getInt(frame.readerIndex());
        if (length < 0 || length > maxFrameBytes) {
            throw new MalformedRequestException(
                    length >>> 16 == TLS_HANDSHAKE
                            ? "it speaks TLS, and this listener does not"
                            : "frame of "
                                    + length
                                    + " bytes, at most "
                                    + maxFrameBytes
                                    + " are accepted");
        }
        return length;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        memory.release();
        ByteBuf started = partial;
        partial = null;
        if (started != null) {
            started.release();
        }
    }

    /** A frame that keeps its reservation until its last reference is released. */
    private static final class ReservedFrame extends CompositeByteBuf {
        private final Registration reservation;

        ReservedFrame(ByteBuf frame, Registration reservation) {
            super(frame.alloc(), frame.isDirect(), 2, frame);
            this.reservation = reservation;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            reservation.close();
        }
    }
}
