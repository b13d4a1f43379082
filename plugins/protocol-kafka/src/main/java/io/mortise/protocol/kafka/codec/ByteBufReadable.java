// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.apache.kafka.common.protocol.Readable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Adapts a buffer for reading by Kafka's generated message classes. The buffer is borrowed: record
 * bytes and other zero-copy fields are views of it, valid while the caller holds the frame.
 */
public final class ByteBufReadable implements Readable {
    /**
     * The maximum declared length of an array. Generated code allocates a list of the declared
     * length if {@link #remaining()} covers it, so a 100 MB frame could otherwise allocate 100
     * million references.
     */
    private static final int MAX_ARRAY_ELEMENTS = 1 << 20;

    /**
     * The maximum number of fields in a request. Parsed objects take far more memory than small
     * fields take on the wire.
     */
    private static final int MAX_FIELDS = 1_000_000;

    private final ByteBuf buffer;
    private int fields;

    /** Creates a reader that starts at the buffer's reader index. */
    public ByteBufReadable(ByteBuf buffer) {
        this.buffer = buffer;
    }

    @Override
    public byte readByte() {
        countField();
        return buffer.readByte();
    }

    @Override
    public short readShort() {
        countField();
        return buffer.readShort();
    }

    @Override
    public int readInt() {
        countField();
        return buffer.readInt();
    }

    @Override
    public long readLong() {
        countField();
        return buffer.readLong();
    }

    @Override
    public double readDouble() {
        return buffer.readDouble();
    }

    @Override
    public byte[] readArray(int length) {
        byte[] bytes = new byte[checked(length)];
        buffer.readBytes(bytes);
        return bytes;
    }

    @Override
    public String readString(int length) {
        String text =
                buffer.toString(buffer.readerIndex(), checked(length), StandardCharsets.UTF_8);
        buffer.skipBytes(length);
        // An invalid UTF-8 byte is re-encoded as three bytes, and responses and logs repeat strings
        // from the request.
        if (length > Short.MAX_VALUE / 3 && ByteBufUtil.utf8Bytes(text) > Short.MAX_VALUE) {
            throw new MalformedRequestException(
                    "a string of " + length + " bytes is not valid UTF-8");
        }
        return text;
    }

    @Override
    public ByteBuffer readByteBuffer(int length) {
        ByteBuffer view = buffer.nioBuffer(buffer.readerIndex(), checked(length));
        buffer.skipBytes(length);
        return view;
    }

    @Override
    public int readUnsignedVarint() {
        countField();
        int value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            byte next = buffer.readByte();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedRequestException("varint longer than 5 bytes");
    }

    @Override
    public int readVarint() {
        int value = readUnsignedVarint();
        return (value >>> 1) ^ -(value & 1);
    }

    @Override
    public long readVarlong() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            byte next = buffer.readByte();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new MalformedRequestException("varlong longer than 10 bytes");
    }

    /**
     * Returns the readable bytes, capped at {@link #MAX_ARRAY_ELEMENTS} to limit the declared
     * length of arrays.
     */
    @Override
    public int remaining() {
        return Math.min(buffer.readableBytes(), MAX_ARRAY_ELEMENTS);
    }

    @Override
    public Readable slice() {
        return new ByteBufReadable(buffer.slice());
    }

    private void countField() {
        if (++fields > MAX_FIELDS) {
            throw new MalformedRequestException(
                    "the request exceeds the maximum of "
                            + MAX_FIELDS
                            + " fields; split it into smaller requests");
        }
    }

    private int checked(int length) {
        if (length < 0 || length > buffer.readableBytes()) {
            throw new MalformedRequestException(
                    "a field declares "
                            + length
                            + " bytes, but the remaining size is "
                            + buffer.readableBytes()
                            + " bytes");
        }
        return length;
    }
}
