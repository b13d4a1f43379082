// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.ByteBuffer;

/**
 * Supplies the utility classes that Kafka 4.4 moved into the package {@code internals} under their
 * former names. They were never public API, but released connectors use them: Debezium 3.5 needs
 * {@code Sanitizer}, and MirrorMaker 4.3 needs {@code AppInfoParser}.
 */
final class MovedUtilities {
    private static final String FORMER = "org/apache/kafka/common/utils/";
    private static final String CURRENT = FORMER + "internals/";

    /** The size of the magic number, the version and the size of the constant pool. */
    private static final int HEADER_BYTES = 10;

    private MovedUtilities() {}

    /** Returns the class file for a former name, or null if no such class was moved. */
    static byte @Nullable [] classFile(String name, ClassLoader host) throws IOException {
        String path = name.replace('.', '/');
        if (!path.startsWith(FORMER)) {
            return null;
        }
        try (InputStream in =
                host.getResourceAsStream(CURRENT + path.substring(FORMER.length()) + ".class")) {
            return in == null ? null : relocate(in.readAllBytes());
        }
    }

    /**
     * Replaces the package in the constant pool. The rest of a class file refers to constants by
     * index, so it stays valid when their lengths change.
     */
    private static byte[] relocate(byte[] code) throws IOException {
        var result = new ByteArrayOutputStream(code.length);
        var out = new DataOutputStream(result);
        ByteBuffer in = ByteBuffer.wrap(code).position(HEADER_BYTES);
        out.write(code, 0, HEADER_BYTES);
        for (PoolEntry entry : ClassFile.of().parse(code).constantPool()) {
            int start = in.position();
            int size = size(entry, in);
            in.position(start + size);
            if (entry instanceof Utf8Entry text) {
                out.writeByte(PoolEntry.TAG_UTF8);
                out.writeUTF(text.stringValue().replace(CURRENT, FORMER));
            } else {
                out.write(code, start, size);
            }
        }
        out.write(code, in.position(), in.remaining());
        return result.toByteArray();
    }

    /** Returns the size of the entry at the buffer's position, including its tag (JVMS 4.4). */
    private static int size(PoolEntry entry, ByteBuffer in) {
        return switch (entry.tag()) {
            case PoolEntry.TAG_UTF8 -> 3 + in.getChar(in.position() + 1);
            case PoolEntry.TAG_CLASS, PoolEntry.TAG_STRING, PoolEntry.TAG_METHOD_TYPE -> 3;
            case PoolEntry.TAG_METHOD_HANDLE -> 4;
            case PoolEntry.TAG_LONG, PoolEntry.TAG_DOUBLE -> 9;
            default -> 5;
        };
    }
}
