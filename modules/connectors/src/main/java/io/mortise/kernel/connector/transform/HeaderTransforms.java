// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.connector.Settings;
import io.mortise.spi.record.Header;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Transforms between headers and fields. */
final class HeaderTransforms {
    private HeaderTransforms() {}

    private static Map<String, String> pairs(Settings settings, String from, String to) {
        List<String> names = settings.list(from);
        List<String> targets = settings.list(to);
        if (names.size() != targets.size()) {
            throw new IllegalArgumentException(
                    from + " has " + names.size() + " names and " + to + " " + targets.size());
        }
        Map<String, String> pairs = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            pairs.put(names.get(i), targets.get(i));
        }
        return pairs;
    }

    private static boolean moves(Settings settings) {
        return settings.text("operation").equals("move");
    }

    /** Returns a transform from fields to headers. Strings are unquoted; other values are JSON. */
    static Transform fromFields(Side side, Settings settings) {
        Map<String, String> pairs = pairs(settings, "fields", "headers");
        boolean moves = moves(settings);
        return record -> {
            ObjectNode object = record.object(side);
            if (object == null) {
                return true;
            }
            pairs.forEach(
                    (field, header) -> {
                        JsonNode value = object.get(field);
                        if (value != null) {
                            record.headers().add(new Header(header, ExactJson.writeOrText(value)));
                        }
                        if (moves) {
                            object.remove(field);
                        }
                    });
            if (moves) {
                record.set(side, object);
            }
            return true;
        };
    }

    /**
     * Returns a transform from headers to value fields. Headers that are not JSON become strings.
     */
    static Transform toFields(Settings settings) {
        Map<String, String> pairs = pairs(settings, "headers", "fields");
        boolean moves = moves(settings);
        return record -> {
            ObjectNode object = record.object(Side.VALUE);
            if (object == null) {
                return true;
            }
            for (Header header : record.headers()) {
                String field = pairs.get(header.name());
                if (field != null) {
                    object.set(
                            field, ExactJson.readOrText(header.value())); // The last header wins.
                }
            }
            if (moves) {
                record.headers().removeIf(header -> pairs.containsKey(header.name()));
            }
            record.set(Side.VALUE, object);
            return true;
        };
    }

    static Transform insert(Settings settings) {
        var header =
                new Header(settings.text("header"), settings.text("value.literal").getBytes(UTF_8));
        return record -> record.headers().add(header);
    }

    static Transform drop(Settings settings) {
        Set<String> names = new HashSet<>(settings.list("headers"));
        return record -> {
            record.headers().removeIf(header -> names.contains(header.name()));
            return true;
        };
    }
}
