// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.lake;

import static org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit.MICROS;
import static org.apache.parquet.schema.LogicalTypeAnnotation.dateType;
import static org.apache.parquet.schema.LogicalTypeAnnotation.decimalType;
import static org.apache.parquet.schema.LogicalTypeAnnotation.jsonType;
import static org.apache.parquet.schema.LogicalTypeAnnotation.stringType;
import static org.apache.parquet.schema.LogicalTypeAnnotation.timeType;
import static org.apache.parquet.schema.LogicalTypeAnnotation.timestampType;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.BINARY;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.BOOLEAN;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.DOUBLE;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.INT32;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.INT64;
import static org.apache.parquet.schema.Types.optional;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;

import org.apache.parquet.schema.PrimitiveType;
import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An optional Parquet column that is filled from a field of JSON values.
 *
 * @param typeName the name of the type, as used in the setting
 * @param conversion the conversion method from {@link ParquetValues}
 */
public record ParquetColumn(
        PrimitiveType type, String typeName, Function<JsonNode, Object> conversion) {
    private static final Pattern COMMA_OUTSIDE_BRACKETS = Pattern.compile(",(?![\\s\\d]*\\))");
    private static final Pattern DECIMAL = Pattern.compile("decimal\\((\\d\\d?),(\\d\\d?)\\)");
    private static final int MAX_PRECISION = 38;

    /**
     * Parses a list of {@code NAME:TYPE}.
     *
     * @param reserved the names of the columns that the connector adds
     * @throws IllegalArgumentException if the value is invalid, with a message for the user
     */
    public static List<ParquetColumn> parse(String setting, List<String> reserved) {
        List<ParquetColumn> columns = new ArrayList<>();
        // Most readers ignore the case of names.
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        names.addAll(reserved);
        for (String entry : COMMA_OUTSIDE_BRACKETS.split(setting, -1)) {
            if (entry.isBlank()) {
                continue;
            }
            int colon = entry.lastIndexOf(':');
            String name = entry.substring(0, Math.max(0, colon)).strip();
            if (name.isEmpty()) {
                throw new IllegalArgumentException("'" + entry.strip() + "' must be NAME:TYPE");
            }
            if (!names.add(name)) {
                throw new IllegalArgumentException("column " + name + " already exists");
            }
            columns.add(
                    of(
                            name,
                            entry.substring(colon + 1)
                                    .replaceAll("\\s", "")
                                    .toLowerCase(Locale.ROOT)));
        }
        return columns;
    }

    /** Returns the column for a field whose type the source declares. */
    public static ParquetColumn of(String name, FieldType type) {
        if (type.array()) {
            return of(name, "json");
        }
        return of(
                name,
                switch (type.kind()) {
                    case BOOLEAN -> "boolean";
                    case INT32 -> "int";
                    case INT64 -> "long";
                    case FLOAT32, FLOAT64 -> "double";
                    case DECIMAL ->
                            type.precision() == 0 || type.precision() > MAX_PRECISION
                                    ? "decimal(38,18)"
                                    : "decimal(" + type.precision() + "," + type.scale() + ")";
                    case BYTES -> "binary";
                    case DATE -> "date";
                    case TIME -> "time";
                    case LOCAL_TIMESTAMP -> "localtimestamp";
                    case TIMESTAMP -> "timestamp";
                    case JSON, JSON_TEXT -> "json";
                    default -> "string";
                });
    }

    private static ParquetColumn of(String name, String type) {
        return switch (type) {
            case "string" ->
                    new ParquetColumn(
                            optional(BINARY).as(stringType()).named(name),
                            type,
                            ParquetValues::string);
            case "json" ->
                    new ParquetColumn(
                            optional(BINARY).as(jsonType()).named(name), type, ParquetValues::json);
            case "boolean" ->
                    new ParquetColumn(optional(BOOLEAN).named(name), type, ParquetValues::flag);
            case "int" ->
                    new ParquetColumn(optional(INT32).named(name), type, ParquetValues::int32);
            case "long" ->
                    new ParquetColumn(optional(INT64).named(name), type, ParquetValues::int64);
            case "double" ->
                    new ParquetColumn(optional(DOUBLE).named(name), type, ParquetValues::float64);
            case "date" ->
                    new ParquetColumn(
                            optional(INT32).as(dateType()).named(name),
                            type,
                            ParquetValues::epochDay);
            case "timestamp" ->
                    new ParquetColumn(
                            optional(INT64).as(timestampType(true, MICROS)).named(name),
                            type,
                            ParquetValues::epochMicros);
            case "localtimestamp" ->
                    new ParquetColumn(
                            optional(INT64).as(timestampType(false, MICROS)).named(name),
                            type,
                            ParquetValues::localMicros);
            case "time" ->
                    new ParquetColumn(
                            optional(INT64).as(timeType(false, MICROS)).named(name),
                            type,
                            ParquetValues::microOfDay);
            case "binary" ->
                    new ParquetColumn(optional(BINARY).named(name), type, ParquetValues::bytes);
            default -> decimal(name, type);
        };
    }

    private static ParquetColumn decimal(String name, String type) {
        Matcher parts = DECIMAL.matcher(type);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "the type of "
                            + name
                            + " must be string, boolean, int, long, double, decimal(P,S), date,"
                            + " time, localtimestamp, binary, timestamp or json");
        }
        int precision = Integer.parseInt(parts.group(1));
        int scale = Integer.parseInt(parts.group(2));
        if (precision < 1 || precision > MAX_PRECISION || scale > precision) {
            throw new IllegalArgumentException(
                    type
                            + " must have a precision of 1 to 38, and a scale no greater than the"
                            + " precision");
        }
        return new ParquetColumn(
                optional(BINARY).as(decimalType(scale, precision)).named(name),
                type,
                it -> ParquetValues.decimal(it, precision, scale));
    }

    /** Returns this column's cell for a JSON object, or null if the field is missing or null. */
    public @Nullable Object cell(JsonNode value, FieldTypes types) throws RecordMappingException {
        FieldType declared = types.topLevel().get(type.getName());
        if (declared != null && declared.unchanged()) {
            throw new RecordMappingException(
                    "the update does not contain the unchanged value of "
                            + type.getName()
                            + "; set REPLICA IDENTITY FULL on the source table");
        }
        JsonNode member = value.get(type.getName());
        try {
            return member == null || member.isNull() ? null : convert(member, declared);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException invalid) {
            throw new RecordMappingException(
                    "field " + type.getName() + " cannot be converted to " + typeName);
        }
    }

    private Object convert(JsonNode member, @Nullable FieldType declared) {
        if (declared == null || declared.array()) {
            return conversion.apply(member);
        }
        if (typeName.equals("json")) {
            return declared.kind() == FieldType.Kind.JSON_TEXT
                    ? ParquetValues.string(member)
                    : ParquetValues.json(member);
        }
        if (typeName.equals("date")
                && declared.kind() == FieldType.Kind.DATE
                && member.isNumber()) {
            return ParquetValues.int32(member);
        }
        return conversion.apply(
                declared.kind() == FieldType.Kind.JSON ? member : ParquetValues.unwrap(member));
    }
}
