// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * What mortise.yaml and the environment say to a plugin; its own schema judges it.
 *
 * @param settings nested keys joined by dots, lists by commas
 * @param variables the environment variable that a setting came from, by its key
 * @param where file and line, or variable, for messages
 */
public record PluginSection(
        Map<String, String> settings, Map<String, String> variables, String where) {
    public PluginSection {
        settings = Map.copyOf(settings);
        variables = Map.copyOf(variables);
    }

    /** Settings of which none came from the environment. */
    public PluginSection(Map<String, String> settings, String where) {
        this(settings, Map.of(), where);
    }

    /** The same with the keys that came from the environment spelt as in {@code known}. */
    public PluginSection spelt(Collection<String> known) {
        var values = new HashMap<>(settings);
        var origins = new HashMap<>(variables);
        for (String key : variables.keySet()) {
            String right = Environment.spelling(key, known);
            if (right != null) {
                values.put(right, values.remove(key));
                origins.put(right, origins.remove(key));
            }
        }
        return new PluginSection(values, origins, where);
    }
}
