// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;

import io.mortise.mapping.StrictUtf8;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Creates {@link Values} from one JSON text. */
final class JsonReader {

    private static final int MAX_DEPTH = 200;

    /** A double keeps any decimal number of this many digits. */
    private static final int EXACT_DIGITS = 15;

    /** Its buffers are not in thread locals, which would keep the plugin's classes loaded. */
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .recyclerPool(JsonRecyclerPools.newConcurrentDequePool())
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                    .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(MAX_DEPTH)
                                    .maxStringLength(Texts.MAX_CHARACTERS)
                                    .build())
                    .build();

    /** Has no limits below the defaults, because the state nests a value one level deeper. */
    private static final JsonFactory STATE_FACTORY =
            FACTORY.rebuild()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNumberLength(Integer.MAX_VALUE)
                                    .build())
                    .build();

    private final JsonParser parser;
    private int values;

    JsonReader(JsonParser parser) {
        this.parser = parser;
    }

    static JsonParser open(byte[] json) throws IOException {
        return StrictUtf8.parser(FACTORY, json);
    }

    /** Reads a whole text. An empty one is NULL. */
    static @Nullable Object parse(byte[] json) {
        try (JsonParser parser = open(json)) {
            Object value = parser.nextToken() == null ? null : new JsonReader(parser).value();
            requireEnd(parser);
            return value;
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    static void requireEnd(JsonParser parser) throws IOException {
        if (parser.nextToken() != null) {
            throw new IllegalArgumentException("the value is not JSON: more text follows its end");
        }
    }

    /** Reads an array that {@link JsonWriter} wrote. */
    static List<?> parseArray(String json) {
        try (JsonParser parser = STATE_FACTORY.createParser(json)) {
            parser.nextToken();
            return new JsonReader(parser).array();
        } catch (IOException e) {
            throw new IllegalStateException("the state of the query is damaged", e);
        }
    }

    /** Describes a failure without quoting the payload, because the message can be logged. */
    static IllegalArgumentException invalid(IOException failure) {
        if (failure instanceof StreamConstraintsException limit) {
            return new IllegalArgumentException(
                    "the value exceeds a limit: " + limit.getOriginalMessage());
        }
        return new IllegalArgumentException(
                "the value is not JSON"
                        + (failure instanceof JsonProcessingException syntax
                                        && syntax.getLocation() != null
                                ? " near byte " + syntax.getLocation().getByteOffset()
                                : " in UTF-8"));
    }

    /** Reads the value that begins at the parser's current token. */
    @Nullable Object value() throws IOException {
        if (++values > Values.MAX_ELEMENTS) {
            throw new IllegalArgumentException(
                    "the fields that the query uses contain more than "
                            + Values.MAX_ELEMENTS
                            + " values");
        }
        return switch (parser.currentToken()) {
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT ->
                    parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                            ? parser.getBigIntegerValue()
                            : (Object) parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> decimal();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case START_ARRAY -> array();
            case START_OBJECT -> object();
            default -> null;
        };
    }

    private Number decimal() throws IOException {
        double value = parser.getDoubleValue();
        if (parser.getTextLength() <= EXACT_DIGITS
                && Double.isFinite(value)
                && Math.abs(value) >= Double.MIN_NORMAL) {
            return value;
        }
        return new VerbatimNumber(parser.getText(), value);
    }

    private List<?> array() throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(value());
        }
        return elements;
    }

    private Map<String, ?> object() throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            fields.put(name, value());
        }
        return fields;
    }
}
