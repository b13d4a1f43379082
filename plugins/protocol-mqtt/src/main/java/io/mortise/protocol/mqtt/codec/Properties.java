// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/**
 * The properties of one packet, kept as validated bytes and decoded on demand. The properties of a
 * reused packet are valid only as long as the packet; use {@link #copy} to keep them.
 */
public final class Properties {
    /** No properties. */
    public static final Properties EMPTY = new Properties();

    /** The Session Expiry Interval of a session that never expires (MQTT 5.0, 3.1.2.11.2). */
    public static final long NEVER = 0xFFFFFFFFL;

    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    private int index;
    private int length;
    private long mask;

    Properties() {}

    /** Returns a builder for properties to send. */
    public static Builder builder() {
        return new Builder();
    }

    void wrap(ByteBuf newBytes, int newIndex, int newLength, long newMask) {
        bytes = newBytes;
        index = newIndex;
        length = newLength;
        mask = newMask;
    }

    void clear() {
        wrap(Unpooled.EMPTY_BUFFER, 0, 0, 0);
    }

    long mask() {
        return mask;
    }

    /** Returns the encoded size in bytes, excluding the Property Length. */
    public int length() {
        return length;
    }

    /** Returns true if there are no properties. */
    public boolean isEmpty() {
        return length == 0;
    }

    /** Returns true if the property is present. */
    public boolean has(Property property) {
        return (mask & property.bit()) != 0;
    }

    /** Returns the first value of a numeric property, or {@code absent} if it is not present. */
    public long number(Property property, long absent) {
        if (!has(property)) {
            return absent;
        }
        return seek(property).number();
    }

    /** Returns the value of a string property, or null if it is not present. */
    public @Nullable String text(Property property) {
        return has(property) ? seek(property).text() : null;
    }

    /** Returns a copy of the value of a binary property, or null if it is not present. */
    public byte @Nullable [] binary(Property property) {
        return has(property) ? seek(property).binary() : null;
    }

    /** Returns a cursor over all properties, in wire order. */
    public PropertyCursor cursor() {
        return new PropertyCursor(bytes, index, index + length);
    }

    /** Returns a copy that is independent of the underlying buffer. */
    public Properties copy() {
        if (length == 0) {
            return EMPTY;
        }
        byte[] own = new byte[length];
        bytes.getBytes(index, own);
        Properties copy = new Properties();
        copy.wrap(Unpooled.wrappedBuffer(own), 0, length, mask);
        return copy;
    }

    /** Appends the encoded properties, without the Property Length. */
    void writeTo(ByteBuf out) {
        out.writeBytes(bytes, index, length);
    }

    private PropertyCursor seek(Property property) {
        PropertyCursor cursor = cursor();
        boolean there = cursor.next();
        while (there && cursor.property() != property) {
            there = cursor.next();
        }
        return cursor;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Properties that
                && bytes.slice(index, length).equals(that.bytes.slice(that.index, that.length));
    }

    @Override
    public int hashCode() {
        return bytes.slice(index, length).hashCode();
    }

    @Override
    public String toString() {
        return "Properties[" + length + " bytes]";
    }

    /**
     * Builds properties to send, in insertion order, on the heap. Strings must be at most 65535
     * bytes of UTF-8. The caller must ensure that each property is allowed in its packet.
     */
    public static final class Builder {
        private final ByteBuf out = Unpooled.buffer(32);
        private long mask;

        private Builder() {}

        /** Adds a numeric property. */
        public Builder number(Property property, long value) {
            mask |= property.bit();
            PropertyEncoder.number(out, property, value);
            return this;
        }

        /** Adds a string property. */
        public Builder text(Property property, String value) {
            return binary(property, utf8(value));
        }

        /** Adds a binary property. */
        public Builder binary(Property property, byte[] value) {
            mask |= property.bit();
            PropertyEncoder.bytes(out, property, value);
            return this;
        }

        /** Adds a User Property. */
        public Builder user(String name, String value) {
            mask |= Property.USER_PROPERTY.bit();
            PropertyEncoder.user(out, utf8(name), utf8(value));
            return this;
        }

        /** Returns the encoded size in bytes of the properties that were added so far. */
        public int length() {
            return out.writerIndex();
        }

        /** Returns the properties. The builder must not be used afterwards. */
        public Properties build() {
            Properties properties = new Properties();
            properties.wrap(out, 0, out.writerIndex(), mask);
            return properties;
        }

        private static byte[] utf8(String text) {
            byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
            if (utf8.length > 0xFFFF) {
                throw new IllegalArgumentException(
                        "string of " + utf8.length + " bytes exceeds the maximum of 65535");
            }
            return utf8;
        }
    }
}
