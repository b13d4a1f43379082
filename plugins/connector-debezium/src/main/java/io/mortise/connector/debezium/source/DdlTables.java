// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.relational.TableId;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Finds the tables that DDL of MySQL or MariaDB creates, alters, renames, truncates or drops. A
 * table that is only referred to, as by a foreign key, a view or a trigger, does not count.
 */
final class DdlTables extends StatementParser {
    private static final Set<String> INDEXES = Set.of("unique", "fulltext", "spatial", "vector");
    private static final Set<String> RENAMED_PARTS = Set.of("column", "index", "key");

    private final Set<TableId> tables = new LinkedHashSet<>();

    private DdlTables(String sql, String database) {
        super(sql, database);
    }

    /**
     * Returns the tables of a statement, or none if it is of another kind.
     *
     * @param database the session's default database
     */
    static Set<TableId> of(String sql, String database) {
        var statement = new DdlTables(sql, database);
        statement.statement();
        return statement.tables;
    }

    private void statement() {
        begin();
        String verb = word();
        boolean table = acceptTableStatement();
        switch (verb) {
            case "truncate" -> tables.add(tableName());
            case "create", "alter", "drop", "rename" -> {
                if (table) {
                    tables.add(tableName());
                    furtherTables(verb);
                } else if (word().equals("index") || INDEXES.contains(word())) {
                    skipTo(Set.of("on"));
                    if (accept("on")) {
                        tables.add(tableName());
                    }
                }
            }
            default -> {}
        }
    }

    private void furtherTables(String verb) {
        while (!atEnd() && !verb.equals("create")) {
            if (verb.equals("alter") ? acceptClauseWithTable() : accept(",") || accept("to")) {
                tables.add(tableName());
            } else {
                skip();
            }
        }
    }

    /** TABLE precedes the table that a partition is exchanged with, or converted to or from. */
    private boolean acceptClauseWithTable() {
        if (!accept("rename")) {
            return accept("table");
        }
        return accept("to") || accept("as") || !RENAMED_PARTS.contains(word());
    }
}
