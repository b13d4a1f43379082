// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Writes {@link Values} as JSON. The text identifies groups in the stored state, so it must not
 * change.
 */
final class JsonWriter {
    private JsonWriter() {}

    static String text(@Nullable Object value) {
        var json = new StringBuilder(64);
        append(json, value);
        return json.toString();
    }

    static void append(StringBuilder json, @Nullable Object value) {
        switch (value) {
            case String text -> appendString(json, text);
            case Long number -> json.append(number.longValue());
            case List<?> elements -> {
                json.append('[');
                for (int i = 0; i < elements.size(); i++) {
                    append(json.append(i == 0 ? "" : ","), elements.get(i));
                }
                json.append(']');
            }
            case Map<?, ?> fields -> {
                json.append('{');
                fields.forEach((name, field) -> appendField(json, (String) name, field));
                json.append('}');
            }
            case null, default -> json.append(value);
        }
        Texts.requireLength(json.length());
    }

    /** Appends a field to an object that has been opened. */
    static void appendField(StringBuilder json, String name, @Nullable Object value) {
        if (json.charAt(json.length() - 1) != '{') {
            json.append(',');
        }
        appendString(json, name);
        append(json.append(':'), value);
    }

    private static void appendString(StringBuilder json, String text) {
        json.append('"');
        int index = 0;
        while (index < text.length()) {
            int character = text.codePointAt(index);
            index += Character.charCount(character);
            if (character == '"' || character == '\\') {
                json.append('\\').append((char) character);
            } else if (character == '\n') {
                json.append("\\n");
            } else if (character < ' '
                    || (character >= Character.MIN_SURROGATE
                            && character <= Character.MAX_SURROGATE)) {
                json.append("\\u").append(HexFormat.of().toHexDigits((char) character));
                Texts.requireLength(json.length());
            } else {
                json.appendCodePoint(character);
            }
        }
        json.append('"');
    }
}
