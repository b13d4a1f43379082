// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import io.mortise.connections.FrameAssembler;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** Splits a connection's bytes into frames. Confined to the connection's event loop. */
public final class FrameReader implements FrameAssembler.Frames {
    private final FrameAssembler assembler = new FrameAssembler();
    private final Sink sink;
    private int maxFrameBytes;

    /**
     * Creates a reader.
     *
     * @param maxFrameBytes the maximum frame size including overhead, until {@link #limit} changes
     *     it
     */
    public FrameReader(int maxFrameBytes, Sink sink) {
        this.maxFrameBytes = maxFrameBytes;
        this.sink = sink;
    }

    /** Receives the frames of a connection. */
    public interface Sink {
        /**
         * Returns true if a frame may be passed now. Otherwise bytes are buffered until the next
         * {@link #read}.
         */
        boolean accepts();

        /**
         * Receives a complete frame.
         *
         * @param payload borrowed: the receive buffer, with the payload between its reader and
         *     writer index; the callee may move both
         */
        void frame(int type, int channel, ByteBuf payload);
    }

    /** Sets the maximum frame size, including overhead. */
    public void limit(int bytes) {
        maxFrameBytes = bytes;
    }

    /**
     * Passes complete frames to the sink and buffers the remaining bytes.
     *
     * @param in borrowed; empty to resume with the buffered bytes
     * @throws AmqpException FRAME_ERROR if a frame is malformed, after which no further frame can
     *     be read
     */
    public void read(ByteBuf in, ByteBufAllocator allocator) {
        assembler.read(in, allocator, this);
    }

    /** Releases the buffered bytes. */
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
        // Like RabbitMQ, limit only the payload, because some clients do not count the overhead.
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
