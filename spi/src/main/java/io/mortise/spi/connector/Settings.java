// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The validated settings of one connector, with defaults filled in. Immutable. */
public final class Settings {
    private final Map<String, String> values;

    public Settings(Map<String, String> values) {
        this.values = Map.copyOf(values);
    }

    /** Returns true if the setting has a non-empty value, whether specified or by default. */
    public boolean has(String name) {
        return !text(name).isEmpty();
    }

    /** Returns the value of a setting, or an empty string if it has none. */
    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    /**
     * Returns the value of a setting as a number.
     *
     * @throws NumberFormatException if the setting has no value or is not an integer
     */
    public long integer(String name) {
        return Long.parseLong(text(name));
    }

    /** Returns true if the value of the setting is {@code true}, ignoring case. */
    public boolean flag(String name) {
        return Boolean.parseBoolean(text(name));
    }

    /**
     * Returns the comma-separated elements of a setting. Surrounding whitespace is removed, and
     * empty elements are omitted.
     */
    public List<String> list(String name) {
        return Arrays.stream(text(name).split(",", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    /**
     * Returns the settings whose names begin with {@code prefix}, sorted by name and with the
     * prefix removed.
     */
    public Map<String, String> below(String prefix) {
        var below = new TreeMap<String, String>();
        values.forEach(
                (name, value) -> {
                    if (name.startsWith(prefix)) {
                        below.put(name.substring(prefix.length()), value);
                    }
                });
        return below;
    }

    /** Returns all settings. */
    public Map<String, String> all() {
        return values;
    }

    /** Returns only the names of the settings, because the values may be secrets. */
    @Override
    public String toString() {
        return "Settings" + new TreeMap<>(values).keySet();
    }
}
