// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.config.NearestName;

import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/** Parses files that hold secrets. Error messages contain no file content except key names. */
final class FileText {
    private static final ObjectMapper JSON = new ObjectMapper();

    private FileText() {}

    /** Removes the final line break, which editors add and which is not part of the secret. */
    static String withoutLastLineEnd(String text) {
        int end = text.endsWith("\n") ? text.length() - 1 : text.length();
        return text.substring(0, end > 0 && text.charAt(end - 1) == '\r' ? end - 1 : end);
    }

    /** Returns the value of a key in a JSON object or a properties file. */
    static String value(String text, String key) throws IOException {
        Map<String, String> values = text.stripLeading().startsWith("{") ? json(text) : lines(text);
        String value = values.get(key);
        if (value == null) {
            String nearest = NearestName.of(key, values.keySet());
            throw new IOException(
                    "it has no key '"
                            + key
                            + "'"
                            + (nearest == null ? "" : "; did you mean '" + nearest + "'?"));
        }
        return value;
    }

    private static Map<String, String> json(String text) throws IOException {
        try {
            Map<String, String> values = new HashMap<>();
            flatten("", JSON.readTree(text), values);
            return values;
        } catch (JsonProcessingException malformed) {
            throw new IOException(
                    "it starts as JSON, but line "
                            + malformed.getLocation().getLineNr()
                            + " is malformed");
        }
    }

    private static void flatten(String path, JsonNode node, Map<String, String> values) {
        if (node.isObject()) {
            String prefix = path.isEmpty() ? "" : path + ".";
            node.properties().forEach(it -> flatten(prefix + it.getKey(), it.getValue(), values));
        } else if (node.isValueNode() && !node.isNull()) {
            values.put(path, node.asText());
        }
    }

    private static Map<String, String> lines(String text) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException malformed) {
            throw new IOException("it has a \\u escape without four hexadecimal digits", malformed);
        }
        Map<String, String> values = new HashMap<>();
        properties.stringPropertyNames().forEach(it -> values.put(it, properties.getProperty(it)));
        return values;
    }
}
