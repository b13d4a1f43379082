// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.debezium.mapping.OffsetText;
import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.Settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Detects that a connector captures more tables than at its last start. Debezium does not copy
 * their existing rows.
 */
final class AddedTables {
    /** The name of the journal, which has an entry after the first start. */
    static final String JOURNAL = "table-lists";

    private static final List<String> LEVELS = List.of("database", "schema", "table", "collection");
    private static final String INCLUDE = ".include.list";
    private static final String EXCLUDE = ".exclude.list";

    private AddedTables() {}

    /** Stores the current lists in the journal, and describes how they widen the previous ones. */
    static List<String> update(Journal journal, Settings settings) {
        Map<String, Object> previous = new HashMap<>();
        journal.read(entry -> previous.putAll(OffsetText.parse(new String(entry, UTF_8))));
        Map<String, Object> current = new HashMap<>();
        for (String level : LEVELS) {
            for (String name : List.of(level + INCLUDE, level + EXCLUDE)) {
                current.put(name, settings.all().getOrDefault(name, ""));
            }
        }
        if (!current.equals(previous)) {
            journal.append(OffsetText.of(current).getBytes(UTF_8));
        }
        List<String> changes = new ArrayList<>();
        for (String level : LEVELS) {
            String include = level + INCLUDE;
            if (!entries(previous, include).isEmpty()) {
                if (entries(current, include).isEmpty()) {
                    changes.add(include + " was removed");
                }
                onlyIn(current, previous, include)
                        .forEach(it -> changes.add(it + " was added to " + include));
            }
            String exclude = level + EXCLUDE;
            onlyIn(previous, current, exclude)
                    .forEach(it -> changes.add(it + " was removed from " + exclude));
        }
        return changes;
    }

    private static Stream<String> onlyIn(
            Map<String, Object> lists, Map<String, Object> others, String name) {
        List<String> known = entries(others, name);
        return entries(lists, name).stream().filter(it -> !known.contains(it));
    }

    private static List<String> entries(Map<String, Object> lists, String name) {
        return Stream.of(Objects.toString(lists.get(name), "").split(",", -1))
                .map(String::strip)
                .filter(it -> !it.isEmpty())
                .toList();
    }
}
