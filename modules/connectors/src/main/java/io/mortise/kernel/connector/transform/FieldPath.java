// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Dot-separated field paths. A field name that contains a dot is enclosed in backticks. */
final class FieldPath {
    private FieldPath() {}

    static List<String> parse(String text) {
        List<String> steps = new ArrayList<>();
        int at = 0;
        while (at <= text.length()) {
            boolean quoted = at < text.length() && text.charAt(at) == '`';
            int end = quoted ? text.indexOf('`', at + 1) : text.indexOf('.', at);
            if (quoted && end < 0) {
                throw new IllegalArgumentException(
                        "'" + text + "' has a backtick that is not closed");
            }
            steps.add(text.substring(quoted ? at + 1 : at, end < 0 ? text.length() : end));
            at = end < 0 ? text.length() + 1 : end + (quoted ? 2 : 1);
        }
        return steps;
    }

    /** Returns the node at a path, or null if there is none. */
    static @Nullable JsonNode find(JsonNode in, List<String> path) {
        JsonNode at = in;
        for (String step : path) {
            at = at == null ? null : at.get(step);
        }
        return at;
    }
}
