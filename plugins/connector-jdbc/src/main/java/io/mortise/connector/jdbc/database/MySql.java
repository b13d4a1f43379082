// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.drivers.DriverKind;
import io.mortise.spi.connector.FieldType;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;

/** The dialect for MySQL 8.0.19 and later and MariaDB 10.5 and later, with either driver. */
final class MySql extends Dialect {
    /**
     * Makes the session reject invalid values instead of truncating them, and keep 0 in an
     * AUTO_INCREMENT column. NO_BACKSLASH_ESCAPES is preserved because the driver has adapted to
     * it.
     */
    private static final String SESSION =
            "SET SESSION time_zone = '+00:00', lock_wait_timeout = "
                    + LOCK_SECONDS
                    + ", sql_mode ="
                    + " CONCAT(IF(FIND_IN_SET('NO_BACKSLASH_ESCAPES', @@sql_mode),"
                    + " 'NO_BACKSLASH_ESCAPES,', ''), 'STRICT_ALL_TABLES,NO_ZERO_IN_DATE,"
                    + "NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_AUTO_VALUE_ON_ZERO,"
                    + "NO_ENGINE_SUBSTITUTION')";

    private static final Set<Integer> RETRIABLE =
            Set.of(
                    1020, // record has changed since last read
                    1021, // disk full
                    1040, // too many connections
                    1054, // column no longer exists
                    1146, // table no longer exists
                    1053, // server shutdown in progress
                    1114, // table full
                    1129, // host blocked for a while
                    1203, // user has too many connections
                    1205, // lock wait timeout
                    1226, // resource limit of the user
                    1290, // read-only
                    1317, // interrupted
                    1412, // table definition has changed
                    1526, // no partition for the value yet
                    1615, // statement needs to be prepared again
                    1792, // read-only transaction
                    1836, // read-only mode
                    1969, // statement time limit exceeded, MariaDB
                    3024, // execution time limit exceeded
                    3032, // offline mode
                    3572, // lock not available with NOWAIT
                    4031); // disconnected for inactivity

    /** Error codes that are caused by a row's data but have no SQLSTATE of class 22 or 23. */
    private static final Set<Integer> ROW =
            Set.of(
                    1118, // row too large
                    1265, // data truncated
                    1300, // not in the character set
                    1364, // no default
                    1366, // invalid character or number
                    1411, // invalid function argument
                    1416, // not a geometry
                    1644, // error raised by a trigger
                    1690, // out of range
                    3819, // check constraint
                    4025); // check constraint, MariaDB

    private static final int NOT_NULL = 1048;
    private static final int NO_SUCH_SESSION = 1094;
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final String OUT_OF_RANGE = "22003";
    private static final String HEX_PREFIX = "\\x";
    private static final String NEW = "mortise_new";
    private static final int MAX_PRECISION = 65;
    private static final int MAX_SCALE = 30;
    private static final int UNSIGNED_LONG_DIGITS = 20;

    private final DriverKind driver;
    private boolean mariadb;

    MySql(DriverKind driver) {
        this.driver = driver;
    }

    @Override
    public DriverKind driver() {
        return driver;
    }

    @Override
    void configure(Properties properties) {
        properties.setProperty("connectTimeout", Integer.toString(1000 * CONNECT_SECONDS));
        properties.setProperty("socketTimeout", Integer.toString(1000 * ANSWER_SECONDS));
        if (driver == DriverKind.MYSQL) {
            properties.setProperty("cachePrepStmts", "true");
            properties.setProperty("prepStmtCacheSqlLimit", "65536");
            properties.setProperty("useLocalSessionState", "true");
            properties.setProperty("zeroDateTimeBehavior", "CONVERT_TO_NULL");
            // Java's character sets differ from MySQL's: its Cp1252 lacks five bytes of latin1.
            properties.setProperty("characterSetResults", "UTF-8");
        }
        properties.setProperty("tinyInt1isBit", "false");
        properties.setProperty("yearIsDateType", "false");
    }

    @Override
    void prepare(Connection connection) throws SQLException {
        if (driver == DriverKind.MYSQL) {
            MySqlMessageLimit.apply(connection);
        }
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        try (Statement statement = connection.createStatement()) {
            statement.execute(SESSION);
            try (ResultSet version = statement.executeQuery("SELECT VERSION()")) {
                mariadb = version.next() && version.getString(1).contains("MariaDB");
            }
        }
    }

