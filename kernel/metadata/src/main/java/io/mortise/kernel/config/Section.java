// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Reads one section of a YAML file. It records the keys that are requested, and {@link #done}
 * rejects all others as unknown.
 */
final class Section {
    private final String file;
    private final String path;
    private final Yaml.Mapping node;
    private final String where;
    private final Set<String> known = new LinkedHashSet<>();

    Section(String file, String path, Yaml.Mapping node) {
        this(file, path, node, file + " line " + node.line());
    }

    private Section(String file, String path, Yaml.Mapping node, String where) {
        this.where = where;
        this.file = file;
        this.path = path;
        this.node = node;
    }

    /**
     * Returns a key's location for error messages: the variable that set it, or its file and line.
     * For an absent key, returns the section's location.
     */
    String where(String key) {
        String variable = node.variables().get(spelt(key));
        if (variable != null) {
            return variable;
        }
        Integer line = node.lines().get(key);
        return line == null ? where : file + " line " + line;
    }

    /** Returns the keys requested so far. */
    Set<String> known() {
        return Set.copyOf(known);
    }

    /** Returns the keys that the section contains. */
    Set<String> keys() {
        return node.entries().keySet();
    }

    /** Returns the section under {@code key}, or an empty section if it is absent. */
    Section section(String key) throws ConfigException {
        Yaml value = value(key);
        if (value instanceof Yaml.Mapping mapping) {
            return new Section(file, path(key), mapping, where(key));
        }
        if (value == null || "".equals(value.text())) {
            return new Section(
                    file, path(key), new Yaml.Mapping(1, Map.of(), Map.of()), where(key));
        }
        throw fault(key, "expected a section with settings below it");
    }

    boolean has(String key) {
        return value(key) != null;
    }

    /** Whether the key has one value, rather than none, a list or a section. */
    boolean hasScalar(String key) {
        return value(key) instanceof Yaml.Scalar;
    }

    @Nullable String optional(String key) throws ConfigException {
        Yaml value = value(key);
        if (value == null) {
            return null;
        }
        String text = value.text();
        if (text == null || text.isBlank()) {
            throw fault(key, "expected one value");
        }
        return text;
    }

    String text(String key, String fallback) throws ConfigException {
        String value = optional(key);
        return value == null ? fallback : value;
    }

    String required(String key) throws ConfigException {
        String value = optional(key);
        if (value == null) {
            throw fault(key, "is missing");
        }
        return value;
    }

    boolean flag(String key, boolean fallback) throws ConfigException {
        String value = optional(key);
        if (value == null) {
            return fallback;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default ->
                    throw fault(key, "value '" + value + "' is not allowed; allowed: true, false");
        };
    }

    int integer(String key, int fallback, int least, int most) throws ConfigException {
        return (int) number(key, fallback, least, most);
    }

    long number(String key, long fallback, long least, long most) throws ConfigException {
        String value = optional(key);
        if (value == null) {
            return fallback;
        }
        try {
            long number = Long.parseLong(Quantity.plain(key, value));
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Rejected below, like a number that is out of range.
        }
        throw fault(
                key,
                "value '"
                        + value
                        + "' is not allowed; allowed: whole numbers from "
                        + least
                        + " to "
                        + most
                        + Quantity.hint(key));
    }

    <E extends Enum<E>> E choice(String key, Class<E> type, E fallback) throws ConfigException {
        String value = optional(key);
        if (value == null) {
            return fallback;
        }
        List<String> names = new ArrayList<>();
        for (E constant : type.getEnumConstants()) {
            if (constant.name().equalsIgnoreCase(value)) {
                return constant;
            }
            names.add(constant.name().toLowerCase(Locale.ROOT));
        }
        throw fault(
                key, "value '" + value + "' is not allowed; allowed: " + String.join(", ", names));
    }

    /** Reads a list. A single value is treated as a list of one. */
    List<String> list(String key, List<String> fallback) throws ConfigException {
        Yaml value = value(key);
        if (value == null) {
            return fallback;
        }
        if (!(value instanceof Yaml.Sequence sequence)) {
            return List.of(required(key));
        }
        List<String> items = new ArrayList<>();
        for (Yaml item : sequence.items()) {
            String text = item.text();
            if (text == null || text.isBlank()) {
                throw fault(key, "expected a list of values");
            }
            items.add(text);
        }
        return items;
    }

