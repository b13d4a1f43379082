// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import io.mortise.connector.jdbc.database.Column.Characters;
import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.drivers.DriverKind;
import io.mortise.spi.connector.FieldType;

import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;

import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The dialect for PostgreSQL 12 and later, and for compatible databases. */
final class PostgreSql extends Dialect {
    private static final long MAX_RESULT_BYTES = 2_000_000_000;

    /**
     * Lists a table's columns. A domain is reported as its base type; the server checks its
     * constraints.
     */
    private static final String COLUMNS =
            """
            SELECT a.attname, b.typname, b.typcategory, format_type(b.oid, m.modifier), m.modifier,
                a.attnotnull OR t.typnotnull, a.atthasdef OR a.attidentity <> '' OR t.typdefault IS NOT NULL,
                a.attgenerated <> '', scale(0::money::numeric)
            FROM pg_attribute a
            JOIN pg_type t ON t.oid = a.atttypid
            CROSS JOIN LATERAL (WITH RECURSIVE below(type, modifier) AS (SELECT a.atttypid, a.atttypmod UNION ALL
                SELECT d.typbasetype, d.typtypmod FROM below JOIN pg_type d ON d.oid = type AND d.typtype = 'd')
              SELECT * FROM below) m
            JOIN pg_type b ON b.oid = m.type AND b.typtype <> 'd'
            WHERE a.attrelid = to_regclass(?) AND a.attnum > 0 AND NOT a.attisdropped
            ORDER BY a.attnum\
            """;

    /** Lists the unique indexes that an upsert can use as its conflict target. */
    private static final String UNIQUE =
            """
            SELECT array(SELECT a.attname::text FROM pg_attribute a WHERE a.attrelid = i.indrelid AND a.attnum = ANY(i.indkey[0:i.indnkeyatts - 1])
                ORDER BY array_position(i.indkey::int2[], a.attnum))
            FROM pg_index i
            WHERE i.indrelid = to_regclass(?) AND i.indisunique AND i.indimmediate AND i.indpred IS NULL AND i.indexprs IS NULL
            ORDER BY i.indisprimary DESC, i.indexrelid\
            """;

    private static final String DEFERRED =
            "SELECT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = to_regclass(?) AND"
                    + " tgdeferrable)";

    private static final String WRITERS =
            "SELECT virtualtransaction FROM pg_locks WHERE relation = to_regclass(?) AND mode ="
                + " 'RowExclusiveLock' AND database = (SELECT oid FROM pg_database WHERE datname ="
                + " current_database())";

    /** The other transactions of clients in this database, including the prepared ones. */
    private static final String TRANSACTIONS =
            """
            SELECT virtualtransaction FROM pg_locks l WHERE CASE WHEN pid IS NULL
            THEN database = (SELECT oid FROM pg_database WHERE datname = current_database())
            ELSE locktype = 'virtualxid' AND pid <> pg_backend_pid() AND NOT EXISTS (
            SELECT FROM pg_stat_activity a WHERE a.pid = l.pid
            AND (a.datname IS DISTINCT FROM current_database() OR a.usesysid IS NULL)) END\
            """;

    private static final String PLAIN_TABLE =
            "SELECT relname FROM pg_class WHERE oid = to_regclass(?) AND relkind = 'r' AND NOT"
                    + " relhassubclass";

    private static final String TABLES =
            "SELECT relname FROM pg_class WHERE relkind IN ('r', 'p') AND NOT relispartition AND"
                    + " pg_table_is_visible(oid) AND relnamespace NOT IN"
                    + " ('pg_catalog'::regnamespace, 'information_schema'::regnamespace) AND"
                    + " relname <> 'mortise_offsets' ORDER BY relname";

    /** Retriable SQLSTATEs outside the classes 08, 40, 53, 57 and 58, which are always retried. */
    private static final Set<String> RETRIABLE =
            Set.of(
                    "25006", // read-only: a standby before it is promoted
                    "25P03", // idle-in-transaction timeout
                    "25P04", // transaction timeout
                    "42703", // column no longer exists
                    "42804", // column type has changed
                    "42P01", // table no longer exists
                    "26000", // a connection pooler switched the server session
                    "55006", // object in use
                    "55P03", // lock not available
                    "72000"); // snapshot too old