    @Override
    void takeOver(Connection connection, long lock) throws SQLException {
        String name = "'mortise_" + Long.toHexString(lock) + "'";
        try (Statement statement = connection.createStatement()) {
            long holder =
                    selectNumber(statement, "NULLIF(IS_USED_LOCK(" + name + "), CONNECTION_ID())");
            if (holder != 0) {
                kill(statement, holder);
            }
            if (selectNumber(statement, "GET_LOCK(" + name + ", " + CONNECT_SECONDS + ")") != 1) {
                throw new SQLException(
                        "the session of an earlier task has not ended yet",
                        "HY000",
                        LOCK_WAIT_TIMEOUT);
            }
        }
    }

    /** Returns the value of an expression, or 0 for NULL. */
    private static long selectNumber(Statement statement, String expression) throws SQLException {
        try (ResultSet row = statement.executeQuery("SELECT " + expression)) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    private static void kill(Statement statement, long session) throws SQLException {
        try {
            // A proxy could apply a plain KILL to its own session numbers.
            statement.execute("PREPARE mortise_kill FROM 'KILL " + session + "'");
            statement.execute("EXECUTE mortise_kill");
        } catch (SQLException e) {
            if (e.getErrorCode() != NO_SUCH_SESSION) {
                throw e;
            }
        }
    }

    @Override
    public String quoted(String name) {
        return MySqlCatalog.quoted(name);
    }

    @Override
    public @Nullable Table describe(Connection connection, String table) throws SQLException {
        return MySqlCatalog.describe(connection, table, mariadb);
    }

    /**
     * ON DUPLICATE KEY also matches rows that share only another unique index, or whose key is
     * equal only under the collation. In those cases this clause sets the key to NULL, so the
     * statement fails instead of overwriting the other row.
     */
    @Override
    String update(Table table, List<Column> columns, List<String> keys) {
        String own = quotedTable(table.name()) + ".";
        List<Column> key = columns.stream().filter(column -> keys.contains(column.name())).toList();
        String same =
                key.stream()
                        .map(
                                column ->
                                        bytes(column, own + quoted(column.name()))
                                                + " = "
                                                + bytes(column, fresh(column)))
                        .collect(Collectors.joining(" AND "));
        String first = quoted(key.getFirst().name());
        String updates =
                columns.stream()
                        .filter(column -> !keys.contains(column.name()))
                        .map(column -> ", " + quoted(column.name()) + " = " + fresh(column))
                        .collect(Collectors.joining());
        return (mariadb ? "" : " AS " + NEW)
                + " ON DUPLICATE KEY UPDATE "
                + first
                + " = IF("
                + same
                + ", "
                + own
                + first
                + ", NULL)"
                + updates;
    }

    private String fresh(Column column) {
        String name = quoted(column.name());
        return mariadb ? "VALUES(" + name + ")" : NEW + "." + name;
    }

    private static String bytes(Column column, String expression) {
        return column.kind() == Kind.TEXT ? "CAST(" + expression + " AS BINARY)" : expression;
    }

    /** Compares text twice: by collation, so that the index is used, and then exactly. */
    @Override
    String equal(Column column) {
        String name = quoted(column.name());
        if (column.kind() != Kind.TEXT) {
            return name + " = ?";
        }
        // Even utf8mb4_bin ignores trailing spaces, which only a CHAR column does not store.
        String exact =
                column.type().startsWith("char")
                        ? "%1$s = ? AND CONVERT(%1$s USING utf8mb4) COLLATE utf8mb4_bin = ?"
                        : "%1$s = ? AND CAST(CONVERT(%1$s USING utf8mb4) AS BINARY) ="
                                + " CAST(CONVERT(? USING utf8mb4) AS BINARY)";
        return exact.formatted(name);
    }

    @Override
    public int equalityParameterCount(Column column) {
        return column.kind() == Kind.TEXT ? 2 : 1;
    }

    @Override
    public boolean allowsDuplicateKeysInStatement() {
        return true;
    }

    @Override
    public boolean pipelines() {
        return false;
    }

    @Override
    public void bind(PreparedStatement statement, int place, Column column, @Nullable Object value)
            throws SQLException {
        switch (value) {
            case null -> statement.setNull(place, Types.VARCHAR);
            case Long number -> statement.setLong(place, number);
            case Double number when !Double.isFinite(number) ->
                    throw new SQLException(
                            "column '" + column.name() + "' cannot store " + number, OUT_OF_RANGE);
            case String digits when column.kind() == Kind.INTEGER ->
                    statement.setBigDecimal(place, new BigDecimal(digits));
            // The literal -0.0 is a decimal, which has no signed zero.
            case Double number when number.equals(-0.0) -> statement.setString(place, "-0.0");
            case Double number -> statement.setDouble(place, number);
            case Boolean flag -> statement.setLong(place, flag ? 1 : 0);
            case byte[] bytes -> statement.setBytes(place, bytes);
            default -> statement.setString(place, text(column, value.toString()));
        }
    }

    /** Removes the UTC offset, which MariaDB cannot parse. The session's time zone is UTC. */
    private static String text(Column column, String value) {
        return column.kind() == Kind.TIMESTAMP && value.endsWith("+00:00")
                ? value.substring(0, value.length() - "+00:00".length())
                : value;
    }

    @Override
    public boolean retriable(SQLException failure) {
        String state = failure.getSQLState();
        return state == null
                || state.startsWith("08")
                || state.startsWith("40")
                || RETRIABLE.contains(failure.getErrorCode());
    }

    @Override
    public boolean rowAtFault(SQLException failure) {
        String state = failure.getSQLState();
        return !retriable(failure)
                        && state != null
                        && (state.startsWith("22") || state.startsWith("23"))
                || ROW.contains(failure.getErrorCode())
                || String.valueOf(failure.getMessage()).contains("max_allowed_packet");
    }

    /**
     * NULL is never bound to a NOT NULL column, so that error comes from the key check in {@link
     * #update}.
     */
    @Override
    public String refusal(SQLException failure, boolean upsert) {
        return upsert && failure.getErrorCode() == NOT_NULL
                ? "another row has the same value in a unique index, or a key that the"
                        + " column's collation treats as equal (use utf8mb4_bin to distinguish such"
                        + " keys)"
                : super.refusal(failure, upsert);
    }

    @Override
    public long maxStatementBytes(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT @@max_allowed_packet")) {
            return row.next() ? row.getLong(1) : Integer.MAX_VALUE;
        }
    }

