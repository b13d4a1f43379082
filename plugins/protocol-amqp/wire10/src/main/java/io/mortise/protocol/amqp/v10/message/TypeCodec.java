// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.codec.DecodeException;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.codec.EncoderState;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.codec.decoders.ProtonDecoderFactory;
import org.apache.qpid.protonj2.codec.encoders.ProtonEncoderFactory;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

import java.time.Instant;

/**
 * Reads and writes the AMQP type system with Qpid ProtonJ2. Confined to one event loop.
 *
 * <p>It reads from byte arrays, so that decoded values hold no pooled memory. Malformed input
 * throws a {@link ConditionException}.
 */
public final class TypeCodec {

    private static final int SCRATCH_BYTES = 4096;

    private final Decoder decoder;
    private final DecoderState decoding;
    private final Encoder encoder;
    private final EncoderState encoding;
    private final byte[] copy = new byte[SCRATCH_BYTES];
    private ProtonBuffer scratch = new ProtonByteArrayBuffer(SCRATCH_BYTES);

    private TypeCodec(Decoder decoder, Encoder encoder) {
        this.decoder = decoder;
        this.decoding = decoder.newDecoderState().setDepthLimit(EncodingScanner.MAX_DEPTH);
        this.encoder = encoder;
        this.encoding = encoder.newEncoderState();
    }

    /** Returns a codec for performatives and messages. */
    public static TypeCodec amqp() {
        return new TypeCodec(ProtonDecoderFactory.create(), ProtonEncoderFactory.create());
    }

    /** Returns a codec for the frames of SASL. */
    public static TypeCodec sasl() {
        return new TypeCodec(ProtonDecoderFactory.createSasl(), ProtonEncoderFactory.createSasl());
    }

    /** Returns a view of a part of an array, whose offsets are the array's indexes. */
    public static ProtonBuffer view(byte[] bytes, int from, int to) {
        return new ProtonByteArrayBuffer(bytes).setWriteOffset(to).setReadOffset(from);
    }

    /** Reads one value. A timestamp is an {@link Instant}, but a Long inside another value. */
    public @Nullable Object read(ProtonBuffer in) {
        try {
            EncodingScanner.check(in, in.getReadOffset());
            boolean timestamp = in.getByte(in.getReadOffset()) == EncodingCodes.TIMESTAMP;
            Object value = decoder.readObject(in, decoding);
            return timestamp ? Instant.ofEpochMilli((Long) value) : value;
        } catch (RuntimeException e) {
            throw malformed(e);
        }
    }

    /** Reads the descriptor of a described value, and returns the value's class. */
    Class<?> readDescriptor(ProtonBuffer in) {
        try {
            if (in.getByte(in.getReadOffset()) == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
                EncodingScanner.check(in, in.getReadOffset() + 1);
            }
            return decoder.readNextTypeDecoder(in, decoding).getTypeClass();
        } catch (RuntimeException e) {
            throw malformed(e);
        }
    }

    /** Skips one value without decoding its elements. */
    void skip(ProtonBuffer in) {
        try {
            in.setReadOffset(EncodingScanner.end(in, in.getReadOffset()));
        } catch (RuntimeException e) {
            throw malformed(e);
        }
    }

    /** Reads the beginning of a map or of null, and returns the number of entries. */
    int readMapSize(ProtonBuffer in) {
        try {
            int elements =
                    switch (in.readByte()) {
                        case EncodingCodes.NULL -> 0;
                        case EncodingCodes.MAP8 -> in.readShort() & 0xFF;
                        case EncodingCodes.MAP32 -> (int) in.readLong();
                        default -> -1;
                    };
            if (elements < 0 || elements % 2 != 0) {
                throw new DecodeException("expected a map");
            }
            return elements / 2;
        } catch (RuntimeException e) {
            throw malformed(e);
        }
    }

    private ConditionException malformed(RuntimeException cause) {
        decoding.reset();
        return new ConditionException(
                AmqpError.DECODE_ERROR, "malformed AMQP data: " + cause.getMessage());
    }

    /** Appends one value. */
    public void write(@Nullable Object value, ByteBuf out) {
        encoder.writeObject(scratch.clear(), encoding, value);
        while (scratch.isReadable()) {
            int length = Math.min(copy.length, scratch.getReadableBytes());
            scratch.readBytes(copy, 0, length);
            out.writeBytes(copy, 0, length);
        }
        if (scratch.capacity() > SCRATCH_BYTES) {
            scratch = new ProtonByteArrayBuffer(SCRATCH_BYTES);
        }
    }
}
