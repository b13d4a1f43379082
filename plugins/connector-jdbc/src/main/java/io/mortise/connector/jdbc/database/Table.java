// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** A table as the database describes it. */
public final class Table {
    private final String name;
    private final List<Column> columns;
    private final List<List<String>> uniqueKeys;
    private final boolean deferred;
    private final Map<String, Integer> places = new HashMap<>();

    /** Column indexes by lower-case name; -1 if several columns differ only in case. */
    private final Map<String, Integer> folded = new HashMap<>();

    /**
     * Creates a table definition.
     *
     * @param name the name that was looked up, including its schema if it had one
     * @param uniqueKeys the columns of each unique index, with the primary key first
     * @param deferred whether the table has constraints that can be deferred until commit
     */
    public Table(
            String name, List<Column> columns, List<List<String>> uniqueKeys, boolean deferred) {
        this.name = name;
        this.columns = List.copyOf(columns);
        this.uniqueKeys = List.copyOf(uniqueKeys);
        this.deferred = deferred;
        for (int i = 0; i < columns.size(); i++) {
            places.put(columns.get(i).name(), i);
            folded.merge(columns.get(i).name().toLowerCase(Locale.ROOT), i, (one, other) -> -1);
        }
    }

    public String name() {
        return name;
    }

    /** Returns the columns in table order. */
    public List<Column> columns() {
        return columns;
    }

    /** Returns true if the table has constraints that can be deferred until commit. */
    public boolean deferred() {
        return deferred;
    }

    /**
     * Returns the index of a column in {@link #columns}, or -1 if there is none. Without an exact
     * match, case is ignored if that is unambiguous, because databases change the case of names.
     */
    public int columnIndex(String column) {
        Integer place = places.get(column);
        return place != null ? place : folded.getOrDefault(column.toLowerCase(Locale.ROOT), -1);
    }

    /** Returns the column with the given name, or null if there is none. */
    public @Nullable Column column(String column) {
        int place = columnIndex(column);
        return place < 0 ? null : columns.get(place);
    }

    /** Returns true if a unique index consists of exactly these columns. */
    public boolean isUnique(List<String> names) {
        return uniqueKeys.stream().anyMatch(key -> Set.copyOf(key).equals(Set.copyOf(names)));
    }

    /**
     * Returns the columns of the primary key or else another unique index; empty if there is none.
     */
    public List<String> key() {
        return uniqueKeys.isEmpty() ? List.of() : uniqueKeys.getFirst();
    }
}
