// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes maps, collections, strings, numbers and booleans as JSON. A map key that is itself a map
 * is written as an object. That is not standard JSON, but RocketMQ clients expect it in tables
 * keyed by message queue.
 */
public final class JsonWriter {
    private JsonWriter() {}

    /** Creates an ordered map from alternating names and values. Null values are omitted. */
    public static Map<String, Object> object(@Nullable Object... members) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < members.length; i += 2) {
            if (members[i + 1] != null) {
                object.put((String) members[i], members[i + 1]);
            }
        }
        return object;
    }

    public static String text(Object value) {
        var out = new StringBuilder();
        write(out, value);
        return out.toString();
    }

    private static void write(StringBuilder out, Object value) {
        switch (value) {
            case Map<?, ?> map -> members(out, map);
            case Collection<?> elements -> elements(out, elements);
            case String text -> string(out, text);
            default -> out.append(value);
        }
    }

    private static void members(StringBuilder out, Map<?, ?> map) {
        String separator = "";
        out.append('{');
        for (Map.Entry<?, ?> member : map.entrySet()) {
            write(out.append(separator), member.getKey());
            write(out.append(':'), member.getValue());
            separator = ",";
        }
        out.append('}');
    }

    private static void elements(StringBuilder out, Collection<?> elements) {
        String separator = "";
        out.append('[');
        for (Object element : elements) {
            write(out.append(separator), element);
            separator = ",";
        }
        out.append(']');
    }

    static void string(StringBuilder out, String text) {
        out.append('"');
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                out.append(text, from, i).append('\\');
                out.append(c < ' ' ? "u" + HexFormat.of().toHexDigits(c) : String.valueOf(c));
                from = i + 1;
            }
        }
        out.append(text, from, text.length()).append('"');
    }
}
