// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The settings given as environment variables, such as {@code MORTISE_LISTENERS__MQTT__PORT}. Two
 * underscores separate levels, and case is ignored. A {@code -}, a {@code .} or a word boundary in
 * a name is written as one underscore or omitted. Immutable.
 */
final class Environment {
    private static final String PREFIX = "MORTISE_";

    /** Names that are not settings: connector secrets, and Kubernetes variables for mortise-*. */
    private static final Pattern FOREIGN_NAME =
            Pattern.compile(
                    "MORTISE_SECRET_.*|.*[^_]_(SERVICE_HOST|SERVICE_PORT(_.*)?"
                            + "|PORT_[0-9]+_(TCP|UDP|SCTP)(_.*)?)");

    private static final Pattern SERVICE_ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");

    /**
     * Other values are literal, since YAML would cut a secret at '#' and read {@code &} as anchor.
     */
    private static final Pattern LOOKS_LIKE_YAML =
            Pattern.compile("(?s)null|~|([\\[{\"']|- |[\\w.-]+:\\s).*");

    private record Variable(String name, List<String> levels, String value) {}

    /** Sorted by depth, so that a single setting overrides the section that contains it. */
    private final List<Variable> variables = new ArrayList<>();

    /**
     * Selects the settings from all environment variables. Empty variables count as not set.
     *
     * @param topLevel the top-level keys of mortise.yaml
     */
    Environment(Map<String, String> all, Collection<String> topLevel) throws ConfigException {
        Map<List<String>, String> taken = new HashMap<>();
        for (Map.Entry<String, String> entry : new TreeMap<>(all).entrySet()) {
            String name = entry.getKey();
            String value = entry.getValue().strip();
            List<String> levels = levels(name, value, topLevel);
            if (levels.isEmpty()) {
                continue;
            }
            String other = taken.put(levels.stream().map(Environment::letters).toList(), name);
            if (other != null) {
                throw new ConfigException(
                        other + " and " + name + " are the same setting: keep one of them");
            }
            variables.add(new Variable(name, levels, value));
        }
        variables.sort(Comparator.comparingInt(variable -> variable.levels().size()));
    }

    /** Returns the path of the setting that a variable names, or an empty list if it names none. */
    private static List<String> levels(String name, String value, Collection<String> topLevel)
            throws ConfigException {
        String upper = name.toUpperCase(Locale.ROOT);
        if (!upper.startsWith(PREFIX)
                || value.isEmpty()
                || FOREIGN_NAME.matcher(upper).matches()
                || (upper.endsWith("_PORT") && SERVICE_ADDRESS.matcher(value).matches())) {
            return List.of();
        }
        String path = upper.substring(PREFIX.length()).toLowerCase(Locale.ROOT);
        List<String> levels = List.of(path.replace('_', '-').split("--", -1));
        if (levels.contains("")) {
            throw new ConfigException(name + ": a name is missing before or after '__'");
        }
        if (levels.size() > 1 || spelling(path, topLevel) != null) {
            return levels;
        }
        if (spelling(path.split("_", -1)[0], topLevel) != null) {
            throw new ConfigException(
                    name
                            + ": levels are separated by two underscores, as in"
                            + " MORTISE_LISTENERS__MQTT__PORT");
        }
        return List.of();
    }

    /** Returns the names of the variables that are settings. */
    List<String> names() {
        return variables.stream().map(Variable::name).toList();
    }

    /** Applies these settings over the file's. Sections are merged and lists are replaced. */
    Yaml.Mapping over(Yaml.Mapping file) throws ConfigException {
        Yaml.Mapping root = file;
        for (Variable variable : variables) {
            Yaml value = value(variable);
            for (String level : variable.levels().reversed()) {
                value = new Yaml.Mapping(1, Map.of(level, value), Map.of());
            }
            root = merged(root, (Yaml.Mapping) value, variable.name());
        }
        return root;
    }

    private static Yaml value(Variable variable) throws ConfigException {
        return LOOKS_LIKE_YAML.matcher(variable.value()).matches()
                ? Yaml.parseValue(variable.name(), variable.value())
                : new Yaml.Scalar(1, variable.value());
    }

    private static Yaml.Mapping merged(Yaml.Mapping base, Yaml.Mapping over, String variable) {
        var entries = new LinkedHashMap<>(base.entries());
        var variables = new HashMap<>(base.variables());
        for (Map.Entry<String, Yaml> entry : over.entries().entrySet()) {
            String present = spelling(entry.getKey(), entries.keySet());
            String key = present == null ? entry.getKey() : present;
            if (entry.getValue() instanceof Yaml.Absent) {
                entries.remove(key);
                variables.remove(key);
            } else if (!(entry.getValue() instanceof Yaml.Mapping section)) {
                entries.put(key, entry.getValue());
                variables.put(key, variable);
            } else if (entries.get(key) instanceof Yaml.Mapping below) {
                entries.put(key, merged(below, section, variable));
            } else {
                entries.put(
                        key, merged(new Yaml.Mapping(1, Map.of(), Map.of()), section, variable));
                variables.put(key, variable);
            }
        }
        return new Yaml.Mapping(base.line(), entries, base.lines(), variables);
    }

    /** Returns the element of {@code names} that matches a variable's {@code name}, or null. */
    static @Nullable String spelling(String name, Collection<String> names) {
        if (names.contains(name)) {
            return name;
        }
        String letters = letters(name);
        return names.stream().filter(it -> letters(it).equals(letters)).findFirst().orElse(null);
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "").replace(".", "");
    }
}
