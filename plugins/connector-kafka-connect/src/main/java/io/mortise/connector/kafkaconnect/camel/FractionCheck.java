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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the numbers and times of a row that their columns would round. The table is described only
 * when a row has a fraction. Not thread-safe.
 */
final class FractionCheck {
    /** Databases convert such a text to a number. The limits keep parsing it cheap. */
    private static final Pattern NUMBER =
            Pattern.compile(
                    "[+-]?(\\d{1,1000}+(\\.\\d{0,1000}+)?|\\.\\d{1,1000}+)([eE][+-]?\\d{1,9})?");

    /** The group is the fraction of a second, up to its last digit that is not zero. */
    private static final Pattern TIME = Pattern.compile("\\d:\\d\\d[.,](\\d*[1-9])");

    private static final Pattern DECLARED_DIGITS = Pattern.compile("\\((\\d\\d?)\\)");

    /**
     * A column of the query's table.
     *
     * @param scale the number of digits after the point, which is the maximum of an int for a type
     *     without a fixed one
     */
    record Column(String name, int scale, boolean isTime) {}

    private final List<Target> targets;
    private final Callable<List<Column>> description;

    /** The columns of the table, or null if they have not been read for the current batch. */
    private @Nullable List<Column> columns;

    FractionCheck(QueryTargets query, Callable<List<Column>> description) {
        this.targets = query.targets();
        this.description = description;
    }

    /**
     * Reads the columns of a table.
     *
     * @param secondDigits the digits of a second that every time column of the server keeps
     */
    static List<Column> describe(Connection connection, String table, int secondDigits)
            throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet empty =
                        statement.executeQuery("SELECT * FROM " + table + " WHERE 1 = 0")) {
            ResultSetMetaData types = empty.getMetaData();
            List<Column> columns = new ArrayList<>();
            for (int i = 1; i <= types.getColumnCount(); i++) {
                columns.add(describe(types, i, secondDigits));
            }
            return columns;
        }
    }

    private static Column describe(ResultSetMetaData types, int column, int secondDigits)
            throws SQLException {
        String name = types.getColumnLabel(column);
        return switch (types.getColumnType(column)) {
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT ->
                    new Column(name, 0, false);
            case Types.NUMERIC, Types.DECIMAL ->
                    new Column(
                            name,
                            types.getPrecision(column) > 0
                                    ? types.getScale(column)
                                    : Integer.MAX_VALUE,
                            false);
            case Types.TIME,
                    Types.TIME_WITH_TIMEZONE,
                    Types.TIMESTAMP,
                    Types.TIMESTAMP_WITH_TIMEZONE ->
                    new Column(name, Math.max(secondDigits, timeScale(types, column)), true);
            default -> new Column(name, Integer.MAX_VALUE, false);
        };
    }

    /** Drivers report the digits of a second in the name of the type, or as the scale. */
    private static int timeScale(ResultSetMetaData types, int column) throws SQLException {
        Matcher declared = DECLARED_DIGITS.matcher(types.getColumnTypeName(column));
        return declared.find() ? Integer.parseInt(declared.group(1)) : types.getScale(column);
    }

    /** Forgets the columns, so that a change of the table applies from the next row on. */
    void beginBatch() {
        columns = null;
    }

    /** Returns the reason to reject a row, or null if no column would round one of its values. */
    @Nullable String refusal(Map<?, ?> row) throws Exception {
        for (Target target : targets) {
            Object value = row.get(target.parameter());
            int ofNumber = fractionDigits(value);
            int ofTime = secondDigits(value);
            Column column = ofNumber > 0 || ofTime > 0 ? column(target) : null;
            if (column != null && (column.isTime() ? ofTime : ofNumber) > column.scale()) {
                return "the column %s keeps %d digits after the decimal point, and would round the member %s"
                        .formatted(column.name(), column.scale(), target.parameter());
            }
        }
        return null;
    }

    private static int secondDigits(@Nullable Object value) {
        Matcher time = TIME.matcher(value instanceof String text ? text : "");
        return time.find() ? time.group(1).length() : 0;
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
