// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Reads table definitions from the information schema of MySQL and MariaDB. */
final class MySqlCatalog {
    private static final String OF_TABLE =
            " WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ?";

    private static final String COLUMNS =
            "SELECT column_name, data_type, column_type, character_maximum_length,"
                    + " numeric_precision, numeric_scale, datetime_precision, is_nullable,"
                    + " column_default, extra, character_set_name, collation_name FROM"
                    + " information_schema.columns"
                    + OF_TABLE
                    + " ORDER BY ordinal_position";

    /** Lists unique indexes. An upsert can use only those on whole, NOT NULL columns. */
    private static final String UNIQUE =
            "SELECT index_name, column_name, sub_part, nullable FROM information_schema.statistics"
                    + OF_TABLE
                    + " AND non_unique = 0 ORDER BY index_name <> 'PRIMARY', index_name,"
                    + " seq_in_index";

    private static final String ENGINE =
            "SELECT t.engine FROM information_schema.tables t JOIN information_schema.engines e ON"
                    + " e.engine = t.engine"
                    + OF_TABLE
                    + " AND e.transactions = 'NO'";

    /** MariaDB's JSON is a LONGTEXT with this check. */
    private static final String MARIADB_JSON =
            "SELECT check_clause FROM information_schema.check_constraints WHERE constraint_schema"
                    + " = COALESCE(?, DATABASE()) AND table_name = ?";

    private static final String TABLES =
            "SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND"
                    + " table_type = 'BASE TABLE' AND table_name <> 'mortise_offsets' ORDER BY"
                    + " table_name";

    private static final int BITS_PER_BYTE = 8;

    private MySqlCatalog() {}

