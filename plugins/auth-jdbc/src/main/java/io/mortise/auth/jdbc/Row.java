// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The values of a result's row, detached from its connection. They must not be logged. */
final class Row {
    /** Has no entry for NULL. Text is encoded in UTF-8. */
    private final Map<String, byte[]> values = new HashMap<>();

    /** Copies columns, given by name and index, from the current row. */
    Row(ResultSet result, Map<String, Integer> columns) throws SQLException {
        for (Map.Entry<String, Integer> column : columns.entrySet()) {
            byte[] value = read(result, column.getValue());
            if (value != null) {
                values.put(column.getKey(), value);
            }
        }
    }

    private static byte @Nullable [] read(ResultSet result, int index) throws SQLException {
        if (result.getObject(index) == null) {
            return null;
        }
        return switch (result.getMetaData().getColumnType(index)) {
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB ->
                    result.getBytes(index);
            case Types.BIT, Types.BOOLEAN -> encode(result.getBoolean(index) ? "1" : "0");
            // PostgreSQL pads the values of a char(n) column with spaces.
            case Types.CHAR -> encode(result.getString(index).stripTrailing());
            case Types.ARRAY -> encode(join(result.getArray(index)));
            default -> encode(result.getString(index));
        };
    }

    private static String join(Array array) throws SQLException {
        return Arrays.stream((Object[]) array.getArray())
                .filter(Objects::nonNull)
                .map(Object::toString)
                .collect(Collectors.joining(","));
    }

    private static byte[] encode(String text) {
        return text.getBytes(UTF_8);
    }

    /** Returns a value, which is empty if it is NULL or its column is missing. */
    byte[] bytes(String column) {
        return values.getOrDefault(column, new byte[0]);
    }

    /** Like {@link #bytes}, as text. */
    String text(String column) {
        return new String(bytes(column), UTF_8);
    }
}
