// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;

import io.mortise.spi.connector.SourcePosition;

import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.apache.kafka.connect.storage.OffsetUtils;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Gives a source's tasks access to its committed offsets, which are stored as JSON. */
final class Offsets implements OffsetStorageReader {
    /** Reads integers as Long, as Kafka's own offset store does. */
    private static final ObjectMapper MAPPER =
            new ObjectMapper()
                    .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    .enable(DeserializationFeature.USE_LONG_FOR_INTS);

    private static final TypeReference<Map<String, Object>> OBJECT = new TypeReference<>() {};

    private final Map<String, String> committed = new ConcurrentHashMap<>();

    Offsets(Map<String, String> committed) {
        this.committed.putAll(committed);
    }

    /**
     * Returns the position after a record, or null if it has none. A null offset deletes the
     * partition's stored offset.
     */
    static @Nullable SourcePosition position(
            @Nullable Map<String, ?> partition, @Nullable Map<String, ?> offset) {
        return partition == null && offset == null
                ? null
                : new SourcePosition(json(partition), json(offset));
    }

    private static String json(@Nullable Map<String, ?> value) {
        OffsetUtils.validateFormat(value);
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException bug) {
            throw new DataException("cannot write the position as JSON: " + value, bug);
        }
    }

    void committed(SourcePosition position) {
        committed.put(position.partition(), position.offset());
    }

    @Override
    public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
        String offset = committed.get(json(partition));
        if (offset == null) {
            return null;
        }
        try {
            return MAPPER.readValue(offset, OBJECT);
        } catch (JsonProcessingException foreign) {
            throw new DataException(
                    "the committed position is not a JSON object: " + offset, foreign);
        }
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
            Collection<Map<String, T>> partitions) {
        Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
        for (Map<String, T> partition : partitions) {
            found.put(partition, offset(partition));
        }
        return found;
    }
}
