// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.mapping;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;

import java.io.IOException;

/**
 * Parses JSON that will be written as text again. Numbers stay raw text, because a BigDecimal would
 * print 0.00000000 as 0E-8 and lose the sign of -0.0.
 */
public final class VerbatimJson {
    private static final JsonFactory JSON = new JsonFactory();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private VerbatimJson() {}

    /**
     * Parses one value.
     *
     * @throws IOException if the bytes are not one JSON value, or an object repeats a name
     */
    public static JsonNode read(byte[] bytes) throws IOException {
        try (JsonParser parser = StrictUtf8.parser(JSON, bytes)) {
            if (parser.nextToken() == null) {
                throw new JsonParseException(parser, "it is empty");
            }
            JsonNode value = read(parser);
            if (parser.nextToken() != null) {
                throw new JsonParseException(parser, "more text follows the value");
            }
            return value;
        }
    }

    private static JsonNode read(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = NODES.objectNode();
                while (parser.nextToken() == JsonToken.FIELD_NAME) {
                    String name = parser.currentName();
                    parser.nextToken();
                    if (object.replace(name, read(parser)) != null) {
                        throw new JsonParseException(parser, "Duplicate field '" + name + "'");
                    }
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(read(parser));
                }
                yield array;
            }
            case VALUE_STRING -> NODES.textNode(parser.getText());
            case VALUE_NULL -> NODES.nullNode();
            default -> NODES.rawValueNode(new RawValue(parser.getText()));
        };
    }

    /** Returns a string without its quotes, and any other value as JSON. */
    public static String text(JsonNode value) {
        if (value instanceof POJONode node && node.getPojo() instanceof RawValue raw) {
            return raw.rawValue().toString();
        }
        return value.isTextual() ? value.textValue() : value.toString();
    }
}
