// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import io.mortise.spi.plugin.PluginConfig;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a setting that has one rule on each line, with fields that are separated by spaces. */
final class RuleSetting {
    private static final Pattern FIELD = Pattern.compile("\"(.*?)\"(?=\\s|$)|[^\\s\"]\\S*|(\")");

    private RuleSetting() {}

    /**
     * Returns the rules of a setting in the order of its lines.
     *
     * @param parser receives the name of a rule and its line, and throws {@link
     *     IllegalArgumentException} if the line is invalid
     * @throws IllegalArgumentException with the name and the text of the first invalid rule
     */
    static <T> List<T> read(
            PluginConfig config, String key, int maxRules, BiFunction<String, String, T> parser) {
        List<String> lines = lines(config, key);
        if (lines.size() > maxRules) {
            throw new IllegalArgumentException(
                    "protocol-mqtt: %s has %d rules, but may have at most %d"
                            .formatted(key, lines.size(), maxRules));
        }
        List<T> rules = new ArrayList<>();
        for (String line : lines) {
            String name = key + " rule " + (rules.size() + 1);
            try {
                rules.add(parser.apply(name, line));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "protocol-mqtt: " + name + " ('" + line + "'): " + e.getMessage(), e);
            }
        }
        return List.copyOf(rules);
    }

    /** Returns the lines of a setting that are not blank. */
    static List<String> lines(PluginConfig config, String key) {
        return config.text(key).lines().map(String::strip).filter(it -> !it.isEmpty()).toList();
    }

    /** Splits a line at spaces. A field in double quotes may contain spaces, and has no escapes. */
    static List<String> fields(String line) {
        List<String> fields = new ArrayList<>();
        for (Matcher field = FIELD.matcher(line); field.find(); ) {
            if (field.group(2) != null) {
                throw new IllegalArgumentException("a double quote is not closed");
            }
            fields.add(field.group(1) == null ? field.group() : field.group(1));
        }
        return fields;
    }
}
