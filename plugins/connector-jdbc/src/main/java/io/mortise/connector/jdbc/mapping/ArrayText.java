// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.mapping.RecordMappingException;

import java.io.IOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Converts between JSON arrays and PostgreSQL's array literals (PostgreSQL manual, 8.15). */
final class ArrayText {
    private static final Pattern NUMBERS =
            Pattern.compile("(smallint|integer|bigint|numeric|real|double precision).*");

    private ArrayText() {}

    /** Returns the text of an array. Its elements are Base64 if {@code binary} is true. */
    static String of(JsonNode array, boolean binary) throws RecordMappingException {
        StringBuilder text = new StringBuilder();
        append(text, array, binary);
        return text.toString();
    }

    private static void append(StringBuilder text, JsonNode value, boolean binary)
            throws RecordMappingException {
        if (value.isArray()) {
            char before = '{';
            for (JsonNode element : value) {
                text.append(before);
                append(text, element, binary);
                before = ',';
            }
            text.append(value.isEmpty() ? "{}" : "}");
        } else if (value.isNull()) {
            text.append("NULL");
        } else if (binary) {
            try {
                text.append("\\\\x")
                        .append(
                                HexFormat.of()
                                        .formatHex(Base64.getDecoder().decode(value.asText())));
            } catch (IllegalArgumentException e) {
                throw new RecordMappingException("an element of a binary array is not Base64");
            }
        } else {
            String plain = value.isTextual() ? value.textValue() : value.toString();
            text.append('"').append(plain.replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
        }
    }

    /**
     * Returns the elements of a literal as one list of strings, without those that are empty or
     * NULL. Does not validate the literal, because PostgreSQL does.
     */
    static JsonNode elements(String literal) {
        ArrayNode elements = JsonNodeFactory.instance.arrayNode();
        var element = new StringBuilder();
        int end = 0; // excludes trailing white space that is neither quoted nor escaped
        boolean quoted = false;
        int at = literal.indexOf('{') + 1;
        while (at < literal.length()) {
            char c = literal.charAt(at++);
            if (c == '\\' && at < literal.length()) {
                end = element.append(literal.charAt(at++)).length();
            } else if (c == '"') {
                quoted = !quoted;
            } else if (!quoted && "{},".indexOf(c) >= 0) {
                String text = element.substring(0, end);
                if (!text.isEmpty() && !text.equalsIgnoreCase("NULL")) {
                    elements.add(text);
                }
                element.setLength(0);
                end = 0;
            } else if (quoted || c > ' ') {
                end = element.append(c).length();
            } else if (end > 0) {
                element.append(c);
            }
        }
        return elements;
    }

    /**
     * Writes an array literal as JSON, with numbers, booleans or strings as the column type says.
     */
    static void write(JsonGenerator json, String text, Column column) throws IOException {
        boolean numbers = NUMBERS.matcher(column.type()).matches();
        boolean flags = column.type().startsWith("boolean");
        if (!text.startsWith("{") || column.type().equals("box[]")) {
            json.writeString(text); // The array has explicit bounds or semicolon separators.
            return;
        }
        int at = 0;
        while (at < text.length()) {
            switch (text.charAt(at)) {
                case '{' -> {
                    json.writeStartArray();
                    at++;
                }
                case '}' -> {
                    json.writeEndArray();
                    at++;
                }
                case ',' -> at++;
                case '"' -> {
                    StringBuilder element = new StringBuilder();
                    at = quoted(text, at + 1, element);
                    json.writeString(element.toString());
                }
                default -> {
                    int end = at;
                    while (",}".indexOf(text.charAt(end)) < 0) {
                        end++;
                    }
                    bare(json, text.substring(at, end), numbers, flags);
                    at = end;
                }
            }
        }
    }

    /** Reads a quoted element and returns the index after its closing quote. */
    private static int quoted(String text, int from, StringBuilder element) {
        int at = from;
        while (text.charAt(at) != '"') {
            if (text.charAt(at) == '\\') {
                at++;
            }
            element.append(text.charAt(at++));
        }
        return at + 1;
    }

    private static void bare(JsonGenerator json, String element, boolean numbers, boolean flags)
            throws IOException {
        if (element.equals("NULL")) {
            json.writeNull();
        } else if (numbers) {
            RowJson.number(json, element);
        } else if (flags) {
            json.writeBoolean(element.equals("t"));
        } else {
            json.writeString(element);
        }
    }
}
