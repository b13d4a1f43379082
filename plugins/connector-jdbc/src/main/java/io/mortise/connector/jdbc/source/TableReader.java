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
 * which also breaks ties between equal times. The position consists of the values of the ordering
 * columns in the last row read.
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

    /**
     * The values of the {@link #order} columns in the last row read; empty before the first row.
     */
    private List<String> position = List.of();

    /**
     * Creates a reader.
     *
     * @param from the table or subquery for the FROM clause
     * @param order the ordering columns, which together must be unique
     * @param key the columns that form the record key
     */
    TableReader(
            Database database,
            SourceSettings settings,
            String name,
            String from,
            List<Column> columns,
            List<Column> order,
            List<Column> key) {
        this.database = database;
        this.dialect = database.dialect();
        this.settings = settings;
        this.name = name;
        this.from = from;
        this.columns = List.copyOf(columns);
        this.order = List.copyOf(order);
        this.key = List.copyOf(key);
        this.json = new RowJson(dialect, columns);
        this.limit = new ReadLimit(database, settings, from, order.getFirst());
    }

    String name() {
        return name;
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
            if (value != null) {
                values.add(value);
            }
        }
        if (!stored.isEmpty() && values.size() != order.size()) {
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
     * Reads the next rows, or returns an empty list if none are available.
     *
     * @param now the monotonic time in nanoseconds
     */
    List<SourceRecord> read(long now) throws SQLException {
        boolean waits = settings.byTime() || (settings.delayMillis() > 0 && !settings.bulk());
        String released = waits ? limit.advance(now) : null;
        if (waits && released == null) {
            return List.of();
        }
        List<SourceRecord> records = new ArrayList<>();
        try (PreparedStatement select = database.connection().prepareStatement(sql(waits))) {
            select.setFetchSize(dialect.fetchSize());
            int mark = bindPosition(select);
            if (released != null) {
                dialect.bindText(select, mark, order.getFirst(), released);
            }
            long bytes = 0;
            try (ResultSet rows = select.executeQuery()) {
                while (bytes < MAX_BYTES && rows.next()) {
                    SourceRecord record = record(rows);
                    byte[] value = record.value();
                    bytes += value == null ? 0 : value.length;
                    records.add(record);
                }
            }
        }
        database.connection().commit();
        if (settings.bulk() && records.isEmpty()) {
            position = List.of(); // all rows were read; the next poll starts from the beginning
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
                + settings.batchRows();
    }

    /**
     * Returns the condition for rows after the position, as {@code (a > ? OR a = ? AND b > ?)}.
     * Databases use an index for this form, unlike for {@code (a, b) > (?, ?)}.
     */
    private String afterPositionCondition() {
        List<String> parts = new ArrayList<>();
        StringBuilder equal = new StringBuilder();
        for (Column column : order) {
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

    private SourceRecord record(ResultSet row) throws SQLException {
        Map<String, String> at = new LinkedHashMap<>();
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
            at.put(column.name(), text);
        }
        position = List.copyOf(at.values());
        try {
            return new SourceRecord(
                    settings.topicFor(name),
                    -1,
                    -1,
                    key(row),
                    json.row(row),
                    json.headers(),
                    new SourcePosition(name, JSON.writeValueAsString(at)));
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
}
