// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonBinary;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonFormatter;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonStringFormatter;
import com.github.shyiko.mysql.binlog.event.deserialization.json.ValueType;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;

import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.Locale;

/**
 * Reads MySQL's binary JSON. The superclass changes its floating-point numbers, unsigned integers
 * and negative times.
 */
final class BinaryJson extends JsonBinary {
    /** The binary form begins with the code of a type. A larger byte begins MariaDB's text. */
    private static final int MAX_TYPE_CODE = 0x0f;

    /** MySQL prints a number with an exponent if its digits are this far from the point. */
    private static final int MAX_PLAIN_DIGITS = 15;

    private static final int BASE64_LINE_LENGTH = 76;

    private final ByteArrayInputStream in;

    private BinaryJson(ByteArrayInputStream in) {
        super(in);
        this.in = in;
    }

    /** Returns the JSON text, or the bytes themselves if Debezium has to handle them. */
    static Serializable decode(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] < 0 || bytes[0] > MAX_TYPE_CODE) {
            return bytes;
        }
        var text = new Text();
        try {
            new BinaryJson(new ByteArrayInputStream(bytes)).parse(text);
        } catch (IOException malformed) {
            return bytes; // Debezium fails at the same place, and reports it.
        }
        return text.toString();
    }

    @Override
    protected void parseObject(boolean small, JsonFormatter formatter) throws IOException {
        formatter.beginObject(0);
        parseMembers(true, small, formatter);
        formatter.endObject();
    }

    @Override
    protected void parseArray(boolean small, JsonFormatter formatter) throws IOException {
        formatter.beginArray(0);
        parseMembers(false, small, formatter);
        formatter.endArray();
    }

    /**
     * A container has a count, a size, the offset and length of each key, and the type and offset
     * of each value. A value that fits is stored in place of its offset; the superclass omits such
     * a value if it is an unsigned 32-bit integer.
     */
    private void parseMembers(boolean named, boolean small, JsonFormatter formatter)
            throws IOException {
        int start = in.getPosition();
        int width = small ? Short.BYTES : Integer.BYTES;
        int count = readUnsignedIndex(Integer.MAX_VALUE, small, "number of elements in");
        int size = readUnsignedIndex(Integer.MAX_VALUE, small, "size of");
        int keys = in.getPosition();
        int values = keys + (named ? count * (width + Short.BYTES) : 0);
        for (int i = 0; i < count; i++) {
            if (i > 0) {
                formatter.nextEntry();
            }
            if (named) {
                seek(keys + i * (width + Short.BYTES));
                int offset = readUnsignedIndex(size, small, "key offset in");
                int length = readUInt16();
                seek(start + offset);
                formatter.name(new String(in.read(length), UTF_8));
            }
            seek(values + i * (1 + width));
            ValueType type = readValueType();
            boolean inline =
                    switch (type) {
                        case LITERAL, INT16, UINT16 -> true;
                        case INT32, UINT32 -> !small;
                        default -> false;
                    };
            if (!inline) {
                seek(start + readUnsignedIndex(size, small, "value offset in"));
            }
            parse(type, formatter);
        }
    }

    private void seek(int position) throws IOException {
        in.reset();
        in.fastSkip(position);
    }

    @Override
    protected long readUInt32() throws IOException {
        return Integer.toUnsignedLong(readInt32());
    }

    /** The magnitude has the hours, 6 bits of minutes, 6 of seconds and 24 of microseconds. */
    @Override
    protected void parseTime(JsonFormatter formatter) throws IOException {
        long packed = readInt64();
        long magnitude = Math.abs(packed);
        String time =
                String.format(
                        Locale.ROOT,
                        "%s%02d:%02d:%02d.%06d",
                        packed < 0 ? "-" : "",
                        magnitude >> 36,
                        (magnitude >> 30) & 0x3f,
                        (magnitude >> 24) & 0x3f,
                        magnitude & 0xffffff);
        formatter.value(time);
    }

    /** Writes values in the notation of MySQL's SELECT. */
    private static final class Text extends JsonStringFormatter {
        @Override
        public void valueDatetime(
                int year, int month, int day, int hour, int minute, int second, int micros) {
            value(
                    String.format(
                            Locale.ROOT,
                            "%04d-%02d-%02d %02d:%02d:%02d.%06d",
                            year,
                            month,
                            day,
                            hour,
                            minute,
                            second,
                            micros));
        }

        @Override
        public void valueOpaque(ColumnType type, byte[] bytes) {
            String text =
                    Base64.getMimeEncoder(BASE64_LINE_LENGTH, new byte[] {'\n'})
                            .encodeToString(bytes);
            value("base64:type" + type.getCode() + ":" + text);
        }

        /** Uses the fewest digits that identify the number. */
        @Override
        public void value(double value) {
            if (value == 0) {
                super.value(value); // A BigDecimal has no negative zero.
                return;
            }
            BigDecimal number = BigDecimal.valueOf(value).stripTrailingZeros();
            int exponent = number.precision() - number.scale() - 1;
            if (exponent < -MAX_PLAIN_DIGITS
                    || (exponent >= MAX_PLAIN_DIGITS && number.scale() <= 0)) {
                value(number.movePointLeft(exponent).stripTrailingZeros());
                appendString("e" + exponent);
            } else {
                value(number.setScale(Math.max(1, number.scale())));
            }
        }
    }
}
