// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.lake;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.mortise.mapping.RecordMappingException;
import io.mortise.mapping.SignedZeroParser;
import io.mortise.mapping.StrictUtf8;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Reads record values for the formats that require a value. */
public final class RecordValues {
    private static final ObjectReader READER =
            JsonMapper.builder()
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build()
                    .reader();

    private RecordValues() {}

    public static byte[] bytes(SinkRecord record) throws RecordMappingException {
        byte[] value = record.value();
        if (value == null) {
            throw new RecordMappingException(
                    "the record has no value (a tombstone), which needs object.format"
                            + " envelope, or parquet without columns");
        }
        return value;
    }

    /** Parses a record's value as a JSON object, without losing digits of numbers. */
    public static JsonNode object(SinkRecord record) throws RecordMappingException {
        JsonNode value;
        try (var parser =
                new SignedZeroParser(StrictUtf8.parser(READER.getFactory(), bytes(record)))) {
            value = READER.readTree(parser);
        } catch (IOException | NumberFormatException malformed) {
            throw invalidJson(malformed);
        }
        return requireObject(value);
    }

    public static JsonNode requireObject(@Nullable JsonNode value) throws RecordMappingException {
        if (value == null || !value.isObject()) {
            throw new RecordMappingException("the value is not a JSON object");
        }
        return value;
    }

    /**
     * Creates the rejection for an unparsable value. The cause need not be a JSON parse error:
     * binary values may fail as UTF-32, and huge exponents as numbers.
     */
    public static RecordMappingException invalidJson(Exception failure) {
        String why =
                failure instanceof JsonProcessingException parsing
                        ? parsing.getOriginalMessage()
                        : failure.getMessage();
        return new RecordMappingException("the value is not valid JSON: " + why);
    }
}
