// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps topic filters and prefixes to bit sets of operations. The time of a look-up depends on the
 * name and not on the number of patterns. A look-up does not allocate. Immutable.
 */
final class PatternIndex {
    /** Limits the recursion. */
    private static final int MAX_LEVELS = 32;

    /** The filters that have the same first levels. */
    private static final class Node {
        /** Maps a literal level to its index in {@link #children}, plus 1. */
        private final LiteralTable levels;

        private final List<Node> children = new ArrayList<>(0);
        private final @Nullable Node anyLevel;

        /** The operations of the filter that has no further level. */
        private final int exact;

        /** The operations of the filter that continues with {@code #}. */
        private final int below;

        Node(Map<List<String>, Integer> rests) {
            exact = rests.getOrDefault(List.of(), 0);
            below = rests.getOrDefault(List.of("#"), 0);
            Map<String, Map<List<String>, Integer>> byLevel = new HashMap<>();
            rests.forEach(
                    (rest, operations) -> {
                        if (!rest.isEmpty() && !rest.getFirst().equals("#")) {
                            byLevel.computeIfAbsent(rest.getFirst(), _ -> new HashMap<>())
                                    .put(rest.subList(1, rest.size()), operations);
                        }
                    });
            Map<List<String>, Integer> afterWildcard = byLevel.remove("+");
            anyLevel = afterWildcard == null ? null : new Node(afterWildcard);
            Map<String, Integer> numbers = new HashMap<>();
            byLevel.forEach(
                    (level, after) -> {
                        children.add(new Node(after));
                        numbers.put(level, children.size());
                    });
            levels = numbers.isEmpty() ? LiteralTable.EMPTY : new LiteralTable(numbers);
        }

        /** Returns the operations for the levels of a name from the index {@code from} on. */
        int find(String name, int from) {
            if (from > name.length()) {
                return exact | below;
            }
            int slash = name.indexOf('/', from);
            int end = slash < 0 ? name.length() : slash;
            int number = levels.find(name, from, end);
            return below
                    | (number == 0 ? 0 : children.get(number - 1).find(name, end + 1))
                    | (anyLevel == null ? 0 : anyLevel.find(name, end + 1));
        }
    }

    private final Node root;
    private final LiteralTable prefixes;
    private final int[] prefixLengths;

    /** Creates the index. It must {@linkplain #accepts accept} each filter. */
    PatternIndex(Map<String, Integer> byFilter, Map<String, Integer> byPrefix) {
        Map<List<String>, Integer> byLevels = new HashMap<>();
        byFilter.forEach((filter, operations) -> byLevels.put(levels(filter), operations));
        root = new Node(byLevels);
        prefixes = new LiteralTable(byPrefix);
        prefixLengths =
                byPrefix.keySet().stream().mapToInt(String::length).distinct().sorted().toArray();
    }

    static boolean accepts(String filter) {
        return levels(filter).size() <= MAX_LEVELS;
    }

    private static List<String> levels(String filter) {
        return List.of(filter.split("/", -1));
    }

    /** Returns the operations of all patterns that match a name. */
    int find(String name) {
        int operations = root.find(name, 0);
        for (int i = 0; i < prefixLengths.length && prefixLengths[i] <= name.length(); i++) {
            operations |= prefixes.find(name, 0, prefixLengths[i]);
        }
        return operations;
    }
}
