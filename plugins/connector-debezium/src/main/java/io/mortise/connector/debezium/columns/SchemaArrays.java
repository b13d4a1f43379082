// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.debezium.connector.postgresql.PgOid;
import io.debezium.connector.postgresql.UnchangedToastedReplicationMessageColumn;
import io.debezium.spi.converter.CustomConverter.ConverterRegistration;
import io.debezium.spi.converter.RelationalColumn;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.DataException;

import java.sql.Array;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Converts PostgreSQL's arrays of primitive types for {@code schemas.enable}. A schema declares one
 * dimension, so a nested array is a conversion failure. Debezium would write nulls.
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

    /** Registers a converter if the column is such an array. */
    static void register(
            RelationalColumn column,
            String placeholder,
            ConverterRegistration<SchemaBuilder> registration) {
        Schema element = ELEMENTS.get(column.nativeType());
        if (element != null) {
            registration.register(
                    SchemaBuilder.array(element),
                    value -> {
                        if (value == null) {
                            return column.isOptional() ? null : List.of();
                        }
                        return UnchangedToastedReplicationMessageColumn.isUnchangedToastedValue(
                                        value)
                                ? unchanged(element, placeholder)
                                : elements((Array) value);
                    });
        }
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
