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
 * Reads a table, or a query, in the order of some columns: the time of the last change, a number
 * that grows, or the primary key, which settles the order of rows of the same time. Its position is
 * the values of these columns in the last row.
 *
 * <p>Transactions may end in another order than they began. So rows are read only up to a {@link
 * ReadLimit}.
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

    /** Texts of the columns of {@link #order} in the last row; empty: from the start. */
    private List<String> position = List.of();

    /**
     * @param from what stands behind FROM
     * @param order columns by which rows are read; no two rows are the same in all of them
     * @param key columns that records have as their key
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

    /** Goes on behind a position of an earlier task. */
    void moveTo(String text) {
        Map<String, String> stored;
        try {
            stored = JSON.readValue(text, new TypeReference<>() {});
        } catch (JsonProcessingException e) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the position of " + name + " is no JSON object of columns: " + text);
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
                            + " is of "
                            + stored.keySet()
                            + ", but rows are read by "
                            + order.stream().map(Column::name).toList()
                            + "; set the mode as it was, or give the connector another position");
        }
        position = values;
        if (!values.isEmpty()) {
            limit.startAt(values.getFirst());
        }
    }

    /**
     * Reads the next rows; empty: there are none now.
     *
     * @param now monotone time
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
            position = List.of(); // all has been read; the next time it begins anew
        }
        return records;
    }

    private String sql(boolean waits) {
        List<String> conditions = new ArrayList<>();
        if (!position.isEmpty()) {
            conditions.add(behind());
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

    /** (a > ? OR a = ? AND b > ?): databases use an index for it, unlike for (a, b) > (?, ?). */
    private String behind() {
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
                                + " has no "
                                + column.name()
                                + ", by which rows are read; make the column NOT NULL");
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
            throw new IllegalStateException(e); // texts
        }
    }

    /** The text of the one column, or an object of several. */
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
