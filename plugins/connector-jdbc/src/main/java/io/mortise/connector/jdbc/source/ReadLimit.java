// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.source;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Dialect;
import io.mortise.connector.jdbc.mapping.SourceSettings;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.TimeUnit;

/**
 * The greatest value of the ordering column up to which a source may read without passing a row
 * that appears later. A value becomes the limit when it is not in the future, the configured delay
 * has passed since it was first seen, and the transactions that could then still add earlier rows
 * have ended.
 */
final class ReadLimit {
    private static final Logger LOG = LoggerFactory.getLogger(ReadLimit.class);

    /** A wait for open transactions is reported when it has lasted this long. */
    private static final long LONG_WAIT_SECONDS = 30;

    private final Connection connection;
    private final Dialect dialect;
    private final SourceSettings settings;
    private final String from;
    private final Column column;
    private final String name;
    private @Nullable Candidate candidate;
    private @Nullable String limit;
    private boolean warned;
    private boolean waitsLong;

    private record Candidate(String value, long seenNanos, Dialect.Query<Boolean> writersOpen) {}

    ReadLimit(Database database, SourceSettings settings, String from, Column column) {
        this.connection = database.connection();
        this.dialect = database.dialect();
        this.settings = settings;
        this.from = from;
        this.column = column;
        this.name = dialect.quoted(column.name());
    }

    /** Starts at the position of an earlier task. */
    void startAt(String value) {
        limit = value;
    }

    /** Moves the limit if possible, and returns it. Returns null if nothing may be read yet. */
    @Nullable String advance(long nowNanos) throws SQLException {
        if (settings.delayMillis() == 0) {
            limit = greatestDue();
        } else {
            waitsLong = false;
            if (candidate != null) {
                long waitedNanos =
                        nowNanos
                                - candidate.seenNanos
                                - TimeUnit.MILLISECONDS.toNanos(settings.delayMillis());
                if (waitedNanos >= 0 && !candidate.writersOpen.run()) {
                    limit = candidate.value;
                    candidate = null;
                } else {
                    waitsLong = waitedNanos >= TimeUnit.SECONDS.toNanos(LONG_WAIT_SECONDS);
                }
            }
            String value = candidate == null ? greatestDue() : null;
            if (value != null && !value.equals(limit)) {
                candidate =
                        new Candidate(
                                value,
                                nowNanos,
                                dialect.watchWriters(
                                        connection,
                                        from,
                                        settings.byTime(),
                                        () -> countUpTo(value)));
            }
        }
        connection.commit();
        return limit;
    }

    /** Returns why the rows of a table have been waiting for long, or null if they have not. */
    @Nullable String warning(String table) {
        return waitsLong
                ? "new rows of %s have waited over %d s for an open transaction, which may still add earlier rows; end it, and find it in pg_stat_activity or information_schema.innodb_trx"
                        .formatted(table, LONG_WAIT_SECONDS)
                : null;
    }

    private @Nullable String greatestDue() throws SQLException {
        if (column.kind() != Kind.TIMESTAMP && column.kind() != Kind.LOCAL_TIMESTAMP) {
            return greatest("");
        }
        // Asked before the clock is read, so that a row that is written meanwhile causes no
        // warning.
        String newest = warned ? null : greatest("");
        String now = serverTime();
        String due = greatest(" WHERE " + name + " <= ?", now);
        if (newest != null
                && !newest.equals(due)
                && greatest(" WHERE " + name + " > ? AND " + name + " <= ?", now, newest) != null) {
            warned = true;
            LOG.warn(
                    "{} has rows whose {} is later than the current time {}. They are read when"
                            + " that time comes; set db.timezone if the column uses another zone",
                    from,
                    name,
                    now);
        }
        return due;
    }

    private String serverTime() throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(dialect.currentTimes());
                ResultSet row = select.executeQuery()) {
            row.next();
            Instant now = row.getObject(1, LocalDateTime.class).toInstant(ZoneOffset.UTC);
            if (column.kind() == Kind.TIMESTAMP) {
                return now.toString();
            }
            ZoneId zone = settings.zone();
            return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                    zone == null
                            ? row.getObject(2, LocalDateTime.class)
                            : LocalDateTime.ofInstant(now, zone));
        }
    }

    private @Nullable String greatest(String where, String... values) throws SQLException {
        try (PreparedStatement select =
                        connection.prepareStatement(
                                "SELECT "
                                        + dialect.selected(column, "MAX(" + name + ")")
                                        + " FROM "
                                        + from
                                        + where);
                ResultSet row = execute(select, values)) {
            return row.next() ? dialect.text(row, 1, column) : null;
        }
    }

    private long countUpTo(String value) throws SQLException {
        String sql =
                "SELECT COUNT(*) FROM "
                        + from
                        + " WHERE "
                        + name
                        + " <= ?"
                        + (limit == null ? "" : " AND " + name + " >= ?");
        try (PreparedStatement select = connection.prepareStatement(sql);
                ResultSet row =
                        limit == null ? execute(select, value) : execute(select, value, limit)) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    private ResultSet execute(PreparedStatement select, String... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            dialect.bindText(select, i + 1, column, values[i]);
        }
        return select.executeQuery();
    }
}