    static List<String> tables(Connection connection) throws SQLException {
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

    /** Returns the definition of a table, or null if it does not exist. */
    static @Nullable Table describe(Connection connection, String table, boolean mariadb)
            throws SQLException {
        Set<String> json =
                mariadb
                        ? Set.copyOf(
                                ofTable(connection, MARIADB_JSON, table, row -> row.getString(1)))
                        : Set.of();
        List<Column> columns =
                ofTable(
                        connection,
                        COLUMNS,
                        table,
                        row ->
                                column(
                                        row,
                                        json.contains(
                                                "json_valid(" + quoted(row.getString(1)) + ")")));
        if (columns.isEmpty()) {
            return null;
        }
        for (String engine : ofTable(connection, ENGINE, table, row -> row.getString(1))) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "table "
                            + table
                            + " uses the storage engine "
                            + engine
                            + ", which has no transactions; convert it to ENGINE=InnoDB, then"
                            + " restart the connector");
        }
        return new Table(table, columns, uniqueKeys(connection, table), false);
    }

    static String quoted(String name) {
        return '`' + name.replace("`", "``") + '`';
    }

    private static <T> List<T> ofTable(
            Connection connection, String sql, String table, RowReader<T> reader)
            throws SQLException {
        int dot = table.indexOf('.');
        List<T> found = new ArrayList<>();
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setString(1, dot < 0 ? null : table.substring(0, dot));
            select.setString(2, table.substring(dot + 1));
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    found.add(reader.read(rows));
                }
            }
        }
        return found;
    }

    private interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    private static List<List<String>> uniqueKeys(Connection connection, String table)
            throws SQLException {
        Map<String, List<String>> keys = new LinkedHashMap<>();
        Set<String> unusable = new HashSet<>();
        ofTable(
                connection,
                UNIQUE,
                table,
                row -> {
                    String index = row.getString(1);
                    String column = row.getString(2);
                    if (column == null
                            || row.getString(3) != null
                            || "YES".equals(row.getString(4))) {
                        unusable.add(index);
                    } else {
                        keys.computeIfAbsent(index, it -> new ArrayList<>()).add(column);
                    }
                    return index;
                });
        keys.keySet().removeAll(unusable);
        return List.copyOf(keys.values());
    }

    private static Column column(ResultSet row, boolean mariadbJson) throws SQLException {
        String type = row.getString(3);
        boolean bit = row.getString(2).equals("bit");
        Kind kind = mariadbJson ? Kind.JSON : kind(row.getString(2), row.getInt(5));
        boolean scaled = row.getString(6) != null;
        int digits = scaled ? row.getInt(6) : row.getInt(7);
        int size =
                switch (kind) {
                    case TEXT -> (int) Math.min(Integer.MAX_VALUE, row.getLong(4));
                    case DECIMAL -> row.getInt(5);
                    case BYTES -> row.getString(2).equals("binary") ? row.getInt(4) : 0;
                    case JSON -> mariadbJson ? 0 : Double.SIZE;
                    case INTEGER -> bit ? row.getInt(5) : bits(row.getString(2));
                    default -> 0;
                };
        String extra = row.getString(10);
        boolean computed =
                extra.contains("VIRTUAL") || extra.contains("STORED") || extra.contains("PERSIST");
        return new Column(
                row.getString(1),
                kind,
                type,
                size,
                digits,
                bit || type.contains("unsigned"),
                row.getString(2).matches("enum|set") ? labels(type) : List.of(),
                row.getString(8).equals("YES"),
                hasDefault(row.getString(9)) || extra.contains("auto_increment") || computed,
                computed,
                characters(row.getString(11), row.getString(12)),
                Objects.requireNonNullElse(row.getString(11), ""));
    }

    /** MariaDB reports the text NULL for a column without a default. */
    private static boolean hasDefault(@Nullable String text) {
        return text != null && !text.equals("NULL");
    }

    static Kind kind(String type, int precision) {
        return switch (type) {
            case "bit" -> precision == 1 ? Kind.BOOLEAN : Kind.INTEGER;
            case "tinyint", "smallint", "mediumint", "int", "integer", "bigint" -> Kind.INTEGER;
            case "decimal" -> Kind.DECIMAL;
            case "float" -> Kind.SINGLE;
            case "double" -> Kind.DOUBLE;
            case "char", "varchar", "tinytext", "text", "mediumtext", "longtext" -> Kind.TEXT;
            case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" -> Kind.BYTES;
            case "geometry",
                    "point",
                    "linestring",
                    "polygon",
                    "multipoint",
                    "multilinestring",
                    "multipolygon",
                    "geometrycollection",
                    "geomcollection",
                    "vector" ->
                    Kind.BYTES;
            case "date" -> Kind.DATE;
            case "time" -> Kind.TIME;
            case "datetime" -> Kind.LOCAL_TIMESTAMP;
            case "timestamp" -> Kind.TIMESTAMP;
            case "json" -> Kind.JSON;
            default -> Kind.OTHER;
        };
    }

    private static int bits(String type) {
        return switch (type) {
            case "tinyint" -> BITS_PER_BYTE;
            case "smallint" -> 2 * BITS_PER_BYTE;
            case "mediumint" -> 3 * BITS_PER_BYTE;
            case "int" -> 4 * BITS_PER_BYTE;
            default -> 8 * BITS_PER_BYTE;
        };
    }

    /**
     * Parses the labels of a type such as {@code enum('a','b')}. MySQL would treat a numeric text
     * that is not a label as an index into the labels.
     */
    private static List<String> labels(String type) {
        String inner = type.substring(type.indexOf('(') + 2, type.lastIndexOf(')') - 1);
        return Stream.of(inner.split("','", -1)).map(label -> label.replace("''", "'")).toList();
    }

    private static Column.Characters characters(
            @Nullable String characterSet, @Nullable String collation) {
        boolean basic =
                characterSet != null && Set.of("utf8", "utf8mb3", "ucs2").contains(characterSet);
        boolean folded =
                collation != null && !collation.endsWith("_bin") && !collation.contains("_as_cs");
        if (folded) {
            return basic ? Column.Characters.FOLDED_BASIC_PLANE : Column.Characters.FOLDED;
        }
        return basic ? Column.Characters.BASIC_PLANE : Column.Characters.EXACT;
    }
}