    /** Sets a lock timeout unless one is configured for the database or user. */
    private static final String LOCK_TIMEOUT =
            "SELECT set_config('lock_timeout', '"
                    + LOCK_SECONDS
                    + "s', false) WHERE current_setting('lock_timeout') = '0'";

    private static final String END_LOCK_HOLDERS =
            "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND"
                    + " objsubid = 1 AND ((classid::bigint << 32) | objid::bigint) = ? AND pid <>"
                    + " pg_backend_pid()";

    /** Overrides the output settings of the database or user, which would change values. */
    private static final String OUTPUT_SETTINGS =
            "SET extra_float_digits = 3; SET IntervalStyle = postgres; SET bytea_output = hex";

    private static final int HEADER = 4; // added to PostgreSQL's type modifiers
    private static final int MICROSECONDS = 6;
    private static final int MAX_PRECISION = 1_000;

    @Override
    public DriverKind driver() {
        return DriverKind.POSTGRESQL;
    }

    /**
     * Removes reWriteBatchedInserts. The connector builds multi-row inserts itself, and a second
     * rewrite by the driver breaks upserts.
     */
    @Override
    String url(String given) {
        return given.replaceAll("(?<=[?&])reWriteBatchedInserts=[^&]*&?", "")
                .replaceAll("[?&]$", "");
    }

    @Override
    void configure(Properties properties) {
        properties.setProperty("loginTimeout", Integer.toString(CONNECT_SECONDS));
        properties.setProperty("connectTimeout", Integer.toString(CONNECT_SECONDS));
        properties.setProperty("socketTimeout", Integer.toString(ANSWER_SECONDS));
        properties.setProperty("tcpKeepAlive", "true");
        // The driver would otherwise allocate any length that a row announces.
        properties.setProperty(
                "maxResultBuffer",
                Long.toString(Math.min(Runtime.getRuntime().maxMemory() / 2, MAX_RESULT_BYTES)));
        // Values would otherwise change their text once a statement is prepared on the server.
        properties.setProperty(
                "binaryTransferDisable",
                "DATE,TIME,TIMETZ,TIMESTAMP,POINT,BOX,INT2_ARRAY,INT4_ARRAY,INT8_ARRAY,OID_ARRAY,FLOAT4_ARRAY,FLOAT8_ARRAY,VARCHAR_ARRAY,TEXT_ARRAY,BYTEA_ARRAY");
        properties.setProperty("ApplicationName", "mortise");
    }

    @Override
    void prepare(Connection connection) throws SQLException {
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        try (Statement statement = connection.createStatement()) {
            statement.execute(LOCK_TIMEOUT);
            statement.execute(OUTPUT_SETTINGS);
        }
    }

    @Override
    void takeOver(Connection connection, long lock) throws SQLException {
        try (PreparedStatement terminate = connection.prepareStatement(END_LOCK_HOLDERS)) {
            terminate.setLong(1, lock);
            terminate.execute();
        }
    }

    /** The lock ends with the transaction, because a pooler may then lend the session to others. */
    @Override
    void markTransaction(Connection connection, long lock) throws SQLException {
        try (PreparedStatement mark =
                connection.prepareStatement("SELECT pg_advisory_xact_lock_shared(?)")) {
            mark.setLong(1, lock);
            mark.execute();
        }
    }

