// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Builds and reads the header {@link HeaderNames#SELECTOR_VALUES}. For a message with that header,
 * a {@link Selector} follows the type rules of JMS: an identifier is the first value of that name,
 * or else a header's text as a string, and values of different types are never equal. Not
 * thread-safe.
 *
 * <p>Each entry is a name, a type letter and a value. A name is one byte with its position in
 * {@code KNOWN_NAMES}, counted from 1, or 0 and a text. A text is its length and UTF-8. Lengths and
 * whole numbers are unsigned LEB128.
 */
public final class SelectorValues {
    /**
     * The name of the value that identifies the publishing application, for subscribers that
     * exclude their own messages.
     */
    public static final String PUBLISHER = "m.publisher";

    /** The positions are stored. */
    private static final List<String> KNOWN_NAMES =
            List.of(
                    PUBLISHER,
                    "JMSDeliveryMode",
                    "JMSPriority",
                    "JMSMessageID",
                    "JMSTimestamp",
                    "JMSCorrelationID",
                    "JMSType",
                    "JMSXGroupID",
                    "JMSXGroupSeq",
                    "JMSXUserID");

    private final ByteBuf out = Unpooled.buffer(160);

    /** Adds a string, unless it is null. */
    public void put(String name, @Nullable String value) {
        if (value != null) {
            begin(name, 'S');
            writeText(value);
        }
    }

    /** Adds an exact number. */
    public void put(String name, long value) {
        begin(name, 'L');
        writeNumber(value);
    }

    /** Adds an approximate number. */
    public void put(String name, double value) {
        begin(name, 'D');
        out.writeDouble(value);
    }

    /** Adds a boolean. */
    public void put(String name, boolean value) {
        begin(name, value ? 'T' : 'F');
    }

    /** Returns the header with all values that were added. */
    public Header toHeader() {
        return new Header(HeaderNames.SELECTOR_VALUES, ByteBufUtil.getBytes(out));
    }

    /**
     * Returns the first value of a name as a String, Long, Double or Boolean, or null if there is
     * none.
     *
     * @param values the header's value; borrowed, and its indexes are not changed
     * @throws IndexOutOfBoundsException if the header is truncated
     */
    public static @Nullable Object find(ByteBuf values, String name) {
        ByteBuf in = values.duplicate();
        int wanted = KNOWN_NAMES.indexOf(name) + 1;
        while (in.isReadable()) {
            int code = in.readUnsignedByte();
            boolean found = code == 0 ? readText(in).toString(UTF_8).equals(name) : code == wanted;
            byte type = in.readByte();
            Object value =
                    switch (type) {
                        case 'S' -> readText(in);
                        case 'L' -> readNumber(in);
                        case 'D' -> in.readDouble();
                        default -> type == 'T';
                    };
            if (found) {
                return value instanceof ByteBuf text ? text.toString(UTF_8) : value;
            }
        }
        return null;
    }

    private void begin(String name, char type) {
        int code = KNOWN_NAMES.indexOf(name) + 1;
        out.writeByte(code);
        if (code == 0) {
            writeText(name);
        }
        out.writeByte(type);
    }

    private void writeText(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        writeNumber(bytes.length);
        out.writeBytes(bytes);
    }

    private void writeNumber(long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            out.writeByte((int) rest | 0x80);
        }
        out.writeByte((int) rest);
    }

    private static ByteBuf readText(ByteBuf in) {
        return in.readSlice((int) readNumber(in) & Integer.MAX_VALUE);
    }

    private static long readNumber(ByteBuf in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.readByte();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
