// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads short strings and caches them, because consecutive messages usually have the same exchange,
 * routing key and consumer tag. Each instance is confined to one event loop.
 */
public final class ShortStrings {
    private static final int SLOT_BITS = 10;
    private static final int SLOTS = 1 << SLOT_BITS;
    private static final int MAX_BYTES = 255;
    private static final int MAX_CHARACTER_BYTES = 4;
    private static final long MIXER = 0x9E3779B97F4A7C15L;

    private final @Nullable ByteBuf[] bytes = new @Nullable ByteBuf[SLOTS];
    private final @Nullable String[] texts = new @Nullable String[SLOTS];

    /** Reads a short string and advances the reader index. */
    public String read(ByteBuf in) {
        int length = in.readUnsignedByte();
        if (length == 0) {
            return "";
        }
        int start = in.readerIndex();
        in.skipBytes(length);
        int slot = slot(in, start, length);
        ByteBuf known = bytes[slot];
        String text = texts[slot];
        if (known != null
                && text != null
                && known.capacity() == length
                && ByteBufUtil.equals(known, 0, in, start, length)) {
            return text;
        }
        byte[] fresh = ByteBufUtil.getBytes(in, start, length);
        String decoded = decode(fresh);
        bytes[slot] = Unpooled.wrappedBuffer(fresh);
        texts[slot] = decoded;
        return decoded;
    }

    /** Returns true if {@link #write} does not truncate the text. */
    public static boolean fits(String text) {
        return text.length() <= MAX_BYTES / 3
                || text.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES;
    }

    /** Returns true if {@link #write} may have truncated a text to this many bytes. */
    public static boolean mayBeTruncated(int bytes) {
        return bytes > MAX_BYTES - MAX_CHARACTER_BYTES;
    }

    /** Appends a short string, truncated to 255 bytes at a character boundary. */
    public static void write(String text, ByteBuf out) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        int end = encoded.length;
        if (end > MAX_BYTES) {
            end = MAX_BYTES;
            while ((encoded[end] & 0xC0) == 0x80) {
                end--;
            }
        }
        out.writeByte(end).writeBytes(encoded, 0, end);
    }

    /** Returns the cache slot of a string: the upper bits of a hash over eight bytes at a time. */
    private static int slot(ByteBuf in, int start, int length) {
        long mixed = length;
        int at = 0;
        for (; at <= length - Long.BYTES; at += Long.BYTES) {
            mixed = (mixed ^ in.getLong(start + at)) * MIXER;
        }
        for (; at < length; at++) {
            mixed = (mixed ^ in.getByte(start + at)) * MIXER;
        }
        return (int) (mixed >>> Long.SIZE - SLOT_BITS);
    }

    private static String decode(byte[] encoded) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(encoded)).toString();
        } catch (CharacterCodingException e) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    "short string is not UTF-8: " + Arrays.toString(encoded));
        }
    }
}
