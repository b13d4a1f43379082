// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.drivers.DriverKind;
import io.mortise.spi.connector.FieldType;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The SQL syntax and driver behaviour of a database product. Each connection has its own instance.
 */
public abstract class Dialect {
    /** The maximum time to wait for a response from the database. */
    static final int ANSWER_SECONDS = 60;

    /** The maximum time that a statement waits for a lock. Less than {@link #ANSWER_SECONDS}. */
    static final int LOCK_SECONDS = 50;

    static final int CONNECT_SECONDS = 10;

    /** Returns the dialect for a JDBC URL, or null if the database is not supported. */
    public static @Nullable Dialect of(String url) {
        if (url.startsWith("jdbc:postgresql:")) {
            return new PostgreSql();
        }
        if (url.startsWith("jdbc:mysql:")) {
            return new MySql(DriverKind.MYSQL);
        }
        return url.startsWith("jdbc:mariadb:") ? new MySql(DriverKind.MARIADB) : null;
    }

    /** Returns the JDBC driver that this dialect requires. */
    public abstract DriverKind driver();

    /**
     * Returns the URL without options that would change how the connector's statements are sent.
     */
    String url(String given) {
        return given;
    }

    /** Sets default driver properties. Options in the URL take precedence. */
    abstract void configure(Properties properties);

    /**
     * Configures a new session, so that it rejects values instead of truncating or altering them.
     */
    abstract void prepare(Connection connection) throws SQLException;

    /**
     * Ends the other session that holds the advisory lock of a sink task. See {@link
     * Database#takeOver}.
     */
    abstract void takeOver(Connection connection, long lock) throws SQLException;

    /** Takes a task's advisory lock for the current transaction, unless the session holds it. */
    void markTransaction(Connection connection, long lock) throws SQLException {}

    /** Quotes an identifier for use in a statement. */
    public abstract String quoted(String name);

    /** Quotes a table name, which may be qualified with a schema. */
    public final String quotedTable(String table) {
        return Stream.of(table.split("\\.", 2)).map(this::quoted).collect(Collectors.joining("."));
    }

    final String quotedAll(List<String> names) {
        return names.stream().map(this::quoted).collect(Collectors.joining(", "));
    }

    /**
     * Returns the definition of the table that a statement with this name would use, or null if
     * there is none.
     */
    public abstract @Nullable Table describe(Connection connection, String table)
            throws SQLException;

    /**
     * Returns a statement that inserts rows.
     *
     * @param keys the key columns by which an existing row is updated; if empty, the database
     *     rejects duplicates
     */
    public final String insert(Table table, List<Column> columns, List<String> keys, int rows) {
        String row = "(" + marks(columns.size()) + ")";
        return "INSERT INTO "
                + quotedTable(table.name())
                + " ("
                + quotedAll(columns.stream().map(Column::name).toList())
                + ")"
                + overriding()
                + " VALUES "
                + String.join(", ", Stream.generate(() -> row).limit(rows).toList())
                + (keys.isEmpty() ? "" : update(table, columns, keys));
    }

    /** Returns the clause before VALUES that allows explicit values in identity columns. */
    String overriding() {
        return "";
    }

    /** Returns the clause that makes an INSERT update a row whose key already exists. */
    abstract String update(Table table, List<Column> columns, List<String> keys);

    /** Returns a statement that sets columns of the row with a key. */
    public final String updateRow(Table table, List<Column> columns, List<Column> keys) {
        String key = quoted(keys.getFirst().name());
        var assignments = new StringJoiner(", ").setEmptyValue(key + " = " + key);
        columns.forEach(column -> assignments.add(quoted(column.name()) + " = ?"));
        return "UPDATE "
                + quotedTable(table.name())
                + " SET "
                + assignments
                + " WHERE "
                + keys.stream().map(this::equal).collect(Collectors.joining(" AND "));
    }

    /** Returns a statement that deletes rows by key. */
    public final String delete(Table table, List<Column> keys, int rows) {
        String row = keys.stream().map(this::equal).collect(Collectors.joining(" AND ", "(", ")"));
        return "DELETE FROM "
                + quotedTable(table.name())
                + " WHERE "
                + String.join(" OR ", Stream.generate(() -> row).limit(rows).toList());
    }

    /** Returns a condition that matches a column's value exactly, whatever its collation. */
    String equal(Column column) {
        return quoted(column.name()) + " = ?";
    }

    /** Returns the number of parameters in {@link #equal}. All of them take the same value. */
    public int equalityParameterCount(Column column) {
        return 1;
    }

    static String marks(int count) {
        return String.join(", ", Stream.generate(() -> "?").limit(count).toList());
    }

    /** Returns true if one upsert statement may contain the same key twice. */
    public abstract boolean allowsDuplicateKeysInStatement();

