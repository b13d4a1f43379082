// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.source;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Table;
import io.mortise.connector.jdbc.mapping.SourceSettings;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the tables or query that a source reads, and chooses their ordering columns. */
final class TableSearch {
    private static final Logger LOG = LoggerFactory.getLogger(TableSearch.class);
    private static final String QUERY = "query";

    private final Database database;
    private final SourceSettings settings;

    /** The skipped tables for which a warning has already been logged. */
    private final Set<String> leftOut = new HashSet<>();

    TableSearch(Database database, SourceSettings settings) {
        this.database = database;
        this.settings = settings;
    }

    /**
     * Returns readers for the tables, or the query, that the predicate accepts.
     *
     * @throws RefusedException if a table that the settings name cannot be read in the configured
     *     mode; other such tables are skipped
     */
    List<TableReader> readers(Predicate<String> wanted) throws SQLException {
        if (!settings.query().isEmpty()) {
            return wanted.test(QUERY) ? List.of(query()) : List.of();
        }
        boolean named = !settings.include().isEmpty();
        List<String> names =
                named ? settings.include() : database.dialect().tables(database.connection());
        List<TableReader> readers = new ArrayList<>();
        for (String name : names) {
            if (settings.exclude().contains(name) || !wanted.test(name)) {
                continue;
            }
            Table table = database.describe(name);
            if (table == null) {
                leaveOut(name, "table " + name + " does not exist (yet)");
                continue;
            }
            try {
                readers.add(table(table));
            } catch (RefusedException e) {
                if (named) {
                    throw e;
                }
                leaveOut(name, e.refusal().message());
            }
        }
        return readers;
    }

    private void leaveOut(String name, String why) {
        if (leftOut.add(name)) {
            LOG.warn(
                    "Skipping a table, which is checked again every table.poll.interval.ms: {}",
                    why);
        }
    }

    private TableReader table(Table table) {
        List<Column> key =
                table.key().stream()
                        .map(name -> column(table.name(), table.column(name), name))
                        .toList();
        List<Column> order = new ArrayList<>();
        if (settings.byTime()) {
            String time = settings.timeColumn();
            order.add(column(table.name(), table.column(time), time));
        }
        if (settings.byNumber()) {
            Column number = number(table, key);
            order.add(number);
            if (!table.isUnique(List.of(number.name()))
                    && key.stream().noneMatch(Column::nullable)) {
                key.stream().filter(column -> !order.contains(column)).forEach(order::add);
            }
        } else {
            key.stream().filter(column -> !order.contains(column)).forEach(order::add);
            if (key.isEmpty()) {
                throw refused(
                        table.name(),
                        "has no primary key to order its rows by; use mode incrementing or"
                                + " timestamp+incrementing");
            }
        }
        return new TableReader(
                database,
                settings,
                table.name(),
                database.dialect().quotedTable(table.name()),
                table.columns(),
                () -> {
                    Table current = database.describe(table.name());
                    return current == null ? List.of() : current.columns();
                },
                order,
                key);
    }

    private Column number(Table table, List<Column> key) {
        String name = settings.numberColumn();
        if (!name.isEmpty()) {
            return column(table.name(), table.column(name), name);
        }
        if (key.size() == 1 && key.getFirst().kind() == Kind.INTEGER) {
            return key.getFirst();
        }
        throw refused(
                table.name(),
                "has no primary key that is a single integer column; set"
                        + " incrementing.column.name, or use another mode");
    }

    private static Column column(String table, @Nullable Column column, String name) {
        if (column == null) {
            throw refused(table, "has no column " + name);
        }
        return column;
    }

    private static RefusedException refused(String table, String why) {
        return new RefusedException(Reason.INVALID_CONFIG, "table " + table + " " + why);
    }

    private TableReader query() throws SQLException {
        String from = "(" + settings.query() + ") mortise_query";
        List<Column> columns = database.describeQuery(from);
        List<Column> order = new ArrayList<>();
        if (settings.byTime()) {
            order.add(ofQuery(columns, settings.timeColumn()));
        }
        Column number = ofQuery(columns, settings.numberColumn());
        order.add(number);
        return new TableReader(
                database,
                settings,
                QUERY,
                from,
                columns,
                () -> database.describeQuery(from),
                order,
                List.of(number));
    }

    private static Column ofQuery(List<Column> columns, String name) {
        return columns.stream()
                .filter(column -> column.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(
                        () ->
                                new RefusedException(
                                        Reason.INVALID_CONFIG,
                                        "the query's result has no column " + name));
    }
}
