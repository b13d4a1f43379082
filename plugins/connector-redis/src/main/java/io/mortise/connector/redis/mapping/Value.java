// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.mapping.RecordMappingException;
import io.mortise.mapping.VerbatimJson;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** A record's value, which is parsed as JSON on first use. */
final class Value {
    private final byte[] bytes;
    private @Nullable JsonNode read;

    Value(byte[] bytes) {
        this.bytes = bytes;
    }

    byte[] bytes() {
        return bytes;
    }

    JsonNode json() throws RecordMappingException {
        if (read == null) {
            try {
                read = VerbatimJson.read(bytes);
            } catch (JsonProcessingException e) {
                throw new RecordMappingException("not JSON: " + e.getOriginalMessage());
            } catch (IOException e) {
                throw new RecordMappingException("not JSON: " + e.getMessage());
            }
        }
        return read;
    }

    /** Encodes a JSON string as its text, and any other value as JSON. */
    static byte[] bytes(JsonNode value) throws RecordMappingException {
        return encode(VerbatimJson.text(value));
    }

    /** Encodes text as UTF-8 without replacing any character. */
    static byte[] encode(String text) throws RecordMappingException {
        int i = 0;
        while (i < text.length()) {
            int point = text.codePointAt(i);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw new RecordMappingException(
                        "it has an unpaired surrogate, which UTF-8 cannot encode");
            }
            i += Character.charCount(point);
        }
        return text.getBytes(UTF_8);
    }
}
