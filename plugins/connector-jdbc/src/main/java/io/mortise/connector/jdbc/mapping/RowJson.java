// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.connector.jdbc.database.Dialect;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Encodes rows as JSON objects from which a sink can restore the same rows. Not thread-safe. */
public final class RowJson {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern NUMBER =
            Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");

    private final Dialect dialect;
    private final List<Column> columns;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final List<Header> usualHeaders;

    /** The columns of the last row that hold JSON's null, as opposed to SQL's NULL. */
    private final List<Column> jsonNulls = new ArrayList<>();

    /**
     * Creates an encoder.
     *
     * @param columns the columns of the result set, in order
     */
    public RowJson(Dialect dialect, List<Column> columns) {
        this.dialect = dialect;
        this.columns = List.copyOf(columns);
        this.usualHeaders = List.of(types().toHeader());
    }

    /** Encodes the current row of a result set. */
    public byte[] row(ResultSet row) throws SQLException {
        return object(row, columns);
    }

    /** Encodes the given columns of the current row. */
    public byte[] object(ResultSet row, List<Column> some) throws SQLException {
        bytes.reset();
        jsonNulls.clear();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            for (Column column : some) {
                json.writeFieldName(column.name());
                write(json, row, column);
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen: the output is in memory
        }
        return bytes.toByteArray();
    }

    private void write(JsonGenerator json, ResultSet row, Column column)
            throws IOException, SQLException {
        int place = columns.indexOf(column) + 1;
        if (column.kind() == Kind.BYTES) {
            byte[] value = row.getBytes(place);
            if (value == null) {
                json.writeNull();
            } else {
                json.writeBinary(value);
            }
            return;
        }
        String text = dialect.text(row, place, column);
        if (text == null) {
            json.writeNull();
            return;
        }
        switch (column.kind()) {
            case BOOLEAN -> json.writeBoolean(row.getBoolean(place));
            case INTEGER, DECIMAL, SINGLE, DOUBLE -> number(json, withoutZeroFill(text));
            case JSON -> {
                if (text.strip().equals("null")) {
                    jsonNulls.add(column);
                    json.writeString("null");
                } else {
                    json.writeRawValue(text);
                }
            }
            case ARRAY -> ArrayText.write(json, text, column);
            default -> json.writeString(text);
        }
    }

    private static String withoutZeroFill(String number) {
        int first = 0;
        while (first + 1 < number.length()
                && number.charAt(first) == '0'
                && Character.isDigit(number.charAt(first + 1))) {
            first++;
        }
        return number.substring(first);
    }

    /** Returns the headers that declare the types of the row that was written last. */
    public List<Header> headers() {
        return jsonNulls.isEmpty() ? usualHeaders : List.of(types().toHeader());
    }

    private FieldTypes types() {
        Map<List<String>, FieldType> types = new LinkedHashMap<>();
        columns.forEach(column -> types.put(List.of(column.name()), dialect.fieldType(column)));
        jsonNulls.forEach(
                column ->
                        types.put(List.of(column.name()), FieldType.of(FieldType.Kind.JSON_TEXT)));
        return new FieldTypes(types);
    }

    /** Writes a number with all its digits. NaN and infinities are written as JSON strings. */
    static void number(JsonGenerator json, String text) throws IOException {
        if (text.equals("-0")) {
            json.writeNumber(-0.0); // JSON parsers read -0 as the integer 0.
        } else if (NUMBER.matcher(text).matches()) {
            json.writeRawValue(text);
        } else {
            json.writeString(text);
        }
    }

    /** Returns a column's value as the text that is stored in a source position. */
    public @Nullable String text(ResultSet row, Column column) throws SQLException {
        return dialect.text(row, columns.indexOf(column) + 1, column);
    }
}
