// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import io.mortise.connections.FrameAssembler;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** Cuts a connection's bytes into frames. On the connection's loop. */
public final class FrameReader implements FrameAssembler.Frames {
    private final FrameAssembler assembler = new FrameAssembler();
    private final Sink sink;
    private int maxFrameBytes;

    /**
     * @param maxFrameBytes largest frame taken, its overhead included, until {@link #limit}
     */
    public FrameReader(int maxFrameBytes, Sink sink) {
        this.maxFrameBytes = maxFrameBytes;
        this.sink = sink;
    }

    /** Takes the frames of a connection. */
    public interface Sink {
        /** Whether a frame may come now; if not, bytes are kept until {@link #read} again. */
        boolean accepts();

        /**
         * A whole frame.
         *
         * @param payload borrowed: the octets between reader and writer index, which may be moved,
         *     of the buffer that they came in
         */
        void frame(int type, int channel, ByteBuf payload);
    }

    /** Sets the largest frame taken, its overhead included. */
    public void limit(int bytes) {
        maxFrameBytes = bytes;
    }

    /**
     * Hands on what is whole and keeps the rest.
     *
     * @param in borrowed; empty to go on with what was kept
     * @throws AmqpException FRAME_ERROR: what follows cannot be read
     */
    public void read(ByteBuf in, ByteBufAllocator allocator) {
        assembler.read(in, allocator, this);
    }

    /** Gives back what is kept. */
    public void release() {
        assembler.release();
    }

    @Override
    public boolean accepts() {
        return sink.accepts();
    }

    @Override
    public int length(ByteBuf in) {
        if (in.readableBytes() < Frames.HEADER_BYTES) {
            return 0;
        }
        int start = in.readerIndex();
        long payload = in.getUnsignedInt(start + 3);
        // As RabbitMQ does: clients are known to forget the overhead.
        if (payload > maxFrameBytes) {
            throw frameError(
                    in.getUnsignedByte(start),
                    "all octets = <<>>: {frame_too_large,"
                            + payload
                            + ","
                            + (maxFrameBytes - Frames.OVERHEAD)
                            + "}");
        }
        return (int) payload + Frames.OVERHEAD;
    }

    @Override
    public void frame(ByteBuf in, int length) {
        int start = in.readerIndex();
        int type = in.getUnsignedByte(start);
        int end = in.getUnsignedByte(start + length - 1);
        if (end != Frames.END) {
            throw frameError(type, "{invalid_frame_end_marker," + end + "}");
        }
        int channel = in.getUnsignedShort(start + 1);
        int written = in.writerIndex();
        in.setIndex(start + Frames.HEADER_BYTES, start + length - 1);
        try {
            sink.frame(type, channel, in);
        } finally {
            in.setIndex(start + length, written);
        }
    }

    private static AmqpException frameError(int type, String what) {
        return new AmqpException(ReplyCode.FRAME_ERROR, "type " + type + ", " + what);
    }
}
