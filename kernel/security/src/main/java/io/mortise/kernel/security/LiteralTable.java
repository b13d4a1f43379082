// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * Maps names to numbers, such as bit sets of operations, and can look up a part of a string without
 * allocating a substring. Immutable.
 */
final class LiteralTable {
    static final LiteralTable EMPTY = new LiteralTable(Map.of());

    private final @Nullable String[] names;
    private final int[] numbers;

    LiteralTable(Map<String, Integer> entries) {
        int size = Integer.highestOneBit(Math.max(1, entries.size()) * 4);
        names = new String[size];
        numbers = new int[size];
        entries.forEach(this::put);
    }

    private void put(String name, int number) {
        int slot = hash(name, 0, name.length()) & (names.length - 1);
        while (names[slot] != null) {
            slot = (slot + 1) & (names.length - 1);
        }
        names[slot] = name;
        numbers[slot] = number;
    }

    /**
     * Returns the number for the characters from {@code from} to {@code to} (exclusive), or 0 if
     * there is no entry.
     */
    int find(String name, int from, int to) {
        int slot = hash(name, from, to) & (names.length - 1);
        String candidate = names[slot];
        while (candidate != null) {
            if (candidate.length() == to - from && name.startsWith(candidate, from)) {
                return numbers[slot];
            }
            slot = (slot + 1) & (names.length - 1);
            candidate = names[slot];
        }
        return 0;
    }

    private static int hash(String name, int from, int to) {
        int hash = 0;
        for (int i = from; i < to; i++) {
            hash = 31 * hash + name.charAt(i);
        }
        return hash ^ (hash >>> 16);
    }
}
