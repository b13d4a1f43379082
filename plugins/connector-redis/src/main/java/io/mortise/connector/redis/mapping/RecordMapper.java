// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.mapping;

import static io.mortise.connector.redis.client.RedisClient.bytes;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.redis.mapping.Write.Step;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import redis.clients.jedis.Protocol.Command;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Converts records to Redis commands according to the sink's settings. */
public final class RecordMapper {
    /** The stream entry field that holds the whole value if it is not a non-empty JSON object. */
    private static final String WHOLE = "value";

    private final String type;
    private final KeyPattern pattern;
    private final long length;
    private final long expire;
    private final boolean keepsMissingFields;
    private final FieldTypes.Reader types = new FieldTypes.Reader();

    public RecordMapper(Settings settings) {
        this.type = settings.text(SinkSettings.TYPE);
        this.pattern = SinkSettings.key(settings);
        this.length = settings.has(SinkSettings.LENGTH) ? settings.integer(SinkSettings.LENGTH) : 0;
        this.keepsMissingFields = settings.text(SinkSettings.MISSING_FIELDS).equals("keep");
        this.expire = settings.integer(SinkSettings.EXPIRE);
    }

    /** Returns the Redis type that an existing key must have, or null if any type is acceptable. */
    public @Nullable String keyType() {
        return type.equals(SinkSettings.STRING) || type.equals(SinkSettings.CHANNEL) ? null : type;
    }

    /** Returns true if writing all records again leads to the same data. */
    public boolean isIdempotent() {
        return type.equals(SinkSettings.HASH) || type.equals(SinkSettings.STRING);
    }

    /** Returns the key that a record would be written to, or null if it has none. */
    public @Nullable ByteBuffer keyOf(SinkRecord source) {
        try {
            return ByteBuffer.wrap(
                    pattern.of(source, source.value() == null ? null : new Value(source.value())));
        } catch (RecordMappingException e) {
            return null;
        }
    }

    /**
     * Converts a record. If it cannot be written, the result holds the reason; nothing is thrown.
     */
    public Write map(SinkRecord source) {
        try {
            Value value = source.value() == null ? null : new Value(source.value());
            byte[] key = pattern.of(source, value);
            List<Step> steps = new ArrayList<>(2);
            if (value == null) {
                steps.add(deletion(key));
                return new Write(source, null, steps, null);
            }
            FieldTypes declared = types.read(source.headers());
            List<String> unchanged = declared.unchanged();
            if (type.equals(SinkSettings.STRING) && !unchanged.isEmpty()) {
                throw new RecordMappingException(
                        "the update does not contain the unchanged values of "
                                + unchanged
                                + "; write hashes, or set REPLICA IDENTITY FULL on the source"
                                + " table");
            }
            if (type.equals(SinkSettings.HASH)
                    && declared.whole()
                    && unchanged.isEmpty()
                    && !keepsMissingFields) {
                steps.add(new Step(Command.DEL, key));
            }
            add(key, value, declared.removed(), steps);
            if (expire > 0 && !type.equals(SinkSettings.CHANNEL)) {
                steps.add(new Step(Command.EXPIRE, key, bytes(expire)));
            }
            return new Write(source, keyType() == null ? null : key, steps, null);
        } catch (RecordMappingException e) {
            return new Write(source, null, List.of(), e.getMessage());
        }
    }

    private Step deletion(byte[] key) throws RecordMappingException {
        if (type.equals(SinkSettings.HASH) || type.equals(SinkSettings.STRING)) {
            return new Step(Command.DEL, key);
        }
        throw new RecordMappingException("it has no value, which a " + type + " requires");
    }

    private void add(byte[] key, Value value, List<String> removed, List<Step> steps)
            throws RecordMappingException {
        switch (type) {
            case SinkSettings.HASH -> hash(key, value.json(), removed, steps);
            case SinkSettings.STRING -> steps.add(new Step(Command.SET, key, value.bytes()));
            case SinkSettings.LIST -> steps.add(new Step(Command.RPUSH, key, value.bytes()));
            case SinkSettings.SET -> steps.add(new Step(Command.SADD, key, value.bytes()));
            case SinkSettings.CHANNEL -> steps.add(new Step(Command.PUBLISH, key, value.bytes()));
            default -> steps.add(new Step(Command.XADD, entry(key, value)));
        }
    }

    private byte[][] entry(byte[] key, Value value) throws RecordMappingException {
        List<byte[]> arguments = new ArrayList<>();
        arguments.add(key);
        if (length > 0) {
            arguments.addAll(List.of(bytes("MAXLEN"), bytes("~"), bytes(length)));
        }
        arguments.add(bytes("*"));
        JsonNode object = object(value);
        if (object == null || object.isEmpty()) {
            arguments.add(bytes(WHOLE));
            arguments.add(value.bytes());
        } else {
            for (var field : object.properties()) {
                arguments.add(Value.encode(field.getKey()));
                arguments.add(Value.bytes(field.getValue()));
            }
        }
        return arguments.toArray(byte[][]::new);
    }

    /** Returns the value as a JSON object, or null if it is not one. A stream accepts any value. */
    private static @Nullable JsonNode object(Value value) {
        try {
            JsonNode json = value.json();
            return json.isObject() ? json : null;
        } catch (RecordMappingException e) {
            return null;
        }
    }

    /**
     * Deletes the fields that are null or that the source has removed. Other absent fields stay.
     */
    private static void hash(byte[] key, JsonNode object, List<String> removed, List<Step> steps)
            throws RecordMappingException {
        if (!object.isObject()) {
            throw new RecordMappingException("its value is not a JSON object");
        }
        List<byte[]> set = new ArrayList<>(List.of(key));
        List<byte[]> gone = new ArrayList<>(List.of(key));
        for (String name : removed) {
            gone.add(Value.encode(name));
        }
        for (var field : object.properties()) {
            if (field.getValue().isNull()) {
                gone.add(Value.encode(field.getKey()));
            } else {
                set.add(Value.encode(field.getKey()));
                set.add(Value.bytes(field.getValue()));
            }
        }
        if (gone.size() > 1) {
            steps.add(new Step(Command.HDEL, gone.toArray(byte[][]::new)));
        }
        if (set.size() > 1) {
            steps.add(new Step(Command.HSET, set.toArray(byte[][]::new)));
        }
    }
}
