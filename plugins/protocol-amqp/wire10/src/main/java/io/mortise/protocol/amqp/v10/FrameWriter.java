// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.connections.Outbox;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.TypeCodec;
import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.types.security.SaslPerformative;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Writes the frames of one connection (AMQP 1.0, 2.3). */
final class FrameWriter {
    static final int HEADER_BYTES = 8;
    static final int AMQP = 0;
    static final int SASL = 1;

    /** The frame size that every peer must accept. */
    static final int MIN_FRAME_BYTES = 512;

    /**
     * The room for the frame header and the largest transfer performative that the broker sends.
     */
    private static final int TRANSFER_BYTES = 64;

    /** Smaller payloads are copied, because many small buffers cost more than the copy. */
    private static final int COPY_BYTES = 8192;

    private final Outbox outbox;
    private final LoopServices services;
    private int maxFrameBytes = MIN_FRAME_BYTES;

    FrameWriter(Outbox outbox, LoopServices services) {
        this.outbox = outbox;
        this.services = services;
    }

    /** Sets the largest frame that is written. */
    void limit(int bytes) {
        maxFrameBytes = bytes;
    }

    void header(byte[] header) {
        outbox.reserve(header.length).writeBytes(header);
    }

    void empty() {
        begin(outbox.reserve(HEADER_BYTES), AMQP, 0);
    }

    void sasl(SaslPerformative body) {
        write(services.saslCodec(), SASL, 0, body, 0);
    }

    void write(int channel, Performative body) {
        write(services.codec(), AMQP, channel, body, 0);
    }

    /**
     * Writes one transfer with as much of a borrowed message as fits, and advances the message's
     * reader index.
     */
    void transfer(int channel, Transfer transfer, ByteBuf message) {
        int length = Math.min(message.readableBytes(), maxFrameBytes - TRANSFER_BYTES);
        write(
                services.codec(),
                AMQP,
                channel,
                transfer.setMore(length < message.readableBytes()),
                length);
        if (length <= COPY_BYTES) {
            outbox.reserve(length).writeBytes(message, length);
        } else {
            outbox.append(message.readRetainedSlice(length));
        }
    }

    private void write(TypeCodec codec, int type, int channel, Object body, int payloadBytes) {
        ByteBuf out = outbox.reserve(TRANSFER_BYTES);
        int start = out.writerIndex();
        begin(out, type, channel);
        try {
            codec.write(body, out);
        } catch (RuntimeException e) {
            // An attach repeats the client's termini, which can hold values that have no encoding.
            out.writerIndex(start);
            throw ConditionException.invalid("cannot encode the reply: " + e.getMessage());
        }
        int size = out.writerIndex() - start + payloadBytes;
        if (size > maxFrameBytes) {
            out.writerIndex(start);
            throw new ConditionException(
                    AmqpError.FRAME_SIZE_TOO_SMALL,
                    "a reply of %s bytes exceeds the max-frame-size of %s"
                            .formatted(size, maxFrameBytes));
        }
        out.setInt(start, size);
    }

    private static void begin(ByteBuf out, int type, int channel) {
        out.writeInt(HEADER_BYTES)
                .writeByte(HEADER_BYTES / Integer.BYTES)
                .writeByte(type)
                .writeShort(channel);
    }
}
