// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.client;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Builds a packet. Numbers are big-endian. */
public final class Packet {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    public Packet int8(int value) {
        out.write(value);
        return this;
    }

    public Packet int16(int value) {
        return int8(value >> 8).int8(value);
    }

    public Packet int32(int value) {
        return int16(value >> 16).int16(value);
    }

    public Packet int64(long value) {
        return int32((int) (value >> 32)).int32((int) value);
    }

    /** Appends a varint: seven bits per byte, least significant first. */
    public Packet varint(int value) {
        return value < 0x80 ? int8(value) : int8(value | 0x80).varint(value >>> 7);
    }

    public Packet raw(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    public Packet raw(Packet bytes) {
        return raw(bytes.toArray());
    }

    /** Appends an ASCII string with a one-byte length prefix. */
    public Packet text8(String text) {
        return int8(text.length()).raw(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Appends an ASCII string with a two-byte length prefix. */
    public Packet text16(String text) {
        return int16(text.length()).raw(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Appends bytes with a four-byte length prefix. */
    public Packet sized32(Packet bytes) {
        return int32(bytes.size()).raw(bytes);
    }

    public int size() {
        return out.size();
    }

    public byte[] toArray() {
        return out.toByteArray();
    }

    /**
     * Reads a string in the format of {@link #text16}. A Kafka null string is returned as empty.
     */
    public static String readText16(ByteBuffer from) {
        byte[] text = new byte[Math.max(0, from.getShort())];
        from.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
