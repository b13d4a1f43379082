// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;

/** Reads and writes JSON without losing the precision of numbers. */
public final class ExactJson {
    private static final ObjectMapper MAPPER =
            JsonMapper.builder()
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    private ExactJson() {}

    /** Returns a parser's error message without its internal location details. */
    private static String words(JsonProcessingException e) {
        return e.getOriginalMessage().replaceFirst("(?s) \\(start marker.*", "");
    }

    /**
     * Parses JSON.
     *
     * @throws IllegalArgumentException if the input is not valid JSON
     */
    public static JsonNode read(byte[] bytes) {
        try {
            JsonNode node = MAPPER.readTree(bytes);
            if (node.isMissingNode()) {
                throw new IllegalArgumentException("the data is empty, which is not valid JSON");
            }
            return node;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the data is not valid JSON: " + words(e), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("the data is not valid JSON", e);
        }
    }

    public static byte[] write(JsonNode node) {
        try {
            return MAPPER.writeValueAsBytes(node);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize JSON", e);
        }
    }

    /** Parses JSON, or returns the input as a string node if it is not valid JSON. */
    public static JsonNode readOrText(byte[] bytes) {
        try {
            return read(bytes);
        } catch (IllegalArgumentException plain) {
            return text(bytes);
        }
    }

    private static JsonNode text(byte[] bytes) {
        return JsonNodeFactory.instance.textNode(new String(bytes, UTF_8));
    }

    /** Writes a string without quotes, and any other value as JSON. */
    public static byte[] writeOrText(JsonNode node) {
        return node.isTextual() ? node.textValue().getBytes(UTF_8) : write(node);
    }
}