    /**
     * Returns true if the driver sends the statements of a batch without waiting for each result.
     */
    public abstract boolean pipelines();

    /** Binds a value that has already been converted for the column. */
    public abstract void bind(
            PreparedStatement statement, int place, Column column, @Nullable Object value)
            throws SQLException;

    /**
     * Returns true if a retry may succeed, as after a lost connection, an overload or a deadlock.
     */
    public abstract boolean retriable(SQLException failure);

    /** Returns true if the row's data caused the failure, so other rows may still be written. */
    public abstract boolean rowAtFault(SQLException failure);

    /** Returns true if a failure usually means a missing privilege or an unsuitable table. */
    public boolean needsOperator(SQLException failure) {
        return String.valueOf(failure.getSQLState()).startsWith("42");
    }

    /**
     * Returns a message for users that explains why the database rejected a row.
     *
     * @param upsert whether the row was written with an upsert
     */
    public String refusal(SQLException failure, boolean upsert) {
        return Database.text(failure);
    }

    /** Checks deferred constraints now, and after each further statement of this transaction. */
    public void checkDeferred(Connection connection) throws SQLException {}

    /** Returns the maximum size of a statement in bytes. */
    public abstract long maxStatementBytes(Connection connection) throws SQLException;

    /** Returns the statement that creates the table {@code mortise_offsets}. */
    abstract String createPositions();

    /** Returns the SQL type for a new column. */
    public abstract String type(FieldType type, boolean key);

    /** Returns the type for whole numbers beyond 64 bits. */
    public abstract FieldType largeInteger();

    /** Returns the ALTER TABLE clause that changes the type of a column without a default. */
    public abstract String retype(Column column, String type);

    /** Returns the options that follow the column list in CREATE TABLE. */
    public String tableOptions() {
        return "";
    }

    /** Returns the names of the user tables that are visible without a schema qualifier. */
    public abstract List<String> tables(Connection connection) throws SQLException;

    /** Describes a result set column, as far as the result set metadata allows. */
    abstract Column ofResult(ResultSetMetaData result, int place) throws SQLException;

    /** Returns the argument for {@link Statement#setFetchSize}, which limits the buffered rows. */
    public int fetchSize() {
        return 100;
    }

    /**
     * Returns a value as text, or null for NULL. Numbers keep all digits, dates and times are in
     * ISO 8601, and instants are in UTC.
     */
    public abstract @Nullable String text(ResultSet row, int place, Column column)
            throws SQLException;

    /** Binds a value returned by {@link #text}, for comparison with the column. */
    public abstract void bindText(
            PreparedStatement statement, int place, Column column, String text) throws SQLException;

    /** Wraps an expression of a column's type so that its value reaches {@link #text} unchanged. */
    public String selected(Column column, String expression) {
        return expression;
    }

    /** Returns a query for the server's time: in UTC, and in the server's own zone. */
    public abstract String currentTimes();

    /** Returns the type that a source declares for a column. */
    public FieldType fieldType(Column column) {
        if (column.kind() == Kind.DECIMAL) {
            return FieldType.decimal(column.size(), column.digits());
        }
        return FieldType.of(
                switch (column.kind()) {
                    case BOOLEAN -> FieldType.Kind.BOOLEAN;
                    case INTEGER ->
                            column.size() > 0
                                            && column.size() + (column.unsigned() ? 1 : 0)
                                                    <= Integer.SIZE
                                    ? FieldType.Kind.INT32
                                    : FieldType.Kind.INT64;
                    case SINGLE -> FieldType.Kind.FLOAT32;
                    case DOUBLE -> FieldType.Kind.FLOAT64;
                    case BYTES -> FieldType.Kind.BYTES;
                    case DATE -> FieldType.Kind.DATE;
                    case TIME -> FieldType.Kind.TIME;
                    case LOCAL_TIMESTAMP -> FieldType.Kind.LOCAL_TIMESTAMP;
                    case TIMESTAMP -> FieldType.Kind.TIMESTAMP;
                    case JSON -> FieldType.Kind.JSON;
                    default ->
                            column.type().equals("uuid")
                                    ? FieldType.Kind.UUID
                                    : FieldType.Kind.STRING;
                });
    }

    /** A database query that can be run repeatedly. */
    public interface Query<T> {
        T run() throws SQLException;
    }

    /**
     * Starts to watch the open transactions that may still add rows behind those that are visible
     * now.
     *
     * @param from a quoted table, or a query in parentheses
     * @param byTime true if the rows are ordered by a time
     * @param count counts the rows that are waiting to be read
     * @return a query that returns true while one of these transactions is still open
     */
    public abstract Query<Boolean> watchWriters(
            Connection connection, String from, boolean byTime, Query<Long> count)
            throws SQLException;
}
