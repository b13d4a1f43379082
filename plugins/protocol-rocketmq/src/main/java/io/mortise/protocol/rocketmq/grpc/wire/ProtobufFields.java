// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * The fields of one Protocol Buffers message, by number. Nested messages are parsed on demand, so a
 * client cannot cause deep recursion. An absent field has its default value, and the last
 * occurrence of a field wins. All methods throw {@link MalformedMessageException} on invalid input.
 */
final class ProtobufFields {
    private static final int MAX_FIELDS = 16_384;
    private static final long MAX_SECONDS = 315_576_000_000L;

    private int[] numbers = new int[8];

    /** The field values, each a Long or a ByteString. */
    private Object[] values = new Object[8];

    private int count;

    private ProtobufFields(ByteString bytes) {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int number = WireFormat.getTagFieldNumber(tag);
                switch (WireFormat.getTagWireType(tag)) {
                    case WireFormat.WIRETYPE_VARINT -> add(number, in.readInt64());
                    case WireFormat.WIRETYPE_LENGTH_DELIMITED -> add(number, in.readBytes());
                    case WireFormat.WIRETYPE_FIXED32 -> add(number, (long) in.readFixed32());
                    case WireFormat.WIRETYPE_FIXED64 -> add(number, in.readFixed64());
                    default ->
                            throw new MalformedMessageException(
                                    "field "
                                            + number
                                            + " has a wire type that proto3 does not support");
                }
            }
        } catch (IOException broken) {
            throw new MalformedMessageException(broken.getMessage());
        }
    }

    /** Parses a message without copying. The array must not be modified afterwards. */
    static ProtobufFields of(byte[] bytes) {
        return new ProtobufFields(UnsafeByteOperations.unsafeWrap(bytes));
    }

    private void add(int number, Object value) {
        if (count == MAX_FIELDS) {
            throw new MalformedMessageException(
                    "a protobuf message can have at most " + MAX_FIELDS + " fields");
        }
        if (count == numbers.length) {
            numbers = Arrays.copyOf(numbers, 2 * count);
            values = Arrays.copyOf(values, 2 * count);
        }
        numbers[count] = number;
        values[count++] = value;
    }

    private int last(int number) {
        int at = count - 1;
        while (at >= 0 && numbers[at] != number) {
            at--;
        }
        return at;
    }

    boolean has(int number) {
        return last(number) >= 0;
    }

    long int64(int number) {
        int at = last(number);
        if (at < 0) {
            return 0;
        }
        if (values[at] instanceof Long value) {
            return value;
        }
        throw new MalformedMessageException("field " + number + " is not a number");
    }

    int int32(int number) {
        return (int) int64(number);
    }

    boolean flag(int number) {
        return int64(number) != 0;
    }

    ByteString bytes(int number) {
        int at = last(number);
        return at < 0 ? ByteString.EMPTY : bytesAt(at);
    }

    String text(int number) {
        return text(bytes(number));
    }

    ProtobufFields message(int number) {
        return new ProtobufFields(bytes(number));
    }

    /** Returns a Duration or Timestamp field in milliseconds, or -1 if it is absent. */
    long millis(int number) {
        if (!has(number)) {
            return -1;
        }
        ProtobufFields time = message(number);
        return Math.clamp(time.int64(1), -MAX_SECONDS, MAX_SECONDS) * 1000
                + time.int32(2) / 1_000_000;
    }

    List<String> texts(int number) {
        return each(number, ProtobufFields::text);
    }

    <T> List<T> messages(int number, Function<ProtobufFields, T> reader) {
        return each(number, bytes -> reader.apply(new ProtobufFields(bytes)));
    }

    private <T> List<T> each(int number, Function<ByteString, T> reader) {
        List<T> all = new ArrayList<>();
        for (int at = 0; at < count; at++) {
            if (numbers[at] == number) {
                all.add(reader.apply(bytesAt(at)));
            }
        }
        return all;
    }

    private ByteString bytesAt(int at) {
        if (values[at] instanceof ByteString value) {
            return value;
        }
        throw new MalformedMessageException(
                "field " + numbers[at] + " is a number, but a length-delimited value is expected");
    }

    private static String text(ByteString bytes) {
        if (!bytes.isValidUtf8()) {
            throw new MalformedMessageException("a string field is not valid UTF-8");
        }
        return bytes.toStringUtf8();
    }
}
