// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.plugin;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The settings of a plugin. The kernel has validated every value against the schema in the plugin's
 * descriptor and filled in the defaults, so a key with a default is always present. The kernel
 * refuses an unknown key and suggests the nearest match.
 */
public final class PluginConfig {
    private final Map<String, String> values;

    public PluginConfig(Map<String, String> values) {
        this.values = Map.copyOf(values);
    }

    /** Returns all settings as strings. */
    public Map<String, String> values() {
        return values;
    }

    /** Returns the value of a setting, or null if it is not set and the schema has no default. */
    public @Nullable String optional(String key) {
        return values.get(key);
    }

    /**
     * Returns the value of a setting.
     *
     * @throws IllegalArgumentException if the setting has no value
     */
    public String text(String key) {
        String value = values.get(key);
        if (value == null) {
            throw new IllegalArgumentException(
                    "setting '" + key + "' is not in the plugin's schema or has no value");
        }
        return value;
    }

    /** Returns the value of a setting whose schema type is {@code integer}. */
    public long integer(String key) {
        return Long.parseLong(text(key));
    }

    /** Returns the value of a setting whose schema type is {@code boolean}. */
    public boolean flag(String key) {
        return Boolean.parseBoolean(text(key));
    }
}
