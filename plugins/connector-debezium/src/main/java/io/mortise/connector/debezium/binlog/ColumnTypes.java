// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.binlog;

import io.debezium.relational.Column;
import io.debezium.relational.ColumnEditor;
import io.debezium.relational.Table;

import java.sql.Types;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Gives columns the type that the server has given them. Debezium takes a type's name from the text
 * of a statement, and chooses its converter by that name, but does not know all synonyms. The names
 * that it converts correctly are kept, because they are published with schema changes.
 */
final class ColumnTypes {
    private static final Set<Integer> INTEGERS =
            Set.of(Types.SMALLINT, Types.INTEGER, Types.BIGINT);

    private ColumnTypes() {}

    /** Returns the table with corrected columns. */
    static Table correct(Table table) {
        List<Column> columns = table.columns().stream().map(ColumnTypes::correct).toList();
        return columns.equals(table.columns())
                ? table
                : table.edit()
                        .setColumns(columns)
                        .setPrimaryKeyNames(table.primaryKeyColumnNames())
                        .create();
    }

    private static Column correct(Column column) {
        List<String> words = List.of(column.typeName().toUpperCase(Locale.ROOT).split(" ", -1));
        String name = words.getFirst();
        // ZEROFILL implies UNSIGNED, and SIGNED has no effect.
        String sign =
                words.contains("ZEROFILL")
                        ? " UNSIGNED ZEROFILL"
                        : words.contains("UNSIGNED") ? " UNSIGNED" : "";
        // A TINYINT is published with 16 bits, which the schemas of existing topics have. Earlier
        // releases also need that type in the history, to read the unsigned values.
        int jdbcType = column.jdbcType() == Types.TINYINT ? Types.SMALLINT : column.jdbcType();
        if (INTEGERS.contains(jdbcType)) {
            String unsigned = (name.equals("INTEGER") ? "INT" : name) + sign;
            Column named = sign.isEmpty() ? column : typed(column, unsigned, jdbcType);
            return named.jdbcType() == jdbcType ? named : named.edit().jdbcType(jdbcType).create();
        }
        return switch (name) {
            case "REAL" -> typed(column, "DOUBLE" + sign, Types.DOUBLE);
            case "FLOAT", "FLOAT4" -> typed(column, "FLOAT" + sign, Types.FLOAT);
            case "BINARY" -> typed(column, name, Types.BINARY);
            default ->
                    "binary".equalsIgnoreCase(column.charsetName()) ? bytes(column, name) : column;
        };
    }

    /** The character set {@code binary} turns a text type into the corresponding type for bytes. */
    private static Column bytes(Column column, String name) {
        return switch (name) {
            case "CHAR", "CHARACTER", "VARCHAR" ->
                    column.jdbcType() == Types.CHAR
                            ? typed(column, "BINARY", Types.BINARY)
                            : typed(column, "VARBINARY", Types.VARBINARY);
            case "TINYTEXT", "TEXT", "MEDIUMTEXT", "LONGTEXT" ->
                    typed(column, name.replace("TEXT", "BLOB"), Types.BLOB);
            case "LONG" ->
                    column.jdbcType() == Types.BLOB
                            ? column
                            : typed(column, "MEDIUMBLOB", Types.BLOB);
            default -> column;
        };
    }

    private static Column typed(Column column, String name, int jdbcType) {
        // The log omits trailing zero bytes, which Debezium restores only if it knows the length.
        boolean lacksLength = jdbcType == Types.BINARY && column.length() < 0;
        if (name.equalsIgnoreCase(column.typeName()) && !lacksLength) {
            return column;
        }
        ColumnEditor editor = column.edit().type(name).jdbcType(jdbcType);
        return (lacksLength ? editor.length(1) : editor).create();
    }
}
