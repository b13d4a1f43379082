// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.relational.TableId;
import io.debezium.relational.Tables.ColumnNameFilter;
import io.mortise.connector.debezium.client.TableDefinitions;
import io.mortise.connector.debezium.client.TableDefinitions.Definition;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the clauses of an ALTER TABLE or RENAME TABLE of MySQL or MariaDB that change rows. */
final class AlterStatement extends StatementParser {
    private static final Set<String> CLAUSE_END = Set.of(",", ")");

    /** The words of a column's definition that give the existing rows a value. */
    private static final Set<String> FILLING =
            Set.of("not", "primary", "auto_increment", "serial", "as");

    private static final Set<String> MOVING_PARTITIONS =
            Set.of("drop", "truncate", "exchange", "discard", "import", "convert");

    private static final String RENAMED = "it was renamed";

    private final TableDefinitions definitions;
    private final ColumnNameFilter columns;
    private final List<Change> changes = new ArrayList<>();

    /** A change of the rows of a table, with a description such as "column a was dropped". */
    record Change(TableId table, String description) {}

    private AlterStatement(
            String sql, String database, TableDefinitions definitions, ColumnNameFilter columns) {
        super(sql, database);
        this.definitions = definitions;
        this.columns = columns;
    }

    /**
     * Returns the changes that a statement makes, or none if it is of another kind.
     *
     * @param definitions the tables before the statement
     * @param columns selects the columns whose changes matter
     */
    static List<Change> changes(
            String sql, String database, TableDefinitions definitions, ColumnNameFilter columns) {
        var statement = new AlterStatement(sql, database, definitions, columns);
        statement.begin();
        if (statement.accept("alter")) {
            statement.alter();
        } else if (statement.accept("rename") && !statement.accept("user")) {
            statement.rename();
        }
        return statement.changes;
    }

    private void rename() {
        next(); // TABLE or TABLES
        skipCondition();
        do {
            TableId table = tableName();
            skipTo(Set.of("to"));
            if (accept("to")) {
                renamed(table, tableName());
            }
        } while (accept(","));
    }

    /** A table that is renamed and then replaced, as online schema tools do, is reported once. */
    private void renamed(TableId from, TableId to) {
        changes.remove(new Change(to, RENAMED));
        changes.add(new Change(from, RENAMED));
        changes.add(new Change(to, "another table was renamed to it"));
    }

    private void alter() {
        accept("online");
        boolean ignore = accept("ignore");
        if (!accept("table")) {
            return;
        }
        skipCondition();
        TableId table = tableName();
        if (ignore) {
            changes.add(new Change(table, "ALTER IGNORE can delete rows"));
        }
        if (accept("wait") || word().equals("nowait")) {
            next();
        }
        do {
            clause(table);
            skipTo(Set.of(","));
        } while (accept(","));
    }

    private void clause(TableId table) {
        String verb = word();
        skip();
        if (MOVING_PARTITIONS.contains(verb) && word().equals("partition")) {
            changes.add(new Change(table, "a partition was dropped, truncated or exchanged"));
            skipTo(Set.of()); // A list of partitions follows, and no other clause.
        } else if (verb.equals("convert") && accept("table")) {
            changes.add(new Change(table, "a table was attached as a partition"));
        } else if (verb.equals("rename") && (accept("to") || accept("as"))) {
            renamed(table, tableName());
        } else if (!NOT_COLUMNS.contains(word())) {
            boolean column = accept("column");
            boolean conditional = skipCondition();
            switch (verb) {
                case "add" -> added(table, conditional);
                case "drop" -> {
                    String name = name();
                    if (!conditional || has(table, name)) {
                        report(table, name, "was dropped");
                    }
                }
                case "modify" -> modified(table, name());
                case "change" -> changed(table, name(), name());
                case "rename" -> {
                    if (column) {
                        String old = name();
                        accept("to");
                        report(table, old, "was renamed to " + name());
                    } else {
                        renamed(table, tableName());
                    }
                }
                default -> {}
            }
        }
    }

    private void added(TableId table, boolean conditional) {
        boolean list = accept("(");
        do {
            boolean column = !NOT_COLUMNS.contains(word());
            String name = name();
            boolean filled = false;
            while (!atEnd() && !CLAUSE_END.contains(word())) {
                filled |= accept("default") ? !word().equals("null") : FILLING.contains(word());
                skip();
            }
            if (column && filled && !(conditional && has(table, name))) {
                report(table, name, "was added with a value");
            }
        } while (list && accept(","));
    }

    private boolean has(TableId table, String column) {
        return definitions.columns(table.catalog(), table.table()).stream()
                .anyMatch(it -> it.name().equalsIgnoreCase(column));
    }

    private void changed(TableId table, String old, String name) {
        if (old.equals(name)) {
            modified(table, name);
        } else {
            report(table, old, "was renamed to " + name);
        }
    }

    /** In strict mode the server refuses to shorten a value, but it rounds a fraction silently. */
    private void modified(TableId table, String name) {
        boolean dropsSpaces = word().equals("char");
        String type = family(word());
        next();
        String scale = "0";
        if (accept("(")) {
            String first = name();
            scale = accept(",") ? word() : type.contains("time") ? first : "0";
            skipTo(Set.of(")"));
        }
        int digits = scale.matches("\\d{1,2}") ? Integer.parseInt(scale) : 0;
        for (Definition old : definitions.columns(table.catalog(), table.table())) {
            if (old.name().equalsIgnoreCase(name)
                    && (!family(old.type()).equals(type)
                            || digits < old.scale()
                            || (dropsSpaces && !old.type().equals("char")))) {
                report(table, old.name(), "was converted");
            }
        }
    }

    /** Returns the same name for types that differ only in their range or spelling. */
    private static String family(String type) {
        return type.replaceFirst("^(tiny|small|medium|big|long|var)", "")
                .replaceFirst("^(char|enum)$", "text")
                .replaceFirst("^(integer|int\\d|middleint|serial|bool|boolean)$", "int")
                .replaceFirst("^(real|float8)$", "double")
                .replaceFirst("^float4$", "float")
                .replaceFirst("^(numeric|dec|fixed)$", "decimal");
    }

    private void report(TableId table, String column, String change) {
        if (columns.matches(table.catalog(), null, table.table(), column)) {
            changes.add(new Change(table, "column " + column + " " + change));
        }
    }
}
