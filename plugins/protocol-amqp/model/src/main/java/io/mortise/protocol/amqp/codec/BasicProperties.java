// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The properties of a message, stored as received and decoded individually on demand. Consumers are
 * sent the same bytes. Immutable.
 */
public final class BasicProperties {
    /** The empty set of properties. */
    public static final BasicProperties NONE = new BasicProperties(new byte[2]);

    private static final int KNOWN_FLAGS = 0xFFFC;

    /** The property flags, followed by the values of the flagged properties. */
    private final byte[] bytes;

    private final List<Header> logHeaders;

    private BasicProperties(byte[] bytes) {
        this(bytes, List.of());
    }

    private BasicProperties(byte[] bytes, List<Header> logHeaders) {
        this.bytes = bytes;
        this.logHeaders = logHeaders;
    }

    /**
     * Returns the log headers with the parts of an AMQP 1.0 message that 0-9-1 cannot express. They
     * accompany the properties to every copy of the message, but are neither encoded nor compared
     * with them.
     */
    public List<Header> logHeaders() {
        return logHeaders;
    }

    /** Returns these properties with the given {@link #logHeaders}. */
    public BasicProperties withLogHeaders(List<Header> headers) {
        return new BasicProperties(bytes, List.copyOf(headers));
    }

    /**
     * Reads the flags and values, up to the end of {@code in}.
     *
     * @throws AmqpException if the bytes do not match the properties that the flags announce
     */
    public static BasicProperties read(ByteBuf in) {
        int start = in.readerIndex();
        int flags = in.readUnsignedShort();
        if ((flags & ~KNOWN_FLAGS) != 0) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    "unknown property flags 0x" + Integer.toHexString(flags));
        }
        if (flags == 0 && !in.isReadable()) {
            return NONE;
        }
        for (int i = 0; i < Property.count(); i++) {
            if ((flags & Property.at(i).flag()) != 0) {
                skip(Property.at(i), in);
            }
        }
        if (in.isReadable()) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    in.readableBytes() + " unexpected bytes after the message properties");
        }
        byte[] bytes = new byte[in.readerIndex() - start];
        in.getBytes(start, bytes);
        return new BasicProperties(bytes);
    }

    /** Appends the property flags and values to the buffer. */
    public void write(ByteBuf out) {
        out.writeBytes(bytes);
    }

    /**
     * Returns a new array with {@code others} followed by the bytes that {@link #write} appends.
     */
    public byte[] appendTo(byte[] others) {
        byte[] joined = Arrays.copyOf(others, others.length + bytes.length);
        System.arraycopy(bytes, 0, joined, others.length, bytes.length);
        return joined;
    }

    /** Returns the bytes that {@link #write} appends. The caller must not modify them. */
    public ByteBuf asBuffer() {
        return Unpooled.wrappedBuffer(bytes);
    }

    public boolean has(Property property) {
        return (flags() & property.flag()) != 0;
    }

    /** Returns a text property, or null if it is absent. Invalid UTF-8 is replaced. */
    public @Nullable String text(Property property) {
        if (!has(property)) {
            return null;
        }
        int at = find(property);
        return new String(bytes, at + 1, bytes[at] & 0xFF, StandardCharsets.UTF_8);
    }

    /** Returns a numeric property, or {@code absent} if it is not set. */
    public long number(Property property, long absent) {
        if (!has(property)) {
            return absent;
        }
        ByteBuf in = from(property);
        return property.type() == Property.Type.OCTET ? in.readUnsignedByte() : in.readLong();
    }

    /** Returns the application headers, or an empty table if there are none. */
    public FieldTable headers() {
        return has(Property.HEADERS) ? FieldTable.read(from(Property.HEADERS)) : FieldTable.EMPTY;
    }

    /** Returns a builder that is initialized with these properties. */
    public Builder change() {
        return new Builder(this);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BasicProperties that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "BasicProperties[flags=0x" + Integer.toHexString(flags()) + "]";
    }

    private int flags() {
        return (bytes[0] & 0xFF) << 8 | bytes[1] & 0xFF;
    }

    private ByteBuf from(Property property) {
        int at = find(property);
        return Unpooled.wrappedBuffer(bytes, at, bytes.length - at);
    }

    /** Returns the index of the value of a property, which must be present. */
    private int find(Property wanted) {
        if (flags() < wanted.flag() << 1) {
            return 2; // no property precedes it
        }
        ByteBuf in = Unpooled.wrappedBuffer(bytes).skipBytes(2);
        for (int i = 0; i < wanted.ordinal(); i++) {
            if (has(Property.at(i))) {
                skip(Property.at(i), in);
            }
        }
        return in.readerIndex();
    }

    private static void skip(Property property, ByteBuf in) {
        switch (property.type()) {
            case SHORT_STRING -> in.skipBytes(in.readUnsignedByte());
            case TABLE -> FieldTable.skip(in);
            case OCTET -> in.skipBytes(1);
            case LONG_LONG -> in.skipBytes(8);
        }
    }

    /** A builder of message properties. Not thread-safe. */
    public static final class Builder {
        private final @Nullable Object[] values = new @Nullable Object[Property.count()];

        private final List<Header> logHeaders;

        private Builder(BasicProperties base) {
            logHeaders = base.logHeaders;
            for (int i = 0; i < values.length; i++) {
                Property property = Property.at(i);
                if (base.has(property)) {
                    values[i] =
                            switch (property.type()) {
                                case SHORT_STRING -> base.text(property);
                                case TABLE -> base.headers();
                                case OCTET, LONG_LONG -> base.number(property, 0);
                            };
                }
            }
        }

        /** Sets a text property, or removes it if the value is null. */
        public Builder text(Property property, @Nullable String value) {
            return set(property, Property.Type.SHORT_STRING, value);
        }

        /** Sets a numeric property. */
        public Builder number(Property property, long value) {
            Property.Type type = property.type();
            return set(
                    property, type == Property.Type.OCTET ? type : Property.Type.LONG_LONG, value);
        }

        /** Sets the headers, or removes them if the table is empty. */
        public Builder headers(FieldTable headers) {
            return set(Property.HEADERS, Property.Type.TABLE, headers.isEmpty() ? null : headers);
        }

        /** Encodes and returns the properties. */
        public BasicProperties build() {
            int flags = 0;
            ByteBuf out = Unpooled.buffer().writeShort(0);
            for (int i = 0; i < values.length; i++) {
                if (values[i] != null) {
                    flags |= Property.at(i).flag();
                    write(Property.at(i), values[i], out);
                }
            }
            out.setShort(0, flags);
            return new BasicProperties(Arrays.copyOf(out.array(), out.readableBytes()), logHeaders);
        }

        private Builder set(Property property, Property.Type type, @Nullable Object value) {
            if (property.type() != type) {
                throw new IllegalArgumentException(property + " is not a property of type " + type);
            }
            values[property.ordinal()] = value;
            return this;
        }

        private static void write(Property property, @Nullable Object value, ByteBuf out) {
            switch (value) {
                case String text -> ShortStrings.write(text, out);
                case FieldTable table -> table.write(out);
                case Long number when property.type() == Property.Type.OCTET ->
                        out.writeByte(number.intValue());
                case Long number -> out.writeLong(number);
                case null, default -> throw new IllegalStateException(property + " is " + value);
            }
        }
    }
}