    /** Reads a list of sections. */
    List<Section> sections(String key) throws ConfigException {
        Yaml value = value(key);
        List<Section> sections = new ArrayList<>();
        if (value instanceof Yaml.Sequence sequence) {
            for (Yaml item : sequence.items()) {
                if (!(item instanceof Yaml.Mapping mapping)) {
                    throw fault(key, "expected a list of sections, each beginning with '- '");
                }
                sections.add(new Section(file, path(key) + "[" + sections.size() + "]", mapping));
            }
        } else if (value != null && !"".equals(value.text())) {
            throw fault(key, "expected a list of sections, each beginning with '- '");
        }
        return sections;
    }

    /**
     * Flattens the section to text values and marks all its keys as known. Nested keys are joined
     * by dots and list items by commas, and keys without a value are omitted. The words of a
     * variable's name are also joined by dots.
     */
    PluginSection flattened() throws ConfigException {
        Map<String, String> flat = new LinkedHashMap<>();
        Map<String, String> overriding = new LinkedHashMap<>();
        Map<String, String> variables = new LinkedHashMap<>();
        known.addAll(node.entries().keySet());
        for (Leaf leaf : leaves("", node)) {
            if (leaf.variable() != null) {
                String key = leaf.key().replace('-', '.');
                overriding.put(key, leaf.text());
                variables.put(key, leaf.variable());
            } else if (flat.put(leaf.key(), leaf.text()) != null) {
                throw new ConfigException(
                        file
                                + " line "
                                + leaf.line()
                                + ": '"
                                + path(leaf.key())
                                + "' is already set above, in another notation");
            }
        }
        flat.keySet().removeIf(key -> Environment.spelling(key, overriding.keySet()) != null);
        flat.putAll(overriding);
        return new PluginSection(flat, variables, Set.of(), SecretSources.NONE, where);
    }

    private record Leaf(String key, String text, int line, @Nullable String variable) {}

    private static List<Leaf> leaves(String prefix, Yaml.Mapping section) {
        List<Leaf> leaves = new ArrayList<>();
        for (Map.Entry<String, Yaml> entry : section.entries().entrySet()) {
            String key = prefix + entry.getKey();
            String variable = section.variables().get(entry.getKey());
            switch (entry.getValue()) {
                case Yaml.Absent absent -> {}
                case Yaml.Scalar one -> leaves.add(new Leaf(key, one.text(), one.line(), variable));
                case Yaml.Sequence list -> {
                    List<String> items = new ArrayList<>();
                    list.items().forEach(item -> items.add(String.valueOf(item.text())));
                    leaves.add(new Leaf(key, String.join(",", items), list.line(), variable));
                }
                case Yaml.Mapping below -> leaves.addAll(leaves(key + ".", below));
            }
        }
        return leaves;
    }

    /** Rejects all keys except these, so that an unknown key is reported before a missing one. */
    void only(String... keys) throws ConfigException {
        known.addAll(List.of(keys));
        done();
    }

    /**
     * Checks that the section has no unknown keys.
     *
     * @throws ConfigException if it contains a key that was never requested
     */
    void done() throws ConfigException {
        for (String key : node.entries().keySet()) {
            if (known.stream().noneMatch(name -> spelt(name).equals(key))) {
                String nearest = NearestName.of(key, known);
                String hint =
                        nearest == null
                                ? "; known here: " + String.join(", ", known)
                                : "; did you mean '" + nearest + "'?";
                // A comma in a password, or a missing space before it, turns it into such a key.
                if (node.entries().get(key) instanceof Yaml.Absent
                        && (nearest == null || !key.matches("\\w+"))) {
                    throw new ConfigException(
                            where(key)
                                    + ": unknown setting without a value. Write an ordinary space"
                                    + " after each colon, and put text with a comma in 'quotes'"
                                    + hint);
                }
                throw new ConfigException(
                        where(key) + ": unknown setting '" + path(key) + "'" + hint);
            }
        }
    }

    ConfigException fault(String key, String what) {
        return new ConfigException(where(key) + ": " + path(key) + ": " + what);
    }

    private @Nullable Yaml value(String key) {
        known.add(key);
        return node.entries().get(spelt(key));
    }

    /**
     * Returns the key as an environment variable spelled it, or unchanged if no variable set it.
     */
    private String spelt(String key) {
        String set = Environment.spelling(key, node.variables().keySet());
        return set == null ? key : set;
    }

    private String path(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }
}
