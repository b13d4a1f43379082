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
 * Splits the byte stream into frames with a 4-byte length prefix. The length is validated first.
 * Until memory is reserved for a frame, its buffer grows only in proportion to the bytes received.
 */
public final class FrameDecoder extends ChannelInboundHandlerAdapter {
    private static final int LENGTH_BYTES = 4;

    /** The first two bytes of a TLS ClientHello, read as the upper half of a frame length. */
    private static final int TLS_HANDSHAKE = 0x1603;

    /**
     * The maximum ratio of a frame's buffer size to the bytes received. Each growth copies the
     * buffer.
     */
    private static final long GROWTH = 2;

    private final int maxFrameBytes;
    private final FrameReservation memory;
    private final BooleanSupplier admitsLargeFrame;
    private @Nullable ByteBuf partial;
    private boolean failed;

    /**
     * Creates a decoder for one connection.
     *
     * @param maxFrameBytes the maximum frame size; a larger frame closes the connection
     * @param memory reserves memory for incomplete frames; the connection stops reading while it
     *     waits
     * @param admitsLargeFrame called while a large frame arrives; if it returns false, the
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

    /** Returns true if memory is reserved for the incomplete frame. */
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
                            ? "the client started a TLS handshake on a listener without TLS"
                            : "frame of "
                                    + length
                                    + " bytes exceeds request.max.bytes ("
                                    + maxFrameBytes
                                    + " bytes)");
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
