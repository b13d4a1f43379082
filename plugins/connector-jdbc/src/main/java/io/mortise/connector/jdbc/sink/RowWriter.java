// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.sink;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Dialect;
import io.mortise.connector.jdbc.mapping.Row;
import io.mortise.connector.jdbc.mapping.Shape;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Writes rows in order in the open transaction, using multi-row statements. The number of rows in a
 * statement is a power of two up to {@link #MAX_ROWS}, so few statements need to be prepared.
 */
final class RowWriter {
    private static final int MAX_ROWS = 128;

    /** PostgreSQL's protocol counts parameters with 16 bits. */
    private static final int MAX_PARAMETERS = 32_767;

    private static final int MAX_SHAPES = 1_000;

    /** The maximum total size of the record values in one statement. The SQL may be longer. */
    private static final long MAX_BYTES = 1 << 20;

    /** The SQLSTATE of a fault in one row. */
    private static final String DATA_EXCEPTION = "22000";

    private final Database database;
    private final Dialect dialect;
    private final long mostBytes;

    /** The SQL for each shape, indexed by the base-2 logarithm of the number of rows. */
    private final IdentityHashMap<Shape, String[]> statements = new IdentityHashMap<>();

    RowWriter(Database database, long longestStatement) {
        this.database = database;
        this.dialect = database.dialect();
        this.mostBytes = Math.min(MAX_BYTES, longestStatement / 4);
    }

    @SuppressWarnings("ReferenceEquality") // rows of one shape share the object
    void write(List<Row> rows) throws SQLException {
        int from = 0;
        while (from < rows.size()) {
            Shape shape = rows.get(from).shape();
            int to = from + 1;
            while (to < rows.size() && rows.get(to).shape() == shape) {
                to++;
            }
            writeAlike(shape, rows.subList(from, to));
            from = to;
        }
    }

    private void writeAlike(Shape shape, List<Row> rows) throws SQLException {
        if (shape.action() == Shape.Action.UPDATE) {
            for (Row row : rows) {
                update(shape, row);
            }
            return;
        }
        int most = mostRows(shape, rows);
        int from = 0;
        while (from < rows.size()) {
            int count = Integer.highestOneBit(Math.min(most, rows.size() - from));
            while (count > 1 && bytes(rows.subList(from, from + count)) > mostBytes) {
                count /= 2;
            }
            int to = from + count;
            if (dialect.pipelines()) {
                while (to + count <= rows.size()
                        && (count == 1 || bytes(rows.subList(to, to + count)) <= mostBytes)) {
                    to += count;
                }
            }
            send(shape, count, rows.subList(from, to));
            from = to;
        }
    }

    private void update(Shape shape, Row row) throws SQLException {
        List<Column> columns = shape.columns();
        String sql =
                dialect.updateRow(
                        shape.table(),
                        columns.subList(0, shape.firstCondition()),
                        columns.subList(shape.firstCondition(), columns.size()));
        try (PreparedStatement statement = database.connection().prepareStatement(sql)) {
            bind(statement, 1, shape, row);
            if (statement.executeUpdate() == 0) {
                throw new SQLException(
                        "the row does not exist, and the update does not contain its unchanged"
                                + " large values; set REPLICA IDENTITY FULL on the source table",
                        DATA_EXCEPTION);
            }
        }
    }

    private int mostRows(Shape shape, List<Row> rows) {
        boolean alone =
                dialect.pipelines()
                        && (shape.delete() || (!shape.keys().isEmpty() && repeatsKey(rows)));
        int marks = Math.max(1, 2 * shape.columns().size());
        return alone ? 1 : Math.min(MAX_ROWS, Math.max(1, MAX_PARAMETERS / marks));
    }

    private boolean repeatsKey(List<Row> rows) {
        if (dialect.allowsDuplicateKeysInStatement()) {
            return false;
        }
        Set<List<Object>> seen = new HashSet<>();
        return rows.stream().anyMatch(row -> !seen.add(row.key()));
    }

    private static long bytes(List<Row> rows) {
        long bytes = 0;
        for (Row row : rows) {
            byte[] value = row.source().value();
            bytes += value == null ? 0 : value.length;
        }
        return bytes;
    }

    /** Sends rows in statements of {@code count} rows each. */
    private void send(Shape shape, int count, List<Row> rows) throws SQLException {
        try (PreparedStatement statement =
                database.connection().prepareStatement(sql(shape, count))) {
            int mark = 1;
            int bound = 0;
            for (Row row : rows) {
                mark = bind(statement, mark, shape, row);
                if (++bound == count && rows.size() > count) {
                    statement.addBatch();
                    mark = 1;
                    bound = 0;
                }
            }
            if (rows.size() > count) {
                statement.executeBatch();
            } else {
                statement.executeUpdate();
            }
        }
    }

    private int bind(PreparedStatement statement, int first, Shape shape, Row row)
            throws SQLException {
        int mark = first;
        for (int i = 0; i < shape.columns().size(); i++) {
            Column column = shape.columns().get(i);
            int marks = i >= shape.firstCondition() ? dialect.equalityParameterCount(column) : 1;
            for (int repeated = 0; repeated < marks; repeated++) {
                dialect.bind(statement, mark++, column, row.values().get(i));
            }
        }
        return mark;
    }

    private String sql(Shape shape, int rows) {
        if (statements.size() > MAX_SHAPES) {
            statements.clear();
        }
        String[] ofShape =
                statements.computeIfAbsent(
                        shape, it -> new String[Integer.numberOfTrailingZeros(MAX_ROWS) + 1]);
        int place = Integer.numberOfTrailingZeros(rows);
        if (ofShape[place] == null) {
            ofShape[place] =
                    shape.delete()
                            ? dialect.delete(shape.table(), shape.columns(), rows)
                            : dialect.insert(shape.table(), shape.columns(), shape.keys(), rows);
        }
        return ofShape[place];
    }
}
