// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.connector.jdbc.driver.DriverKind;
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

/** What one kind of database wants to be told, and how. One for each connection. */
public abstract class Dialect {
    /** Longest time without an answer from the database. */
    static final int ANSWER_SECONDS = 60;

    /** Longest time for which a statement waits for others: less than that. */
    static final int LOCK_SECONDS = 50;

    static final int CONNECT_SECONDS = 10;

    /** The dialect of a URL, or null if it is of none that the connector knows. */
    public static @Nullable Dialect of(String url) {
        if (url.startsWith("jdbc:postgresql:")) {
            return new PostgreSql();
        }
        if (url.startsWith("jdbc:mysql:")) {
            return new MySql(DriverKind.MYSQL);
        }
        return url.startsWith("jdbc:mariadb:") ? new MySql(DriverKind.MARIADB) : null;
    }

    /** Which driver it needs. */
    public abstract DriverKind driver();

    /** The URL without what would change how the connector's own statements are sent. */
    String url(String given) {
        return given;
    }

    /** Sets what the driver is to know; what the URL says wins. */
    abstract void configure(Properties properties);

    /** Has the session refuse what it would otherwise cut or bend. */
    abstract void prepare(Connection connection) throws SQLException;

    /** A name as a statement has it. */
    public abstract String quoted(String name);

    /** A table's name, with its schema if there is one. */
    public final String quotedTable(String table) {
        return Stream.of(table.split("\\.", 2)).map(this::quoted).collect(Collectors.joining("."));
    }

    final String quotedAll(List<String> names) {
        return names.stream().map(this::quoted).collect(Collectors.joining(", "));
    }

    /** Looks a table up as a statement would find it; null: there is none. */
    public abstract @Nullable Table describe(Connection connection, String table)
            throws SQLException;

    /**
     * A statement that inserts rows.
     *
     * @param keys a row that has these columns already is updated; empty: it is refused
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

    /** Between the columns and their values: that these go even into an identity column. */
    String overriding() {
        return "";
    }

    /** The part of an insert that says what becomes of a row that is there. */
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

    /** A statement that deletes the rows with these keys. */
    public final String delete(Table table, List<Column> keys, int rows) {
        String row = keys.stream().map(this::equal).collect(Collectors.joining(" AND ", "(", ")"));
        return "DELETE FROM "
                + quotedTable(table.name())
                + " WHERE "
                + String.join(" OR ", Stream.generate(() -> row).limit(rows).toList());
    }

    /** A condition that holds if a column has a value, and no other that is merely like it. */
    String equal(Column column) {
        return quoted(column.name()) + " = ?";
    }

    /** How often {@link #equal} wants the value. */
    public int marksOfEqual(Column column) {
        return 1;
    }

    static String marks(int count) {
        return String.join(", ", Stream.generate(() -> "?").limit(count).toList());
    }

    /** Whether one statement may name the same key twice. */
    public abstract boolean takesKeyTwice();

    /** Whether statements of a batch are sent without waiting for each other. */
    public abstract boolean pipelines();

    /** Sets a value that fits the column. */
    public abstract void bind(
            PreparedStatement statement, int place, Column column, @Nullable Object value)
            throws SQLException;

    /** The database is away, busy or chose a victim: the same again may work. */
    public abstract boolean retriable(SQLException failure);

    /** The row itself is at fault: another row may go in. */
    public abstract boolean rowAtFault(SQLException failure);

    /**
     * Why a row was refused, for people.
     *
     * @param upsert whether the row would have been updated if its key had been there
     */
    public String refusal(SQLException failure, boolean upsert) {
        return Database.text(failure);
    }

    /** Until the end of the transaction, has constraints checked that would be checked there. */
    public void checkDeferred(Connection connection) throws SQLException {}

    /** Bytes that a statement may have. */
    public abstract long longestStatement(Connection connection) throws SQLException;

    /** Statement that makes the table of positions. */
    abstract String createPositions();

    /** The type of a new column, as a statement has it. */
    public abstract String type(FieldType type, boolean key);

    /** Returns the type for whole numbers beyond 64 bits. */
    public abstract FieldType largeInteger();

    /** Part of ALTER TABLE that gives a column a type, which none but nullable ones are given. */
    public abstract String retype(String column, String type);

    /** Behind the columns of a new table. */
    public String tableOptions() {
        return "";
    }

    /** Names of the tables of users that a statement finds without a schema. */
    public abstract List<String> tables(Connection connection) throws SQLException;

    /** A column of a result, as far as it is known of one. */
    abstract Column ofResult(ResultSetMetaData result, int place) throws SQLException;

    /** Rows that the driver keeps in memory, as {@link Statement#setFetchSize} wants to be told. */
    public int fetchSize() {
        return 100;
    }

    /**
     * A value as text: numbers with all their digits, dates and times as ISO 8601 writes them, a
     * moment in UTC.
     */
    public abstract @Nullable String text(ResultSet row, int place, Column column)
            throws SQLException;

    /** Sets what {@link #text} answered, to compare it with the column. */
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

    /** A question to the database. */
    public interface Query<T> {
        T run() throws SQLException;
    }

    /**
     * Starts to watch the transactions that are writing to a table now.
     *
     * @param from a quoted table, or a query in parentheses
     * @param count counts the rows that are waiting to be read
     * @return tells whether one of these transactions is still open
     */
    public abstract Query<Boolean> watchWriters(
            Connection connection, String from, Query<Long> count) throws SQLException;
}
