// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The named elements of a public interface, each with a description that must not change. A later
 * release may add elements, but no requirement to an element that exists.
 */
final class Inventory {
    private static final String SEPARATOR = " = ";
    private static final String REQUIRES = " requires ";

    private final SortedMap<String, String> elements = new TreeMap<>();

    /** Reads the result of {@link #toString}. */
    static Inventory parse(String text) {
        var inventory = new Inventory();
        text.lines()
                .map(it -> it.split(SEPARATOR, 2))
                .forEach(it -> inventory.add(it[0], it.length == 1 ? "" : it[1]));
        return inventory;
    }

    void add(String name) {
        add(name, "");
    }

    void add(String name, String description) {
        elements.put(name, description.replace("\n", "\\n").strip());
    }

    /** Records something that every user of an element must supply. */
    void require(String name, String requirement) {
        add(name + REQUIRES + requirement);
    }

    List<Break> breaksSince(Inventory released) {
        List<Break> breaks = new ArrayList<>();
        released.elements.forEach(
                (name, before) -> {
                    String now = elements.get(name);
                    if (!name.contains(REQUIRES) && !before.equals(now)) {
                        breaks.add(
                                new Break(
                                        name,
                                        now == null
                                                ? "removed"
                                                : "changed from '%s' to '%s'"
                                                        .formatted(before, now)));
                    }
                });
        for (String name : elements.keySet()) {
            int end = name.indexOf(REQUIRES);
            if (end >= 0
                    && released.elements.containsKey(name.substring(0, end))
                    && !released.elements.containsKey(name)) {
                breaks.add(new Break(name, "a new requirement"));
            }
        }
        return breaks;
    }

    @Override
    public String toString() {
        var text = new StringBuilder();
        elements.forEach(
                (name, description) ->
                        text.append(name)
                                .append(description.isEmpty() ? "" : SEPARATOR + description)
                                .append('\n'));
        return text.toString();
    }
}
