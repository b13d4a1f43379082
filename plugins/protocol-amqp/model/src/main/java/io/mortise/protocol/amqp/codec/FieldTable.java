// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A table of names and typed values (AMQP 0-9-1, 4.2.5.5), stored as received. The structure is
 * validated when the table is read, and the values are decoded on first access. Immutable.
 */
public final class FieldTable {
    public static final FieldTable EMPTY = new FieldTable(new byte[0]);

    /** The maximum nesting depth of tables and arrays. */
    private static final int MAX_DEPTH = 32;

    private final byte[] bytes;
    private @Nullable Map<String, FieldValue> values;

    private FieldTable(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Creates a table from Java values: Boolean, Byte, Short, Integer, Long, Float, Double,
     * BigDecimal, String, byte[], Instant, List, Map or FieldTable. Null is written as void.
     */
    public static FieldTable of(Map<String, ? extends @Nullable Object> values) {
        if (values.isEmpty()) {
            return EMPTY;
        }
        ByteBuf out = Unpooled.buffer();
        values.forEach(
                (name, value) -> {
                    ShortStrings.write(name, out);
                    writeValue(value, out);
                });
        return new FieldTable(Arrays.copyOf(out.array(), out.readableBytes()));
    }

    /**
     * Reads a table and advances the reader index. The specification's type letters for signed
     * numbers are rewritten to RabbitMQ's where that helps clients, also in {@code in}.
     */
    public static FieldTable read(ByteBuf in) {
        int length = length(in);
        if (length == 0) {
            return EMPTY;
        }
        int end = in.readerIndex() + length;
        int start = in.readerIndex();
        skipFields(in, end, 0);
        byte[] bytes = new byte[length];
        in.getBytes(start, bytes);
        return new FieldTable(bytes);
    }

    /** Validates and skips a table, rewriting type letters as {@link #read} does. */
    static void skip(ByteBuf in) {
        int length = length(in);
        skipFields(in, in.readerIndex() + length, 0);
    }

    /** Appends the table's bytes unchanged. */
    public void write(ByteBuf out) {
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /** Returns the values in their order. If a name occurs twice, the first value is used. */
    public Map<String, FieldValue> values() {
        Map<String, FieldValue> read = values;
        if (read == null) {
            read = Collections.unmodifiableMap(readFields(Unpooled.wrappedBuffer(bytes)));
            values = read;
        }
        return read;
    }

    /** Returns the value with the given name, or null. */
    public @Nullable FieldValue get(String name) {
        return bytes.length == 0 ? null : values().get(name);
    }

    /** Returns a table without the fields that have the given name. */
    public FieldTable without(String name) {
        return get(name) == null ? this : without(Set.of(name));
    }

    private FieldTable without(Set<String> names) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        ByteBuf out = Unpooled.buffer(bytes.length);
        while (in.isReadable()) {
            int start = in.readerIndex();
            boolean kept = !names.contains(text(in, in.readUnsignedByte()));
            skipValue(in, 0);
            if (kept) {
                out.writeBytes(bytes, start, in.readerIndex() - start);
            }
        }
        return new FieldTable(Arrays.copyOf(out.array(), out.readableBytes()));
    }

    /** Returns a table with the same fields in the order of their names. */
    public FieldTable sorted() {
        if (isEmpty()) {
            return this;
        }
        List<Map.Entry<String, ByteBuf>> fields = new ArrayList<>();
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        while (in.isReadable()) {
            int start = in.readerIndex();
            String name = text(in, in.readUnsignedByte());
            skipValue(in, 0);
            fields.add(Map.entry(name, in.slice(start, in.readerIndex() - start)));
        }
        fields.sort(Map.Entry.comparingByKey());
        ByteBuf out = Unpooled.wrappedBuffer(new byte[bytes.length]).clear();
        fields.forEach(field -> out.writeBytes(field.getValue()));
        return new FieldTable(out.array());
    }

    /** Returns a table with a field, encoded as by {@link #of}, that replaces any of that name. */
    public FieldTable with(String name, Object value) {
        return without(name).followedBy(of(Map.of(name, value)));
    }

    /** Returns a table with the fields of another one, which replace any of their names. */
    public FieldTable withAll(FieldTable later) {
        return without(later.values().keySet()).followedBy(later);
    }

    private FieldTable followedBy(FieldTable added) {
        byte[] all = Arrays.copyOf(bytes, bytes.length + added.bytes.length);
        System.arraycopy(added.bytes, 0, all, bytes.length, added.bytes.length);
        return new FieldTable(all);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FieldTable that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return values().toString();
    }

    /** Reads a length prefix and checks that this many bytes are readable. */
    static int length(ByteBuf in) {
        long length = in.readUnsignedInt();
        if (length > in.readableBytes()) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    "length " + length + " exceeds the " + in.readableBytes() + " bytes left");
        }
        return (int) length;
    }

    // Structure

    private static void skipFields(ByteBuf in, int end, int depth) {
        while (in.readerIndex() < end) {
            in.skipBytes(in.readUnsignedByte());
            skipValue(in, depth);
        }
        checkEnd(in, end);
    }

    private static void skipArray(ByteBuf in, int end, int depth) {
        while (in.readerIndex() < end) {
            skipValue(in, depth);
        }
        checkEnd(in, end);
    }

    private static void skipValue(ByteBuf in, int depth) {
        if (depth >= MAX_DEPTH) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR, "table nested deeper than " + MAX_DEPTH);
        }
        byte type = in.readByte();
        switch (type) {
            case 'L' -> respellLong(in);
            case 'U' -> in.setByte(in.readerIndex() - 1, 's').skipBytes(2);
            case 't', 'b', 'B' -> in.skipBytes(1);
            case 's', 'u' -> in.skipBytes(2);
            case 'I', 'i', 'f' -> in.skipBytes(4);
            case 'l', 'd', 'T' -> in.skipBytes(8);
            case 'D' -> in.skipBytes(5);
            case 'S', 'x' -> in.skipBytes(length(in));
            case 'F' -> {
                int length = length(in);
                skipFields(in, in.readerIndex() + length, depth + 1);
            }
            case 'A' -> {
                int length = length(in);
                skipArray(in, in.readerIndex() + length, depth + 1);
            }
            case 'V' -> {}
            default ->
                    throw new AmqpException(
                            ReplyCode.SYNTAX_ERROR, "unknown field type " + (type & 0xFF));
        }
    }

    /**
     * Rewrites the type {@code L}, which py-amqp uses for signed numbers, to RabbitMQ's letter, the
     * only one that most clients know. A negative number keeps its type, because py-amqp reads
     * RabbitMQ's as unsigned.
     */
    private static void respellLong(ByteBuf in) {
        int at = in.readerIndex();
        if (in.readLong() >= 0) {
            in.setByte(at - 1, 'l');
        }
    }

    private static void checkEnd(ByteBuf in, int end) {
        if (in.readerIndex() != end) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR, "a field extends past the end of its field table");
        }
    }

    // Values

    private static Map<String, FieldValue> readFields(ByteBuf in) {
        Map<String, FieldValue> read = new LinkedHashMap<>();
        while (in.isReadable()) {
            String name = text(in, in.readUnsignedByte());
            read.putIfAbsent(name, readValue(in));
        }
        return read;
    }

    private static FieldValue readValue(ByteBuf in) {
        char type = (char) (in.readByte() & 0xFF);
        Object value =
                switch (type) {
                    case 't' -> in.readByte() != 0;
                    case 'b' -> (long) in.readByte();
                    case 'B' -> (long) in.readUnsignedByte();
                    case 's' -> (long) in.readShort();
                    case 'u' -> (long) in.readUnsignedShort();
                    case 'I' -> (long) in.readInt();
                    case 'i' -> in.readUnsignedInt();
                    case 'l', 'L' -> in.readLong();
                    case 'f' -> (double) in.readFloat();
                    case 'd' -> in.readDouble();
                    case 'D' -> decimal(in);
                    case 'S' -> text(in, in.readInt());
                    case 'x' -> LongString.read(in);
                    case 'T' -> timestamp(in.readLong());
                    case 'F' -> table(in);
                    case 'A' -> array(in.readSlice(in.readInt()));
                    default -> null;
                };
        return new FieldValue(type, value);
    }

    private static BigDecimal decimal(ByteBuf in) {
        int scale = in.readUnsignedByte();
        return new BigDecimal(BigInteger.valueOf(in.readInt()), scale);
    }

    /** Converts epoch seconds to an instant, clamped to the supported range. */
    private static Instant timestamp(long seconds) {
        long least = Instant.MIN.getEpochSecond();
        return Instant.ofEpochSecond(Math.clamp(seconds, least, Instant.MAX.getEpochSecond()));
    }

    private static FieldTable table(ByteBuf in) {
        byte[] nested = new byte[in.readInt()];
        in.readBytes(nested);
        return new FieldTable(nested);
    }

    private static List<FieldValue> array(ByteBuf in) {
        List<FieldValue> read = new ArrayList<>();
        while (in.isReadable()) {
            read.add(readValue(in));
        }
        return Collections.unmodifiableList(read);
    }

    private static String text(ByteBuf in, int length) {
        return in.readCharSequence(length, StandardCharsets.UTF_8).toString();
    }

    private static void writeValue(@Nullable Object value, ByteBuf out) {
        switch (value) {
            case null -> out.writeByte('V');
            case Boolean flag -> out.writeByte('t').writeBoolean(flag);
            case Byte number -> out.writeByte('b').writeByte(number);
            case Short number -> out.writeByte('s').writeShort(number);
            case Float number -> out.writeByte('f').writeFloat(number);
            case Integer number -> out.writeByte('I').writeInt(number);
            case Long number -> out.writeByte('l').writeLong(number);
            case Double number -> out.writeByte('d').writeDouble(number);
            case BigDecimal number ->
                    out.writeByte('D')
                            .writeByte(number.scale())
                            .writeInt(number.unscaledValue().intValueExact());
            case String text -> LongString.of(text).write(out.writeByte('S'));
            case byte[] binary -> LongString.of(binary).write(out.writeByte('x'));
            case Instant time -> out.writeByte('T').writeLong(time.getEpochSecond());
            case FieldTable table -> table.write(out.writeByte('F'));
            case List<?> list -> writeArray(list, out.writeByte('A'));
            case Map<?, ?> map -> writeMap(map, out);
            default ->
                    throw new IllegalArgumentException(
                            "a field table cannot hold a value of type "
                                    + value.getClass().getName());
        }
    }

    private static void writeArray(List<?> list, ByteBuf out) {
        int start = out.writerIndex();
        out.writeInt(0);
        list.forEach(value -> writeValue(value, out));
        out.setInt(start, out.writerIndex() - start - 4);
    }

    private static void writeMap(Map<?, ?> map, ByteBuf out) {
        Map<String, @Nullable Object> named = new LinkedHashMap<>();
        map.forEach((name, value) -> named.put(String.valueOf(name), value));
        of(named).write(out.writeByte('F'));
    }
}
