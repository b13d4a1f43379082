// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafkaconnect.camel;

import io.mortise.connector.kafkaconnect.camel.QueryTargets.Target;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/**
 * Finds the numbers of a row that an integer or decimal column would round. The table is described
 * only when a row has a fraction. Not thread-safe.
 */
final class FractionCheck {
    /** Databases convert such a text to a number. The limits keep parsing it cheap. */
    private static final Pattern NUMBER =
            Pattern.compile(
                    "[+-]?(\\d{1,1000}+(\\.\\d{0,1000}+)?|\\.\\d{1,1000}+)([eE][+-]?\\d{1,9})?");

    /**
     * A column of the query's table.
     *
     * @param scale the number of digits after the point, which is the maximum of an int for a type
     *     without a fixed one
     */
    record Column(String name, int scale) {}

    private final List<Target> targets;
    private final Callable<List<Column>> description;

    /** The columns of the table, or null if they have not been read for the current batch. */
    private @Nullable List<Column> columns;

    FractionCheck(QueryTargets query, Callable<List<Column>> description) {
        this.targets = query.targets();
        this.description = description;
    }

    /** Reads the columns of a table. */
    static List<Column> describe(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet empty =
                        statement.executeQuery("SELECT * FROM " + table + " WHERE 1 = 0")) {
            ResultSetMetaData types = empty.getMetaData();
            List<Column> columns = new ArrayList<>();
            for (int i = 1; i <= types.getColumnCount(); i++) {
                columns.add(new Column(types.getColumnLabel(i), scale(types, i)));
            }
            return columns;
        }
    }

    private static int scale(ResultSetMetaData types, int column) throws SQLException {
        return switch (types.getColumnType(column)) {
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT -> 0;
            case Types.NUMERIC, Types.DECIMAL ->
                    types.getPrecision(column) > 0 ? types.getScale(column) : Integer.MAX_VALUE;
            default -> Integer.MAX_VALUE;
        };
    }

    /** Forgets the columns, so that a change of the table applies from the next row on. */
    void beginBatch() {
        columns = null;
    }

    /** Returns the reason to reject a row, or null if no column would round one of its numbers. */
    @Nullable String refusal(Map<?, ?> row) throws Exception {
        for (Target target : targets) {
            int digits = fractionDigits(row.get(target.parameter()));
            Column column = digits > 0 ? column(target) : null;
            if (column != null && digits > column.scale()) {
                return "the column %s keeps %d digits after the decimal point, and would round the member %s"
                        .formatted(column.name(), column.scale(), target.parameter());
            }
        }
        return null;
    }

    private static int fractionDigits(@Nullable Object value) {
        if (value instanceof String text && NUMBER.matcher(text.strip()).matches()) {
            return fractionDigits(new BigDecimal(text.strip()));
        }
        return value instanceof BigDecimal number && number.scale() > 0
                ? number.stripTrailingZeros().scale()
                : 0;
    }

    /** Returns null for a column that does not exist, for which the server refuses the query. */
    private @Nullable Column column(Target target) throws Exception {
        if (columns == null) {
            columns = description.call();
        }
        if (target.column() != null) {
            return columns.stream()
                    .filter(it -> it.name().equalsIgnoreCase(target.column()))
                    .findFirst()
                    .orElse(null);
        }
        if (target.count() != columns.size()) {
            throw new IllegalStateException(
                    "the query has %d values for a table of %d columns: list its columns after the table's name"
                            .formatted(target.count(), columns.size()));
        }
        return columns.get(target.index());
    }
}
