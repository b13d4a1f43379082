// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import io.mortise.mapping.RecordMappingException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds names that occur twice in one JSON object. A parsed tree, PostgreSQL's jsonb and MySQL's
 * json keep only the last value of such a name.
 */
final class RepeatedNames {
    private static final JsonFactory JSON = new JsonFactory();

    private RepeatedNames() {}

    /**
     * Rejects JSON in which an object repeats a name. Ignores text that is not JSON.
     *
     * @param what the start of the reason, such as "the record's key"
     */
    static void requireNone(String json, String what) throws RecordMappingException {
        String name = first(json);
        if (name != null) {
            throw rejection(what, name);
        }
    }

    private static @Nullable String first(String json) {
        Deque<Set<String>> objects = new ArrayDeque<>();
        try (JsonParser in = JSON.createParser(json)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token == JsonToken.START_OBJECT) {
                    objects.push(new HashSet<>());
                } else if (token == JsonToken.END_OBJECT) {
                    objects.pop();
                } else if (token == JsonToken.FIELD_NAME
                        && !objects.element().add(in.currentName())) {
                    return in.currentName();
                }
            }
            return null;
        } catch (IOException notJson) {
            return null;
        }
    }

    /**
     * Returns the JSON text of those fields of an object whose values repeat a name.
     *
     * @param object a well-formed JSON object
     * @param lastWins whether the object itself may repeat a name
     */
    static Map<String, String> inFields(byte[] object, boolean lastWins)
            throws IOException, RecordMappingException {
        Map<String, String> texts = new HashMap<>();
        try (JsonParser in = JSON.createParser(object)) {
            in.nextToken();
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                String name = in.currentName();
                if (texts.put(name, nextValue(in)) != null && !lastWins) {
                    throw rejection("the record's value", name);
                }
            }
        }
        texts.values().removeIf(text -> first(text) == null);
        return texts;
    }

    private static String nextValue(JsonParser in) throws IOException {
        var text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            do {
                if (in.nextToken().isNumeric()) {
                    out.writeNumber(in.getText());
                } else {
                    out.copyCurrentEvent(in);
                }
            } while (!out.getOutputContext().inRoot());
        }
        return text.toString();
    }

    private static RecordMappingException rejection(String what, String name) {
        return new RecordMappingException(
                what
                        + " has the name '"
                        + name
                        + "' twice in one JSON object; round.values=true keeps the last value");
    }
}
