// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.mapping;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.mortise.mapping.VerbatimJson;

import java.io.IOException;

/** Parses JSON without losing digits of numbers. */
final class FileJson {
    static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private static final ObjectMapper MAPPER =
            JsonMapper.builder()
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    private FileJson() {}

    /**
     * Parses one JSON value.
     *
     * @throws IllegalArgumentException if the bytes are not valid JSON
     */
    static JsonNode read(byte[] bytes) {
        try {
            JsonNode json = MAPPER.readTree(bytes);
            if (json.isMissingNode()) {
                throw new IllegalArgumentException("the value is empty, which is not valid JSON");
            }
            return json;
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** Parses a value with {@link VerbatimJson}, and fails like {@link #read}. */
    static JsonNode readVerbatim(byte[] bytes) {
        try {
            return VerbatimJson.read(bytes);
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    private static IllegalArgumentException invalid(IOException failure) {
        String detail =
                failure instanceof JsonProcessingException e
                        ? ": " + e.getOriginalMessage().replaceFirst("(?s) \\(start marker.*", "")
                        : "";
        return new IllegalArgumentException("the value is not valid JSON" + detail, failure);
    }
}