    @Override
    public String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    @Override
    public @Nullable Table describe(Connection connection, String table) throws SQLException {
        String name = quotedTable(table);
        List<Column> columns = new ArrayList<>();
        try (PreparedStatement select = connection.prepareStatement(COLUMNS)) {
            select.setString(1, name);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    columns.add(column(rows));
                }
            }
        }
        if (columns.isEmpty()) {
            return null;
        }
        List<List<String>> unique = new ArrayList<>();
        try (PreparedStatement select = connection.prepareStatement(UNIQUE)) {
            select.setString(1, name);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    Array names = rows.getArray(1);
                    unique.add(List.of((String[]) names.getArray()));
                }
            }
        }
        try (PreparedStatement select = connection.prepareStatement(DEFERRED)) {
            select.setString(1, name);
            try (ResultSet row = select.executeQuery()) {
                return new Table(table, columns, unique, row.next() && row.getBoolean(1));
            }
        }
    }

    private static Column column(ResultSet row) throws SQLException {
        String type = row.getString(2);
        boolean array = row.getString(3).equals("A");
        int modifier = row.getInt(5);
        int bare = modifier < 0 ? 0 : modifier - HEADER;
        Kind kind = array ? Kind.ARRAY : kind(type);
        int size = 0;
        int digits = 0;
        switch (kind) {
            case TEXT -> size = bare;
            case DECIMAL -> {
                size = bare >> 16;
                digits = ((bare & 0x7ff) ^ 1024) - 1024; // 11 bits with a sign
            }
            case INTEGER -> size = type.equals("int2") ? 16 : type.equals("int4") ? 32 : 64;
            case TIME, LOCAL_TIMESTAMP, TIMESTAMP ->
                    digits = modifier < 0 ? MICROSECONDS : modifier;
            default -> digits = type.matches("_?money") ? row.getInt(9) : 0;
        }
        return new Column(
                row.getString(1),
                kind,
                row.getString(4),
                size,
                digits,
                false,
                List.of(),
                !row.getBoolean(6),
                row.getBoolean(7),
                row.getBoolean(8),
                Characters.EXACT,
                "");
    }

    private static Kind kind(String type) {
        return switch (type) {
            case "bool" -> Kind.BOOLEAN;
            case "int2", "int4", "int8", "smallserial", "serial", "bigserial" -> Kind.INTEGER;
            case "numeric" -> Kind.DECIMAL;
            case "float4" -> Kind.SINGLE;
            case "float8" -> Kind.DOUBLE;
            case "text", "varchar", "bpchar" -> Kind.TEXT;
            case "bytea" -> Kind.BYTES;
            case "date" -> Kind.DATE;
            case "time" -> Kind.TIME;
            case "timestamp" -> Kind.LOCAL_TIMESTAMP;
            case "timestamptz" -> Kind.TIMESTAMP;
            case "json", "jsonb" -> Kind.JSON;
            default -> Kind.OTHER;
        };
    }

    /** Allows explicit values in columns that are GENERATED ALWAYS AS IDENTITY. */
    @Override
    String overriding() {
        return " OVERRIDING SYSTEM VALUE";
    }

    @Override
    String update(Table table, List<Column> columns, List<String> keys) {
        String updates =
                columns.stream()
                        .filter(column -> !keys.contains(column.name()))
                        .map(column -> quoted(column.name()))
                        .map(name -> name + " = EXCLUDED." + name)
                        .collect(Collectors.joining(", "));
        return " ON CONFLICT ("
                + quotedAll(keys)
                + ") DO "
                + (updates.isEmpty() ? "NOTHING" : "UPDATE SET " + updates);
    }

    @Override
    public boolean allowsDuplicateKeysInStatement() {
        return false;
    }

    @Override
    public boolean pipelines() {
        return true;
    }

    /** Binds values without a matching Java type as text, and lets the server infer the type. */
    @Override
    public void bind(PreparedStatement statement, int place, Column column, @Nullable Object value)
            throws SQLException {
        switch (column.kind()) {
            case BOOLEAN -> set(statement, place, value, Types.BOOLEAN);
            case INTEGER -> set(statement, place, value, Types.BIGINT);
            case SINGLE, DOUBLE -> set(statement, place, value, Types.DOUBLE);
            case TEXT -> set(statement, place, value, Types.VARCHAR);
            case BYTES -> set(statement, place, value, Types.BINARY);
            default -> set(statement, place, value, Types.OTHER);
        }
    }

    /** Binds NULL with the same type as other values, so the statement is not prepared again. */
    private static void set(
            PreparedStatement statement, int place, @Nullable Object value, int type)
            throws SQLException {
        if (value == null) {
            statement.setNull(place, type);
        } else {
            statement.setObject(place, value, type);
        }
    }

    @Override
    public boolean retriable(SQLException failure) {
        String state = failure.getSQLState();
        return state == null
                || Stream.of("08", "40", "53", "57", "58").anyMatch(state::startsWith)
                || RETRIABLE.contains(state)
                || lacksPartition(failure)
                || String.valueOf(failure.getMessage()).contains("cached plan must not change");
    }

    /**
     * Returns true if a table has no partition for a row. The SQLSTATE is that of a violated check
     * constraint, and the message depends on the server's language.
     */
    private static boolean lacksPartition(SQLException failure) {
        return isRaisedBy("ExecFindPartition", failure);
    }

    /** A policy of row-level security refuses a row with the SQLSTATE of a missing privilege. */
    @Override
    public boolean needsOperator(SQLException failure) {
        return super.needsOperator(failure) && !isRaisedBy("ExecWithCheckOptions", failure);
    }

    private static boolean isRaisedBy(String routine, SQLException failure) {
        for (SQLException next = failure; next != null; next = next.getNextException()) {
            if (next instanceof PSQLException server
                    && server.getServerErrorMessage() != null
                    && routine.equals(server.getServerErrorMessage().getRoutine())) {
                return true;
            }
        }
        return false;
    }

    /** Returns true for data exceptions, constraint violations and errors raised by triggers. */
    @Override
    public boolean rowAtFault(SQLException failure) {
        String state = failure.getSQLState();
        return state != null
                && !lacksPartition(failure)
                && (state.startsWith("22")
                        || state.startsWith("23")
                        || state.equals("21000") // two keys are equal in the database
                        || state.equals("54000") // too long for an index
                        || state.equals("P0001"));
    }

    @Override
    public void checkDeferred(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET CONSTRAINTS ALL IMMEDIATE");
        }
    }

    /** A message of PostgreSQL's protocol is limited to 1 GB. */
    @Override
    public long maxStatementBytes(Connection connection) {
        return 1_000_000_000;
    }

    @Override
    String createPositions() {
        return "CREATE TABLE mortise_offsets (connector text NOT NULL, topic text NOT NULL,"
                + " partition integer NOT NULL, next_offset bigint NOT NULL, epoch bigint NOT NULL"
                + " DEFAULT 0, PRIMARY KEY (connector, topic, partition))";
    }

    @Override
    public String type(FieldType type, boolean key) {
        String element =
                switch (type.kind()) {
                    case BOOLEAN -> "boolean";
                    case INT32 -> "integer";
                    case INT64 -> "bigint";
                    case DECIMAL ->
                            type.precision() == 0 || type.precision() > MAX_PRECISION
                                    ? "numeric"
                                    : "numeric(" + type.precision() + "," + type.scale() + ")";
                    case FLOAT32 -> "real";
                    case FLOAT64 -> "double precision";
                    case UUID -> "uuid";
                    case BYTES -> "bytea";
                    case DATE -> "date";
                    case TIME -> "time";
                    case DURATION, INTERVAL -> "interval";
                    case LOCAL_TIMESTAMP -> "timestamp";
                    case TIMESTAMP -> "timestamptz";
                    case JSON, JSON_TEXT -> "jsonb";
                    default -> "text";
                };
        return type.array() ? element + "[]" : element;
    }

    @Override
    public FieldType largeInteger() {
        return FieldType.of(FieldType.Kind.DECIMAL);
    }

    @Override
    public FieldType fieldType(Column column) {
        if (column.type().equals("oid")) {
            return FieldType.of(FieldType.Kind.INT64);
        }
        if (column.kind() != Kind.ARRAY) {
            return column.type().startsWith("interval")
                    ? FieldType.of(FieldType.Kind.INTERVAL)
                    : super.fieldType(column);
        }
        if (column.type().equals("box[]")) {
            return FieldType.of(FieldType.Kind.STRING);
        }
        return FieldType.of(
                        switch (column.type().replaceFirst("[(\\[].*", "")) {
                            case "boolean" -> FieldType.Kind.BOOLEAN;
                            case "smallint", "integer" -> FieldType.Kind.INT32;
                            case "bigint" -> FieldType.Kind.INT64;
                            case "real" -> FieldType.Kind.FLOAT32;
                            case "double precision" -> FieldType.Kind.FLOAT64;
                            case "numeric" -> FieldType.Kind.DECIMAL;
                            case "uuid" -> FieldType.Kind.UUID;
                            case "date" -> FieldType.Kind.DATE;
                            default -> FieldType.Kind.STRING;
                        })
                .asArray();
    }

    /** The driver replaces the session's zone with the broker's, so the log's zone is used. */
    @Override
    public String currentTimes() {
        return "SELECT now() AT TIME ZONE 'UTC', now() AT TIME ZONE"
                + " current_setting('log_timezone')";
    }

    /**
     * Watches all transactions unless a plain table is read by a number. {@code now()} is the start
     * of a transaction, which may write much later, and writers lock neither a view nor a query.
     */
    @Override
    public Query<Boolean> watchWriters(
            Connection connection, String from, boolean byTime, Query<Long> count)
            throws SQLException {
        Query<Set<String>> transactions =
                byTime
                                || from.startsWith("(")
                                || firstColumn(connection, PLAIN_TABLE, from).isEmpty()
                        ? () -> firstColumn(connection, TRANSACTIONS)
                        : () -> firstColumn(connection, WRITERS, from);
        Set<String> open = transactions.run();
        return () -> !open.isEmpty() && !Collections.disjoint(open, transactions.run());
    }

    private static Set<String> firstColumn(Connection connection, String sql, String... parameters)
            throws SQLException {
        Set<String> values = new HashSet<>();
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                select.setString(i + 1, parameters[i]);
            }
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    @Override
    public String retype(Column column, String type) {
        return "ALTER COLUMN " + quoted(column.name()) + " TYPE " + type;
    }

    @Override
    public List<String> tables(Connection connection) throws SQLException {
        List<String> names = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(TABLES)) {
            while (rows.next()) {
                names.add(rows.getString(1));
            }
        }
        connection.commit();
        return names;
    }

    @Override
    Column ofResult(ResultSetMetaData result, int place) throws SQLException {
        String type = result.getColumnTypeName(place);
        boolean array = type.startsWith("_");
        Kind kind = kind(array ? type.substring(1) : type);
        String named = array ? elements(kind) + "[]" : type;
        return new Column(
                result.getColumnLabel(place),
                array ? Kind.ARRAY : kind,
                named,
                0,
                0,
                false,
                List.of(),
                true,
                false,
                false,
                Characters.EXACT,
                "");
    }

    private static String elements(Kind kind) {
        return switch (kind) {
            case INTEGER, DECIMAL, SINGLE, DOUBLE -> "numeric";
            case BOOLEAN -> "boolean";
            default -> "text";
        };
    }

    @Override
    public @Nullable String text(ResultSet row, int place, Column column) throws SQLException {
        if (column.kind() == Kind.TIMESTAMP) {
            OffsetDateTime moment = row.getObject(place, OffsetDateTime.class);
            if (OffsetDateTime.MAX.equals(moment) || OffsetDateTime.MIN.equals(moment)) {
                return moment.getYear() > 0 ? "infinity" : "-infinity";
            }
            return moment == null ? null : DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(moment);
        }
        String text = row.getString(place);
        return text != null && column.kind() == Kind.LOCAL_TIMESTAMP && !text.endsWith(" BC")
                ? text.replace(' ', 'T')
                : text;
    }

    @Override
    public void bindText(PreparedStatement statement, int place, Column column, String text)
            throws SQLException {
        statement.setObject(place, text, Types.OTHER);
    }
}
