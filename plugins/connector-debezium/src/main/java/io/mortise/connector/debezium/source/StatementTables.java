// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.relational.TableId;

import java.util.LinkedHashSet;
import java.util.Set;

/** Finds the tables that an INSERT, REPLACE, UPDATE or DELETE of MySQL or MariaDB can change. */
final class StatementTables extends StatementParser {
    private static final Set<String> CHANGES = Set.of("insert", "replace", "update", "delete");
    private static final Set<String> MODIFIERS =
            Set.of("low_priority", "high_priority", "delayed", "quick", "ignore", "into");
    private static final Set<String> BEFORE_TABLE = Set.of(",", "join", "straight_join");
    private static final Set<String> AFTER_TABLES =
            Set.of("set", "where", "order", "limit", "returning");
    private static final Set<String> QUERIES = Set.of("select", "with", "values", "table");

    private final Set<TableId> tables = new LinkedHashSet<>();

    private StatementTables(String sql, String database) {
        super(sql, database);
    }

    /**
     * Returns the target of an INSERT or REPLACE, or all joined tables of an UPDATE or DELETE,
     * including those that it only reads. Returns no table for other statements.
     *
     * @param database the session's default database
     */
    static Set<TableId> of(String sql, String database) {
        return new StatementTables(sql, database).statement();
    }

    private Set<TableId> statement() {
        begin();
        if (accept("with")) {
            skipTo(Set.of("update", "delete", "select"));
        }
        String verb = word();
        if (!CHANGES.contains(verb)) {
            return tables;
        }
        do {
            next();
        } while (MODIFIERS.contains(word()));
        switch (verb) {
            case "update" -> joinedTables();
            case "delete" -> deletion();
            default -> table();
        }
        return tables;
    }

    /** The targets of a DELETE with several tables may be aliases, so only its join is read. */
    private void deletion() {
        if (accept("from")) {
            table();
            skipTo(Set.of("using", "where"));
            if (accept("using")) {
                tables.clear();
                joinedTables();
            }
        } else {
            skipTo(Set.of("from"));
            next();
            joinedTables();
        }
    }

    private void joinedTables() {
        boolean tableFollows = true;
        while (!atEnd() && !AFTER_TABLES.contains(word())) {
            if (!tableFollows) {
                // An index hint can contain FOR JOIN or FOR ORDER BY.
                tableFollows = !accept("for") && BEFORE_TABLE.contains(word());
                skip();
            } else if (QUERIES.contains(word())) {
                skipTo(Set.of(")"));
                tableFollows = false;
            } else if (!accept("(")) {
                table();
                tableFollows = false;
            }
        }
    }

    private void table() {
        tables.add(tableName());
    }
}
