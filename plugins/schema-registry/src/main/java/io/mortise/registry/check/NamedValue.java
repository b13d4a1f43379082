// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.check;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.StoredSchema;
import io.mortise.registry.type.SchemaType;
import io.mortise.schemas.protobuf.MessageIndexes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.UUID;

/**
 * A value that names its schema as Confluent's serializers do: by the byte 0 and its id, or by the
 * byte 1 and its GUID. That stands in a header or before the value, and is followed by the indexes
 * of a Protobuf message.
 *
 * @param ids the id, or those that have the GUID
 * @param rest what follows the id or GUID in the header or value that has it
 * @param value the whole value if a header names the schema, and otherwise null
 */
public record NamedValue(
        Set<Integer> ids, @Nullable String guid, ByteBuffer rest, @Nullable ByteBuffer value) {
    private static final byte BY_ID = 0;
    private static final byte BY_GUID = 1;
    private static final int ID_BYTES = 1 + Integer.BYTES;
    private static final int GUID_BYTES = 1 + 2 * Long.BYTES;

    /** Returns null if the value names no schema. */
    public static @Nullable NamedValue of(
            Catalog catalog, ByteBuffer value, byte @Nullable [] header) {
        boolean inHeader = header != null && header.length > 0;
        ByteBuffer in = header != null && inHeader ? ByteBuffer.wrap(header) : value.slice();
        ByteBuffer separate = inHeader ? value : null;
        if (in.remaining() >= ID_BYTES && in.get(0) == BY_ID) {
            return new NamedValue(Set.of(in.position(1).getInt()), null, in, separate);
        } else if (in.remaining() >= GUID_BYTES && in.get(0) == BY_GUID) {
            String guid = new UUID(in.position(1).getLong(), in.getLong()).toString();
            return new NamedValue(catalog.idsOf(guid), guid, in, separate);
        }
        return null;
    }

    static boolean beginsWith(int id, ByteBuffer bytes, int index, int length) {
        return length >= ID_BYTES && bytes.get(index) == BY_ID && bytes.getInt(index + 1) == id;
    }

    /** Returns the named schema if a subject has it, or any subject for null. */
    public @Nullable StoredSchema schemaIn(Catalog catalog, @Nullable String subject) {
        for (int id : ids) {
            if (subject == null || catalog.subjectsOf(id).contains(subject)) {
                return catalog.find(id);
            }
        }
        return null;
    }

    /**
     * Returns the encoded value, after the indexes of a Protobuf message.
     *
     * @throws IllegalArgumentException if the header has more or less than its part. Deserializers
     *     would then read other bytes than those that are returned
     */
    ByteBuffer body(SchemaType type) {
        if (value == null) {
            return rest.slice();
        } else if (type == SchemaType.PROTOBUF ? !MessageIndexes.fill(rest) : rest.hasRemaining()) {
            throw new IllegalArgumentException(
                    "the header that names its schema is not valid for " + type);
        }
        return rest.hasRemaining()
                ? ByteBuffer.allocate(rest.remaining() + value.remaining())
                        .put(rest.slice())
                        .put(value.slice())
                        .flip()
                : value.slice();
    }

    /** Describes the id or GUID for a message. */
    public String name() {
        return guid == null ? "the id " + ids.iterator().next() : "the GUID " + guid;
    }
}
