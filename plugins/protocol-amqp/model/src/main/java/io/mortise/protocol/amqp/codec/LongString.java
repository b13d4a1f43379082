// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

import io.netty.buffer.ByteBuf;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An AMQP long string: up to 4 GB of length-prefixed bytes. The content may be a secret, so it is
 * never printed.
 */
public final class LongString {
    private static final LongString EMPTY = new LongString(new byte[0]);

    private final byte[] bytes;

    private LongString(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Creates a long string from a text, encoded in UTF-8. */
    public static LongString of(String text) {
        return new LongString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates a long string from a copy of the bytes. */
    public static LongString of(byte[] bytes) {
        return new LongString(bytes.clone());
    }

    /** Reads a long string and advances the reader index. */
    public static LongString read(ByteBuf in) {
        int length = FieldTable.length(in);
        if (length == 0) {
            return EMPTY;
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return new LongString(bytes);
    }

    /** Appends the length and the bytes. */
    public void write(ByteBuf out) {
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    /** A copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the bytes decoded as UTF-8. */
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LongString that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "LongString[" + bytes.length + " bytes]";
    }
}
