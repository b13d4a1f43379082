// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A plugin's settings from mortise.yaml and the environment, not yet validated against its schema.
 *
 * @param settings the values by key; nested keys are joined by dots and list items by commas
 * @param variables the environment variable that supplied a setting, by key
 * @param resolved the keys whose values were read from a reference
 * @param sources the places from which secrets were read
 * @param where the file and line, or the variable, for error messages
 */
public record PluginSection(
        Map<String, String> settings,
        Map<String, String> variables,
        Set<String> resolved,
        SecretSources sources,
        String where) {
    public PluginSection {
        resolved = Set.copyOf(resolved);
        settings = Map.copyOf(settings);
        variables = Map.copyOf(variables);
    }

    /** Creates a section without settings from the environment. */
    public PluginSection(Map<String, String> settings, String where) {
        this(settings, Map.of(), Set.of(), SecretSources.NONE, where);
    }

    /** Returns a copy in which keys from the environment are spelled as in {@code known}. */
    public PluginSection spelt(Collection<String> known) {
        var values = new HashMap<>(settings);
        var origins = new HashMap<>(variables);
        var references = new HashSet<>(resolved);
        for (String key : variables.keySet()) {
            String right = Environment.spelling(key, known);
            if (right != null) {
                values.put(right, values.remove(key));
                origins.put(right, origins.remove(key));
                if (references.remove(key)) {
                    references.add(right);
                }
            }
        }
        return new PluginSection(values, origins, references, sources, where);
    }
}
