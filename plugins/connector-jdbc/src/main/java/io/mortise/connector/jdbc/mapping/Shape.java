// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Table;

import java.util.List;

/**
 * The table, columns and action shared by rows that one statement can write.
 *
 * @param columns the columns for which the rows have values, in table order except as noted at
 *     {@link Action}
 * @param keys the names of the key columns; if empty, rows are inserted and duplicates are rejected
 * @param action what the statement does
 */
public record Shape(Table table, List<Column> columns, List<String> keys, Action action) {
    /** The kinds of statements. */
    public enum Action {
        /** Inserts rows, or updates those whose keys exist. */
        INSERT,
        /** Updates a row that must exist. The key's columns come last. */
        UPDATE,
        /** Deletes rows. The only columns are the key's. */
        DELETE
    }

    public Shape {
        columns = List.copyOf(columns);
        keys = List.copyOf(keys);
    }

    /** Returns true if the rows are deleted. */
    public boolean delete() {
        return action == Action.DELETE;
    }

    /** Returns the index of the first column that selects the row instead of being written. */
    public int firstCondition() {
        return action == Action.INSERT ? columns.size() : columns.size() - keys.size();
    }
}