    @Override
    String createPositions() {
        return "CREATE TABLE mortise_offsets (connector varchar(255) NOT NULL, topic varchar(255)"
                + " NOT NULL, `partition` integer NOT NULL, next_offset bigint NOT NULL, epoch"
                + " bigint NOT NULL DEFAULT 0, PRIMARY KEY (connector, topic, `partition`))"
                + " ENGINE=InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin";
    }

    /**
     * Text keys get a binary collation. Keys have a limited length, as an index allows 3072 bytes.
     */
    @Override
    public String type(FieldType type, boolean key) {
        if (type.array()) {
            return "json";
        }
        return switch (type.kind()) {
            case BOOLEAN -> "boolean";
            case INT32 -> "int";
            case INT64 -> "bigint";
            case DECIMAL ->
                    type.precision() == 0
                                    || type.precision() > MAX_PRECISION
                                    || type.scale() > MAX_SCALE
                            ? "decimal(65,30)"
                            : "decimal(" + type.precision() + "," + type.scale() + ")";
            case FLOAT32 -> "float";
            case FLOAT64 -> "double";
            case UUID -> "char(36)";
            case BYTES -> key ? "varbinary(255)" : "longblob";
            case DATE -> "date";
            case TIME, DURATION -> "time(6)";
            case LOCAL_TIMESTAMP, TIMESTAMP -> "datetime(6)"; // MySQL's timestamp ends in 2038
            case JSON, JSON_TEXT -> "json";
            default -> key ? "varchar(255) COLLATE utf8mb4_bin" : "longtext";
        };
    }

    @Override
    public FieldType largeInteger() {
        return FieldType.decimal(MAX_PRECISION, 0);
    }

    @Override
    public FieldType fieldType(Column column) {
        if (column.type().equals("bit(64)")
                || (column.unsigned() && column.type().startsWith("bigint"))) {
            return FieldType.decimal(UNSIGNED_LONG_DIGITS, 0);
        }
        if (column.type().startsWith("year")) {
            return FieldType.of(FieldType.Kind.INT32);
        }
        return column.kind() == Kind.TIME
                ? FieldType.of(FieldType.Kind.DURATION)
                : super.fieldType(column);
    }

