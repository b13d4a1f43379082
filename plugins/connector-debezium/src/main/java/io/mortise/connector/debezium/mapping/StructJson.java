// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.mapping;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;

import io.mortise.connector.debezium.columns.ColumnSchemas;

import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Writes Debezium's values as JSON without schemas. Unlike Kafka's JsonConverter, it writes {@link
 * ColumnSchemas#LITERAL} values and can omit fields.
 */
final class StructJson {
    private static final JsonFactory JSON = new JsonFactory();

    private final String placeholder;

    StructJson(String placeholder) {
        this.placeholder = placeholder;
    }

    /** Returns a value as JSON, without the named fields of its top level. */
    byte[] toJson(Schema schema, Object value, List<String> omitted) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            if (value instanceof Struct struct) {
                writeStruct(json, struct, omitted);
            } else {
                write(json, schema, value);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private void writeStruct(JsonGenerator json, Struct struct, List<String> omitted)
            throws IOException {
        json.writeStartObject();
        for (Field field : struct.schema().fields()) {
            if (!omitted.contains(field.name())) {
                json.writeFieldName(field.name());
                write(json, field.schema(), struct.getWithoutDefault(field.name()));
            }
        }
        json.writeEndObject();
    }

    private void write(JsonGenerator json, Schema schema, @Nullable Object value)
            throws IOException {
        switch (value) {
            case null -> json.writeNull();
            case String text
                    when ColumnSchemas.LITERAL.equals(schema.name()) && !text.equals(placeholder) ->
                    json.writeRawValue(text);
            // Debezium escapes the commas in the labels that it reads from a binary log.
            case String label when io.debezium.data.Enum.LOGICAL_NAME.equals(schema.name()) ->
                    json.writeString(label.replace("\\,", ","));
            case Struct struct -> writeStruct(json, struct, List.of());
            case ByteBuffer buffer -> json.writeBinary(Utils.toArray(buffer));
            case java.util.Date time ->
                    json.writeNumber(
                            Date.LOGICAL_NAME.equals(schema.name())
                                    ? Date.fromLogical(schema, time)
                                    : time.toInstant().toEpochMilli());
            case List<?> elements -> {
                json.writeStartArray();
                for (Object element : elements) {
                    write(json, schema.valueSchema(), element);
                }
                json.writeEndArray();
            }
            case Map<?, ?> entries -> {
                json.writeStartObject();
                for (var entry : entries.entrySet()) {
                    json.writeFieldName(String.valueOf(entry.getKey()));
                    write(json, schema.valueSchema(), entry.getValue());
                }
                json.writeEndObject();
            }
            default -> json.writeObject(value);
        }
    }
}
