// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds one Protocol Buffers message. Fields are written in the order in which they are added,
 * including default values.
 */
final class Encoder {
    /** A field whose value is a Long, Float, String, ByteString or completed Encoder. */
    private record Field(int number, Object value) {}

    private final List<Field> fields = new ArrayList<>();
    private int size;

    Encoder number(int number, long value) {
        return add(number, value, CodedOutputStream.computeInt64Size(number, value));
    }

    Encoder flag(int number, boolean value) {
        return number(number, value ? 1 : 0);
    }

    Encoder fraction(int number, float value) {
        return add(number, value, CodedOutputStream.computeFloatSize(number, value));
    }

    /** Adds a string field, unless the string is empty. */
    Encoder text(int number, String value) {
        return value.isEmpty()
                ? this
                : add(number, value, CodedOutputStream.computeStringSize(number, value));
    }

    Encoder bytes(int number, ByteString value) {
        return add(number, value, CodedOutputStream.computeBytesSize(number, value));
    }

    Encoder message(int number, Encoder value) {
        int head =
                CodedOutputStream.computeTagSize(number)
                        + CodedOutputStream.computeUInt32SizeNoTag(value.size);
        return add(number, value, head + value.size);
    }

    /** Adds a Duration or Timestamp field, unless the value is negative. */
    Encoder millis(int number, long millis) {
        return millis < 0
                ? this
                : message(
                        number,
                        new Encoder()
                                .number(1, millis / 1000)
                                .number(2, millis % 1000 * 1_000_000));
    }

    private Encoder add(int number, Object value, int bytes) {
        fields.add(new Field(number, value));
        size += bytes;
        return this;
    }

    byte[] toBytes() {
        byte[] bytes = new byte[size];
        try {
            writeTo(CodedOutputStream.newInstance(bytes));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes;
    }

    private void writeTo(CodedOutputStream out) throws IOException {
        for (Field field : fields) {
            switch (field.value()) {
                case Long value -> out.writeInt64(field.number(), value);
                case Float value -> out.writeFloat(field.number(), value);
                case String value -> out.writeString(field.number(), value);
                case Encoder value -> {
                    out.writeTag(field.number(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
                    out.writeUInt32NoTag(value.size);
                    value.writeTo(out);
                }
                default -> out.writeBytes(field.number(), (ByteString) field.value());
            }
        }
    }
}
