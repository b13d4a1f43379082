// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.schemas.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The message indexes that Confluent's clients write after the schema ID to identify a message type
 * within its file. They list the index of the type at each nesting level, outermost first. A single
 * zero stands for the first type in the file.
 */
public final class MessageIndexes {
    private MessageIndexes() {}

    public static byte[] of(Descriptor type) {
        List<Integer> path = new ArrayList<>();
        for (Descriptor at = type; at != null; at = at.getContainingType()) {
            path.addFirst(at.getIndex());
        }
        var out = new ByteArrayOutputStream();
        if (path.equals(List.of(0))) {
            out.write(0);
            return out.toByteArray();
        }
        number(path.size(), out);
        path.forEach(index -> number(index, out));
        return out.toByteArray();
    }

    private static void number(int number, ByteArrayOutputStream out) {
        int rest = number << 1; // zigzag, and never negative
        while (rest > 0x7F) {
            out.write(rest & 0x7F | 0x80);
            rest >>>= 7;
        }
        out.write(rest);
    }

    /** Consumes the indexes from the buffer, and throws if they identify another type. */
    public static void check(Descriptor type, ByteBuffer in) {
        for (byte expected : of(type)) {
            if (!in.hasRemaining() || in.get() != expected) {
                throw new IllegalArgumentException(
                        "the value has a message type other than " + type.getFullName());
            }
        }
    }

    /** Returns true if the remaining bytes are one list of indexes. Consumes nothing. */
    public static boolean fill(ByteBuffer in) {
        CodedInputStream numbers = CodedInputStream.newInstance(in.slice());
        try {
            for (int count = numbers.readSInt32(); count > 0; count--) {
                numbers.readSInt32();
            }
            return numbers.isAtEnd();
        } catch (IOException _) {
            return false;
        }
    }

    /** Consumes the indexes from the buffer, and returns the type that they identify. */
    public static Descriptor read(FileDescriptor file, ByteBuffer in) {
        CodedInputStream numbers = CodedInputStream.newInstance(in.slice());
        try {
            int count = numbers.readSInt32();
            Objects.checkIndex(count, in.remaining());
            Descriptor type = file.getMessageTypes().get(count == 0 ? 0 : numbers.readSInt32());
            for (int i = 1; i < count; i++) {
                type = type.getNestedTypes().get(numbers.readSInt32());
            }
            in.position(in.position() + numbers.getTotalBytesRead());
            return type;
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the value names no message type of the schema", e);
        }
    }
}
