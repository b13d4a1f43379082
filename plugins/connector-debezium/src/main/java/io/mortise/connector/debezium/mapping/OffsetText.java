// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.mapping;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;

import java.util.HashMap;
import java.util.Map;

/** Converts Kafka Connect's partition and offset maps to and from JSON. */
public final class OffsetText {
    private static final ObjectMapper MAPPER =
            new ObjectMapper()
                    .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    .enable(DeserializationFeature.USE_LONG_FOR_INTS);
    private static final TypeReference<HashMap<String, Object>> MAP = new TypeReference<>() {};

    private OffsetText() {}

    /** Returns a map as JSON. Keys are sorted, so equal maps produce the same text. */
    public static String of(Map<String, ?> map) {
        try {
            return MAPPER.writeValueAsString(map);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /**
     * Parses a partition or an offset.
     *
     * @throws IllegalArgumentException if the text cannot be parsed as a JSON object
     */
    public static Map<String, Object> parse(String text) {
        try {
            return MAPPER.readValue(text, MAP);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("invalid Debezium offset: " + text, e);
        }
    }
}
