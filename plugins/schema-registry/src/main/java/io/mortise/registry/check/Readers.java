// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.check;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.Schemas;
import io.mortise.registry.store.StoredSchema;
import io.mortise.registry.type.SchemaType;
import io.mortise.registry.type.ValueReader;
import io.mortise.schemas.RegisteredSchema;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Reads values, and caches the compiled schemas. A value that does not fit causes an {@link
 * IllegalArgumentException} with a short, printable message. Thread-safe.
 */
final class Readers {
    /** The limit on the texts of the cached schemas, with their references. */
    private static final int MAX_CHARACTERS = 16 << 20;

    private static final int MIN_CHARACTERS_PER_SCHEMA = 1_000;

    /** A value is decoded in the heap, for a check on an event loop. */
    private static final int MAX_VALUE_BYTES = 2 << 20;

    private static final int MAX_MESSAGE_LENGTH = 500;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cs}\\p{Cn}]");

    private record Key(Catalog catalog, int id) {}

    private record Compiled(StoredSchema schema, ValueReader reader) {}

    private final Clock clock;
    private final Map<Key, Compiled> cache = new ConcurrentHashMap<>();
    private final AtomicLong characters = new AtomicLong();

    Readers(Clock clock) {
        this.clock = clock;
    }

    void check(Catalog catalog, StoredSchema schema, ByteBuffer value, LongConsumer steps) {
        read(
                value,
                () -> {
                    of(catalog, schema).check(value, steps);
                    return true;
                });
    }

    /** A JSON value is returned as it is, also if its schema cannot be used for checks. */
    byte[] toJson(Catalog catalog, StoredSchema schema, ByteBuffer value) {
        return schema.type() == SchemaType.JSON
                ? ByteBufUtil.getBytes(Unpooled.wrappedBuffer(value))
                : read(value, () -> of(catalog, schema).toJson(value));
    }

    private static <T> T read(ByteBuffer value, Supplier<T> reading) {
        if (value.remaining() > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "it exceeds the " + MAX_VALUE_BYTES + " bytes that are decoded");
        }
        try {
            return reading.get();
        } catch (RuntimeException e) {
            // The libraries refuse invalid values with many kinds of exceptions.
            String why = Objects.requireNonNullElse(e.getMessage(), "it cannot be decoded");
            throw new IllegalArgumentException(
                    UNPRINTABLE
                            .matcher(why.substring(0, Math.min(why.length(), MAX_MESSAGE_LENGTH)))
                            .replaceAll("?"),
                    e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException(
                    "it is nested too deeply, or the schema refers only to itself", e);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private ValueReader of(Catalog catalog, StoredSchema schema) {
        var key = new Key(catalog, schema.id());
        Compiled known = cache.get(key);
        // An import can give the id of a deleted schema to another one, or to an equal one whose
        // references are other schemas.
        if (known != null && known.schema() == schema) {
            return known.reader();
        }
        RegisteredSchema source = new Schemas(catalog).source(schema);
        long size =
                source.text().length()
                        + source.references().values().stream().mapToLong(String::length).sum();
        if (characters.addAndGet(Math.max(size, MIN_CHARACTERS_PER_SCHEMA)) > MAX_CHARACTERS) {
            cache.clear();
            characters.set(size);
        }
        ValueReader reader = compile(schema, source);
        cache.put(key, new Compiled(schema, reader));
        return reader;
    }

    private ValueReader compile(StoredSchema schema, RegisteredSchema source) {
        try {
            return schema.type().parse(source).reader(clock::nanoTime);
        } catch (IllegalArgumentException e) {
            return new Unusable("the schema cannot be used for checks: " + e.getMessage());
        }
    }

    private record Unusable(String why) implements ValueReader {
        @Override
        public byte[] toJson(ByteBuffer value) {
            throw new IllegalArgumentException(why);
        }

        @Override
        public void check(ByteBuffer value, LongConsumer steps) {
            toJson(value);
        }
    }
}
