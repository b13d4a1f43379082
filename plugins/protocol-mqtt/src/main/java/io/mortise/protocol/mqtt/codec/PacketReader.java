// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/**
 * Reads the fields of one frame. After the first failure, every read returns zero or an empty value
 * without advancing, so callers need to check for failure only in loops and at the end.
 */
final class PacketReader {
    private static final byte[] NO_BYTES = {};

    private ByteBuf in = Unpooled.EMPTY_BUFFER;
    private int position;
    private int end;
    private ProtocolVersion version = ProtocolVersion.V3_1_1;
    private @Nullable Malformed failure;

    void begin(ByteBuf bytes, int index, int endIndex, ProtocolVersion spoken) {
        in = bytes;
        position = index;
        end = endIndex;
        version = spoken;
        failure = null;
    }

    /** Sets the protocol version in which a failure is reported to the client. */
    void version(ProtocolVersion spoken) {
        version = spoken;
    }

    ProtocolVersion version() {
        return version;
    }

    ByteBuf bytes() {
        return in;
    }

    int position() {
        return position;
    }

    int remaining() {
        return failure == null ? end - position : 0;
    }

    boolean failed() {
        return failure != null;
    }

    /** Returns the packet if all bytes were read without error, and otherwise the failure. */
    Decoded finish(Packet packet) {
        if (failure == null && position != end) {
            fail(ReasonCode.MALFORMED_PACKET, (end - position) + " bytes after the packet's end");
        }
        return failure == null ? packet : failure;
    }

    /** Like {@link #finish}, but treats the unread bytes as the packet's payload. */
    Decoded skipRest(Packet packet) {
        position = end;
        return finish(packet);
    }

    void fail(ReasonCode reason, String text) {
        if (failure == null) {
            failure = new Malformed(reason, text, version);
            position = end;
        }
    }

    void malformed(String text) {
        fail(ReasonCode.MALFORMED_PACKET, text);
    }

    int readByte() {
        return has(1) ? in.getUnsignedByte(position++) : 0;
    }

    int readShort() {
        if (!has(2)) {
            return 0;
        }
        position += 2;
        return in.getUnsignedShort(position - 2);
    }

    long readInt() {
        if (!has(4)) {
            return 0;
        }
        position += 4;
        return in.getUnsignedInt(position - 4);
    }

    /** Reads a packet identifier, which must not be 0 [MQTT-2.2.1-3]. */
    int readPacketId() {
        int packetId = readShort();
        if (packetId == 0) {
            fail(ReasonCode.PROTOCOL_ERROR, "packet identifier 0 is invalid");
        }
        return packetId;
    }

    int readVariable() {
        int value = 0;
        for (int i = 0; i < 4; i++) {
            int next = readByte();
            value |= (next & 0x7F) << 7 * i;
            if (next < 0x80) {
                if (next == 0 && i > 0) {
                    malformed("variable byte integer longer than needed"); // [MQTT-1.5.5-1]
                }
                return value;
            }
        }
        malformed("variable byte integer of more than four bytes");
        return 0;
    }

    /** Skips a length-prefixed field and returns its length. */
    int skipBinary() {
        int length = readShort();
        if (!has(length)) {
            return 0;
        }
        position += length;
        return length;
    }

    /** Validates and skips a UTF-8 Encoded String, and returns its length. */
    int skipText() {
        int length = skipBinary();
        if (length > 0 && !Utf8.isValid(in, position - length, length)) {
            malformed("string is not valid UTF-8 or contains U+0000"); // [MQTT-1.5.4-1],
            // [MQTT-1.5.4-2]
        }
        return length;
    }

    /** Validates and skips a Topic Name, and returns its hash. */
    long skipTopic() {
        int length = skipBinary();
        long hash = TopicSyntax.checkName(in, position - length, length);
        if (hash == TopicSyntax.INVALID) {
            failTopic(length);
        }
        return hash;
    }

    String readText() {
        int length = skipText();
        return failed() ? "" : in.toString(position - length, length, StandardCharsets.UTF_8);
    }

    /** Reads a Topic Name, which must not be empty. */
    String readTopic() {
        int start = position;
        skipTopic();
        int length = position - start - 2;
        if (!failed() && length == 0) {
            fail(ReasonCode.TOPIC_NAME_INVALID, "empty topic name"); // [MQTT-4.7.3-1]
        }
        return failed() ? "" : in.toString(start + 2, length, StandardCharsets.UTF_8);
    }

    byte[] readBinary() {
        int length = skipBinary();
        return failed() ? NO_BYTES : copy(position - length, length);
    }

    /**
     * Reads a Property Length and validates the properties that follow it.
     *
     * @param place a packet type's bit or {@link Property.Place#WILL}
     * @param into set to a view of the properties within this frame
     */
    void readProperties(int place, Properties into) {
        int length = readVariable();
        if (!has(length) || length == 0) {
            into.clear();
            return;
        }
        int start = position;
        int packetEnd = end;
        end = start + length; // no property may reach beyond the Property Length
        long mask = 0;
        while (remaining() > 0) {
            mask = readProperty(place, mask);
        }
        end = packetEnd;
        if (failed()) {
            position = end;
            return;
        }
        into.wrap(in, start, length, mask);
    }

    /** Reads and validates properties, and returns a copy that is independent of the frame. */
    Properties readProperties(int place) {
        if (failed()) {
            return Properties.EMPTY;
        }
        Properties view = new Properties();
        readProperties(place, view);
        return view.copy();
    }

    private long readProperty(int place, long mask) {
        int identifier = readVariable();
        Property property = Property.of(identifier);
        if (failed()) {
            return mask;
        }
        if (property == null) {
            malformed("unknown property " + identifier);
            return mask;
        }
        if (!property.isAllowedIn(place)) {
            fail(ReasonCode.PROTOCOL_ERROR, property + " is not allowed in this packet");
            return mask;
        }
        if ((mask & property.bit()) != 0 && !property.isRepeatableIn(place)) {
            fail(ReasonCode.PROTOCOL_ERROR, property + " appears more than once");
            return mask;
        }
        checkValue(property);
        return mask | property.bit();
    }

    private void checkValue(Property property) {
        switch (property.form()) {
            case FLAG -> require(readByte() <= 1, property);
            case TWO_BYTES -> readShort();
            case TWO_BYTES_NOT_ZERO -> require(readShort() != 0, property);
            case FOUR_BYTES -> readInt();
            case FOUR_BYTES_NOT_ZERO -> require(readInt() != 0, property);
            case VARIABLE -> require(readVariable() != 0, property);
            case TEXT -> skipText();
            case TOPIC -> skipTopic();
            case BINARY -> skipBinary();
            case PAIR -> {
                skipText();
                skipText();
            }
        }
    }

    private void require(boolean valid, Property property) {
        if (!valid) {
            fail(ReasonCode.PROTOCOL_ERROR, property + " has a value out of range");
        }
    }

    private boolean has(int bytes) {
        if (end - position >= bytes && failure == null) {
            return true;
        }
        malformed("packet ends within a field");
        return false;
    }

    private void failTopic(int length) {
        if (Utf8.isValid(in, position - length, length)) {
            // [MQTT-3.3.2-2], [MQTT-3.3.2-14]
            fail(ReasonCode.TOPIC_NAME_INVALID, "topic name contains a wildcard");
        } else {
            malformed("topic name is not valid UTF-8 or contains U+0000");
        }
    }

    private byte[] copy(int index, int length) {
        byte[] copy = new byte[length];
        in.getBytes(index, copy);
        return copy;
    }
}
