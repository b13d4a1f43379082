// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.source;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Dialect;
import io.mortise.connector.jdbc.mapping.RowJson;
import io.mortise.connector.jdbc.mapping.SourceSettings;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads a table or query ordered by a modification time, an incrementing number or the primary key,
 * which also breaks ties. The position consists of the values of the ordering columns in the last
 * row read. Without a key, rows can share a position, and a batch never ends between such rows.
 *
 * <p>Transactions may commit in a different order than they began, so rows are read only up to a
 * {@link ReadLimit}.
 */
final class TableReader {
    private static final JsonMapper JSON = new JsonMapper();
    private static final long MAX_BYTES = 8 << 20;

    private final Database database;
    private final Dialect dialect;
    private final SourceSettings settings;
    private final String name;
    private final String from;
    private final List<Column> columns;
    private final List<Column> order;
    private final List<Column> key;
    private final RowJson json;
    private final ReadLimit limit;
    private final Dialect.Query<List<Column>> currentColumns;
    private boolean outdated;

    /** A row with the values of its {@link #order} columns. */
    private record Row(
            List<String> place, byte @Nullable [] key, byte[] value, List<Header> headers) {}

    /**
     * The values of the {@link #order} columns in the last row read; empty before the first row. A
     * stored position may lack the columns that break ties.
     */
    private List<String> position = List.of();

    /**
     * Creates a reader.
     *
     * @param from the table or subquery for the FROM clause
     * @param currentColumns looks the columns up again
     * @param order the columns of the mode, and then those that break ties
     * @param key the columns that form the record key
     */
    TableReader(
            Database database,
            SourceSettings settings,
            String name,
            String from,
            List<Column> columns,
            Dialect.Query<List<Column>> currentColumns,
            List<Column> order,
            List<Column> key) {
        this.database = database;
        this.dialect = database.dialect();
        this.settings = settings;
        this.name = name;
        this.from = from;
        this.columns = List.copyOf(columns);
        this.currentColumns = currentColumns;
        this.order = List.copyOf(order);
        this.key = List.copyOf(key);
        this.json = new RowJson(dialect, columns);
        this.limit = new ReadLimit(database, settings, from, order.getFirst());
    }

    String name() {
        return name;
    }

    /** Returns true if the columns have changed, so that a new reader must continue. */
    boolean isOutdated() {
        return outdated;
    }

    /** Returns the position in the form of {@link #moveTo}. */
    String position() {
        return text(position);
    }