    /**
     * The server prints only six digits of a float. MySQL's driver garbles negative times, and
     * MariaDB's moves times that do not exist in the broker's zone.
     */
    @Override
    public String selected(Column column, String expression) {
        boolean asText =
                driver == DriverKind.MYSQL
                        ? column.kind() == Kind.TIME
                        : column.kind() == Kind.DATE
                                || column.kind() == Kind.LOCAL_TIMESTAMP
                                || column.kind() == Kind.TIMESTAMP;
        if (asText) {
            return "CAST(" + expression + " AS char)";
        }
        return column.kind() == Kind.SINGLE ? expression + " + 0e0" : expression;
    }

    @Override
    public String currentTimes() {
        return "SELECT NOW(6), CONVERT_TZ(NOW(6), '+00:00', @@global.time_zone)";
    }

    /** Looks for uncommitted rows, because listing transactions needs the PROCESS privilege. */
    @Override
    public Query<Boolean> watchWriters(
            Connection connection, String from, boolean byTime, Query<Long> count) {
        return () -> {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            long written = count.run();
            connection.commit();
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            return written > count.run();
        };
    }

    @Override
    public String retype(Column column, String type) {
        return "MODIFY "
                + quoted(column.name())
                + " "
                + type
                + (column.nullable() ? "" : " NOT NULL");
    }

    @Override
    public String tableOptions() {
        return " ENGINE=InnoDB CHARACTER SET utf8mb4";
    }

    @Override
    public List<String> tables(Connection connection) throws SQLException {
        return MySqlCatalog.tables(connection);
    }

    @Override
    Column ofResult(ResultSetMetaData result, int place) throws SQLException {
        String type = result.getColumnTypeName(place).toLowerCase(Locale.ROOT);
        int blank = type.indexOf(' ');
        return new Column(
                result.getColumnLabel(place),
                MySqlCatalog.kind(
                        blank < 0 ? type : type.substring(0, blank), result.getPrecision(place)),
                type,
                0,
                0,
                type.contains("unsigned"),
                List.of(),
                true,
                false,
                false,
                Column.Characters.EXACT,
                "");
    }

    /** MySQL's driver either buffers the whole result or, with MIN_VALUE, streams row by row. */
    @Override
    public int fetchSize() {
        return driver == DriverKind.MYSQL ? Integer.MIN_VALUE : super.fetchSize();
    }

    @Override
    public @Nullable String text(ResultSet row, int place, Column column) throws SQLException {
        if (column.type().startsWith("bit")) {
            long bits = row.getLong(place);
            return row.wasNull() ? null : Long.toUnsignedString(bits);
        }
        if (column.kind() == Kind.BYTES) {
            byte[] bytes = row.getBytes(place);
            return bytes == null ? null : HEX_PREFIX + HexFormat.of().formatHex(bytes);
        }
        String text = row.getString(place);
        if (text == null) {
            return null;
        }
        return switch (column.kind()) {
            case SINGLE -> shortest((float) Double.parseDouble(text));
            case LOCAL_TIMESTAMP -> text.replace(' ', 'T');
            case TIMESTAMP -> text.replace(' ', 'T') + "Z";
            default -> text;
        };
    }

    private static String shortest(float number) {
        String text = Float.toString(number);
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    @Override
    public void bindText(PreparedStatement statement, int place, Column column, String text)
            throws SQLException {
        if (column.type().startsWith("enum(")) {
            // An enum is sorted by the index of its label, but compared with a text as text.
            statement.setInt(place, column.labels().indexOf(text) + 1);
            return;
        }
        switch (column.type().startsWith("bit") ? Kind.INTEGER : column.kind()) {
            case INTEGER, DECIMAL -> statement.setBigDecimal(place, new BigDecimal(text));
            case SINGLE -> statement.setDouble(place, Float.parseFloat(text));
            case BYTES -> statement.setBytes(place, positionBytes(text));
            case TIMESTAMP -> statement.setString(place, text.replace("Z", ""));
            default -> statement.setString(place, text);
        }
    }

    /**
     * Decodes a binary position. Releases up to 0.5.0 stored it as UTF-8 text, which is exact up to
     * its first replacement character, so reading resumes at or before the right row.
     */
    private static byte[] positionBytes(String text) {
        return text.matches("\\\\x(?:\\p{XDigit}{2})*+")
                ? HexFormat.of().parseHex(text, HEX_PREFIX.length(), text.length())
                : text.replaceFirst("(?s)\\uFFFD.*", "").getBytes(StandardCharsets.UTF_8);
    }
}
