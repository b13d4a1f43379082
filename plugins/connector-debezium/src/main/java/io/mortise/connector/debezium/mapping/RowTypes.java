// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.debezium.data.Envelope;
import io.debezium.data.Json;
import io.debezium.data.Uuid;
import io.debezium.time.Interval;
import io.debezium.time.IsoDate;
import io.debezium.time.IsoTime;
import io.debezium.time.IsoTimestamp;
import io.debezium.time.ZonedTimestamp;
import io.mortise.connector.debezium.columns.ColumnSchemas;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldType.Kind;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.record.Header;

import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Derives the {@link FieldTypes} of rows from Debezium's schemas. Not thread-safe. */
final class RowTypes {
    private static final int MAX_CACHED = 1_000;

    private final boolean unwrap;
    private final String placeholder;
    private final String hstorePlaceholder;
    private final ByteBuffer binaryPlaceholder;
    private final IdentityHashMap<Schema, Header> cached = new IdentityHashMap<>();

    RowTypes(boolean unwrap, String placeholder) {
        this.unwrap = unwrap;
        this.placeholder = placeholder;
        this.hstorePlaceholder = "{\"%1$s\":\"%1$s\"}".formatted(placeholder);
        this.binaryPlaceholder = ByteBuffer.wrap(placeholder.getBytes(UTF_8));
    }

    /** Returns the columns that have a placeholder, because the update did not change them. */
    List<String> unchanged(Struct row) {
        List<String> names = new ArrayList<>();
        for (Field field : row.schema().fields()) {
            if (isPlaceholder(row.getWithoutDefault(field.name()))) {
                names.add(field.name());
            }
        }
        return names;
    }

    private boolean isPlaceholder(@Nullable Object value) {
        return switch (value) {
            case String text -> text.equals(placeholder) || text.equals(hstorePlaceholder);
            case byte[] bytes -> binaryPlaceholder.equals(ByteBuffer.wrap(bytes));
            case ByteBuffer bytes -> binaryPlaceholder.equals(bytes);
            case Map<?, ?> hstore -> hstore.containsKey(placeholder);
            case null, default -> false;
        };
    }

    Header header(Schema row, List<String> unchanged) {
        if (!unchanged.isEmpty()) {
            return encode(row, unchanged);
        }
        if (cached.size() > MAX_CACHED) {
            cached.clear();
        }
        return cached.computeIfAbsent(row, it -> encode(it, List.of()));
    }

    private Header encode(Schema row, List<String> unchanged) {
        Map<List<String>, FieldType> types = new LinkedHashMap<>();
        for (Field field : row.fields()) {
            FieldType type = typeOf(field.schema());
            types.put(
                    unwrap
                            ? List.of(field.name())
                            : List.of(Envelope.FieldName.AFTER, field.name()),
                    unchanged.contains(field.name()) ? type.asUnchanged() : type);
        }
        return new FieldTypes(types).toHeader();
    }

    private static FieldType typeOf(Schema schema) {
        FieldType converted = ColumnSchemas.typeOf(schema);
        if (converted != null) {
            return converted;
        }
        if (Decimal.LOGICAL_NAME.equals(schema.name())) {
            return FieldType.decimal(
                    Integer.parseInt(
                            schema.parameters().getOrDefault("connect.decimal.precision", "0")),
                    Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD)));
        }
        return schema.type() == Schema.Type.ARRAY
                ? typeOf(schema.valueSchema()).asArray()
                : FieldType.of(logicalKind(schema));
    }

    private static Kind logicalKind(Schema schema) {
        return switch (schema.name()) {
            case IsoDate.SCHEMA_NAME -> Kind.DATE;
            case IsoTime.SCHEMA_NAME -> Kind.TIME;
            case IsoTimestamp.SCHEMA_NAME -> Kind.LOCAL_TIMESTAMP;
            case ZonedTimestamp.SCHEMA_NAME -> Kind.TIMESTAMP;
            case Interval.SCHEMA_NAME -> Kind.INTERVAL;
            case Json.LOGICAL_NAME -> Kind.JSON_TEXT;
            case Uuid.LOGICAL_NAME -> Kind.UUID;
            case null, default -> physicalKind(schema);
        };
    }

    private static Kind physicalKind(Schema schema) {
        return switch (schema.type()) {
            case BOOLEAN -> Kind.BOOLEAN;
            case INT8, INT16, INT32 -> Kind.INT32;
            case INT64 -> Kind.INT64;
            case FLOAT32 -> Kind.FLOAT32;
            case FLOAT64 -> Kind.FLOAT64;
            case STRING -> Kind.STRING;
            case BYTES -> Kind.BYTES;
            case ARRAY, MAP, STRUCT -> Kind.JSON;
        };
    }
}