    /** Resumes after the position that an earlier task committed. */
    void moveTo(String text) {
        Map<String, String> stored;
        try {
            stored = JSON.readValue(text, new TypeReference<>() {});
        } catch (JsonProcessingException e) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the position of " + name + " is not a JSON object of column values: " + text);
        }
        List<String> values = new ArrayList<>();
        for (Column column : order) {
            String value = stored.get(column.name());
            if (value == null) {
                break;
            }
            values.add(value);
        }
        int required = settings.byNumber() ? (settings.byTime() ? 2 : 1) : order.size();
        if (!stored.isEmpty() && values.size() < required) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the position of "
                            + name
                            + " refers to the columns "
                            + stored.keySet()
                            + ", but rows are read by "
                            + order.stream().map(Column::name).toList()
                            + "; restore the previous mode, or change the connector's position");
        }
        position = values;
        if (!values.isEmpty()) {
            limit.startAt(values.getFirst());
        }
    }

    /**
     * Reads the next rows, or returns an empty list if none are available or the reader has become
     * {@link #isOutdated outdated}.
     *
     * @param now the monotonic time in nanoseconds
     */
    List<SourceRecord> read(long now) throws SQLException {
        boolean waits = settings.byTime() || (settings.delayMillis() > 0 && !settings.bulk());
        String released = waits ? limit.advance(now) : null;
        if (waits && released == null) {
            return List.of();
        }
        List<Row> batch = new ArrayList<>();
        try (PreparedStatement select = database.connection().prepareStatement(sql(waits))) {
            select.setFetchSize(dialect.fetchSize());
            int mark = bindPosition(select);
            if (released != null) {
                dialect.bindText(select, mark, order.getFirst(), released);
            }
            long bytes = 0;
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    List<String> place = place(rows);
                    if (bytes >= MAX_BYTES || batch.size() == settings.batchRows()) {
                        removeTiesWith(place, batch);
                        break;
                    }
                    var row = new Row(place, key(rows), json.row(rows), json.headers());
                    bytes += row.value.length;
                    batch.add(row);
                }
            }
        }
        database.connection().commit();
        if (batch.isEmpty()) {
            if (settings.bulk()) {
                position = List.of(); // all rows were read; the next poll starts from the beginning
            }
            return List.of();
        }
        // Checked after the read, because a column may be added at any time before it.
        outdated = !currentColumns.run().equals(columns);
        return outdated ? List.of() : records(batch);
    }

    /** Leaves the last rows of a batch to the next one, whose first row shares their place. */
    private void removeTiesWith(List<String> place, List<Row> batch) {
        while (!batch.isEmpty() && batch.getLast().place.equals(place)) {
            batch.removeLast();
        }
        if (batch.isEmpty()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "more rows of "
                            + name
                            + " have the values "
                            + text(place)
                            + " than fit into a batch; raise batch.max.rows, or read by a unique"
                            + " column");
        }
    }

    /** Only the last of the rows that share a place moves the position there. */
    private List<SourceRecord> records(List<Row> batch) {
        List<SourceRecord> records = new ArrayList<>(batch.size());
        for (int i = 0; i < batch.size(); i++) {
            Row row = batch.get(i);
            if (i + 1 == batch.size() || !batch.get(i + 1).place.equals(row.place)) {
                position = row.place;
            }
            records.add(
                    new SourceRecord(
                            settings.topicFor(name),
                            -1,
                            -1,
                            row.key,
                            row.value,
                            row.headers,
                            new SourcePosition(name, position())));
        }
        return records;
    }

    private String sql(boolean waits) {
        List<String> conditions = new ArrayList<>();
        if (!position.isEmpty()) {
            conditions.add(afterPositionCondition());
        }
        if (waits) {
            conditions.add(dialect.quoted(order.getFirst().name()) + " <= ?");
        }
        if (!settings.bulk()) {
            conditions.add(dialect.quoted(order.getFirst().name()) + " IS NOT NULL");
        }
        return "SELECT "
                + columns.stream()
                        .map(it -> dialect.selected(it, dialect.quoted(it.name())))
                        .collect(Collectors.joining(", "))
                + " FROM "
                + from
                + (conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions))
                + " ORDER BY "
                + order.stream()
                        .map(column -> dialect.quoted(column.name()))
                        .collect(Collectors.joining(", "))
                + " LIMIT "
                + (settings.batchRows()
                        + 1L); // The extra row shows whether the batch ends in a tie.
    }

    /**
     * Returns the condition for rows after the position, as {@code (a > ? OR a = ? AND b > ?)}.
     * Databases use an index for this form, unlike for {@code (a, b) > (?, ?)}.
     */
    private String afterPositionCondition() {
        List<String> parts = new ArrayList<>();
        StringBuilder equal = new StringBuilder();
        for (Column column : order.subList(0, position.size())) {
            String quoted = dialect.quoted(column.name());
            parts.add(equal + quoted + " > ?");
            equal.append(quoted).append(" = ? AND ");
        }
        return "(" + String.join(" OR ", parts) + ")";
    }

    private int bindPosition(PreparedStatement select) throws SQLException {
        int mark = 1;
        for (int last = 0; last < position.size(); last++) {
            for (int i = 0; i <= last; i++) {
                dialect.bindText(select, mark++, order.get(i), position.get(i));
            }
        }
        return mark;
    }

    private List<String> place(ResultSet row) throws SQLException {
        List<String> values = new ArrayList<>(order.size());
        for (Column column : order) {
            String text = json.text(row, column);
            if (text == null) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "a row of "
                                + name
                                + " has NULL in the column "
                                + column.name()
                                + ", by which rows are ordered; make the column NOT NULL");
            }
            values.add(text);
        }
        return values;
    }

    private String text(List<String> place) {
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < place.size(); i++) {
            values.put(order.get(i).name(), place.get(i));
        }
        try {
            return JSON.writeValueAsString(values);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e); // a map of strings is always serializable
        }
    }

    /** Returns the record key: the text of a single key column, or else a JSON object. */
    private byte @Nullable [] key(ResultSet row) throws SQLException {
        if (key.isEmpty()) {
            return null;
        }
        String text =
                key.size() == 1 && key.getFirst().kind() != Kind.BYTES
                        ? json.text(row, key.getFirst())
                        : null;
        return text == null ? json.object(row, key) : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns why new rows are overdue, or null if they are not. */
    @Nullable String warning() {
        return limit.warning(name());
    }
}
