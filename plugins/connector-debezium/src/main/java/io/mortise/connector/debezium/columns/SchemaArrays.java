// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.debezium.connector.postgresql.PgOid;
import io.debezium.connector.postgresql.UnchangedToastedReplicationMessageColumn;
import io.debezium.relational.Column;
import io.debezium.relational.ValueConverter;
import io.debezium.relational.ValueConverterProvider;
import io.debezium.spi.converter.CustomConverter.ConverterRegistration;
import io.debezium.spi.converter.RelationalColumn;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.DataException;

import java.sql.Array;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Converts the arrays of PostgreSQL that need a schema for their elements, as with {@code
 * schemas.enable}. A schema declares one dimension, so a nested array is a conversion failure.
 * Debezium would write nulls, or the names of Java objects.
 */
final class SchemaArrays {
    private static final Map<Integer, Schema> ELEMENTS =
            Map.of(
                    PgOid.BOOL_ARRAY, Schema.OPTIONAL_BOOLEAN_SCHEMA,
                    PgOid.INT2_ARRAY, Schema.OPTIONAL_INT16_SCHEMA,
                    PgOid.INT4_ARRAY, Schema.OPTIONAL_INT32_SCHEMA,
                    PgOid.INT8_ARRAY, Schema.OPTIONAL_INT64_SCHEMA,
                    PgOid.FLOAT4_ARRAY, Schema.OPTIONAL_FLOAT32_SCHEMA,
                    PgOid.FLOAT8_ARRAY, Schema.OPTIONAL_FLOAT64_SCHEMA,
                    PgOid.TEXT_ARRAY, Schema.OPTIONAL_STRING_SCHEMA,
                    PgOid.VARCHAR_ARRAY, Schema.OPTIONAL_STRING_SCHEMA,
                    PgOid.BPCHAR_ARRAY, Schema.OPTIONAL_STRING_SCHEMA);

    private SchemaArrays() {}

    /**
     * Registers a converter for an array column.
     *
     * @return false if Debezium has no representation for the type of the elements
     */
    static boolean register(
            RelationalColumn column,
            String placeholder,
            ValueConverterProvider debezium,
            ConverterRegistration<SchemaBuilder> registration) {
        Schema element = ELEMENTS.get(column.nativeType());
        if (element == null) {
            return delegate(toColumn(column), debezium, registration);
        }
        registration.register(
                SchemaBuilder.array(element),
                value -> {
                    if (value == null) {
                        return column.isOptional() ? null : List.of();
                    }
                    return UnchangedToastedReplicationMessageColumn.isUnchangedToastedValue(value)
                            ? unchanged(element, placeholder)
                            : elements((Array) value);
                });
        return true;
    }

    /** Registers Debezium's own converter, with a check that it loses no value. */
    private static boolean delegate(
            Column column,
            ValueConverterProvider debezium,
            ConverterRegistration<SchemaBuilder> registration) {
        SchemaBuilder schema = debezium.schemaBuilder(column);
        ValueConverter converter =
                schema == null
                        ? null
                        : debezium.converter(column, new Field(column.name(), 0, schema.build()));
        if (converter == null) {
            return false;
        }
        registration.register(
                schema,
                value -> {
                    List<?> elements = value instanceof Array array ? elements(array) : null;
                    Object converted = converter.convert(value);
                    if ((value != null && converted == null)
                            || (elements != null
                                    && converted instanceof List<?> list
                                    && countNulls(list) > countNulls(elements))) {
                        throw new DataException("the schema cannot represent the array");
                    }
                    return converted;
                });
        return true;
    }

    private static int countNulls(List<?> elements) {
        return Collections.frequency(elements, null);
    }

    private static Column toColumn(RelationalColumn column) {
        return Column.editor()
                .name(column.name())
                .type(column.typeName(), column.typeExpression())
                .jdbcType(column.jdbcType())
                .nativeType(column.nativeType())
                .length(column.length().orElse(Column.UNSET_INT_VALUE))
                .scale(column.scale().isPresent() ? column.scale().getAsInt() : null)
                .optional(column.isOptional())
                .create();
    }

    private static List<?> elements(Array array) {
        try {
            Object[] elements = (Object[]) array.getArray();
            if (elements instanceof Object[][]) {
                throw new DataException(
                        "an array with several dimensions needs schemas.enable=false");
            }
            return Arrays.asList(elements);
        } catch (SQLException e) {
            throw new DataException("the array cannot be read", e);
        }
    }

    /** Returns Debezium's placeholder for a large array that an update does not contain. */
    private static List<?> unchanged(Schema element, String placeholder) {
        byte[] bytes = placeholder.getBytes(UTF_8);
        IntStream codes = IntStream.range(0, bytes.length).map(i -> bytes[i]);
        return switch (element.type()) {
            case STRING -> List.of(placeholder);
            case INT32 -> codes.boxed().toList();
            case INT64 -> codes.asLongStream().boxed().toList();
            default ->
                    throw new DataException(
                            "the update does not contain the unchanged array; set REPLICA IDENTITY"
                                    + " FULL on the table, or schemas.enable=false");
        };
    }
}
