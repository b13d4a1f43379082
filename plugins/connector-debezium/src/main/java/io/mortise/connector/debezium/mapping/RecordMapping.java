// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.debezium.data.Envelope;
import io.mortise.connector.debezium.columns.ColumnModes;
import io.mortise.mapping.bson.DocumentTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.bson.BsonDocument;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Converts Debezium's records to the broker's source records, with JSON keys and values. */
public final class RecordMapping {
    private static final JsonWriterSettings CANONICAL =
            JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

    private final JsonConverter converter = new JsonConverter(false);
    private final boolean unwrap;
    private final boolean unwrapKey;
    private final boolean schemas;
    private final StructJson plain;
    private final RowTypes types;

    public RecordMapping(Settings settings, boolean unwrapKey) {
        unwrap = settings.flag(SourceSettings.UNWRAP);
        this.unwrapKey = unwrapKey;
        schemas = settings.flag(SourceSettings.SCHEMAS);
        converter.configure(
                Map.of(
                        "schemas.enable",
                        schemas,
                        "decimal.format",
                        "numeric",
                        "replace.null.with.default",
                        false),
                false);
        String placeholder = ColumnModes.of(settings.all()).placeholder();
        plain = new StructJson(placeholder);
        types = new RowTypes(unwrap, placeholder);
    }

    public SourceRecord map(
            org.apache.kafka.connect.source.SourceRecord record,
            @Nullable SourcePosition position) {
        String topic = record.topic();
        List<Header> headers = new ArrayList<>();
        for (var header : record.headers()) {
            byte[] value = json(header.schema(), header.value(), List.of());
            headers.add(new Header(header.key(), value == null ? new byte[0] : value));
        }
        byte[] value = value(record, headers);
        Integer partition = record.kafkaPartition();
        return new SourceRecord(
                topic,
                partition == null ? -1 : partition,
                record.timestamp() == null ? -1 : record.timestamp(),
                key(record),
                value,
                headers,
                position);
    }

    private byte @Nullable [] key(org.apache.kafka.connect.source.SourceRecord record) {
        if (unwrapKey
                && record.value() instanceof Struct change
                && isRowChange(change)
                && record.key() instanceof Struct key) {
            return BsonDocument.parse("{\"_id\": " + key.getString("id") + "}")
                    .toJson()
                    .getBytes(UTF_8);
        }
        return json(record.keySchema(), record.key(), List.of());
    }

    /** Returns the value as JSON, and adds the header with its types. */
    private byte @Nullable [] value(
            org.apache.kafka.connect.source.SourceRecord record, List<Header> headers) {
        if (record.value() instanceof Struct change && isRowChange(change)) {
            Object after = change.get(Envelope.FieldName.AFTER);
            Schema row = change.schema().field(Envelope.FieldName.AFTER).schema();
            List<String> unchanged =
                    after instanceof Struct columns ? types.unchanged(columns) : List.of();
            if (!schemas && row.type() == Schema.Type.STRUCT) {
                headers.add(types.header(row, unchanged));
            }
            if (unwrap) {
                return switch (after) {
                    case null -> null;
                    case String text -> document(BsonDocument.parse(text), change, headers);
                    default -> json(row, after, unchanged);
                };
            }
        }
        fillSnapshotFlag(record.value());
        return json(record.valueSchema(), record.value(), List.of());
    }

    private static List<String> removedFields(Struct change) {
        Struct update = change.getStruct("updateDescription");
        List<String> names = update == null ? null : update.getArray("removedFields");
        return names == null ? List.of() : names;
    }

    /** Writes relaxed extended JSON, in which numbers are plain numbers. */
    private static byte[] document(BsonDocument document, Struct change, List<Header> headers) {
        // Debezium reports a replacement as an update without a description.
        boolean replaces =
                "u".equals(change.getString(Envelope.FieldName.OPERATION))
                        && change.getStruct("updateDescription") == null;
        var declared = new DocumentTypes(document, removedFields(change), replaces);
        headers.addAll(declared.headers());
        return (declared.complete() ? document.toJson() : document.toJson(CANONICAL))
                .getBytes(UTF_8);
    }

    private byte @Nullable [] json(
            @Nullable Schema schema, @Nullable Object value, List<String> omitted) {
        return schemas || schema == null || value == null
                ? converter.fromConnectData("", schema, value)
                : plain.toJson(schema, value, omitted);
    }

    /** Returns true for the event of a TRUNCATE. */
    public static boolean isTruncation(org.apache.kafka.connect.source.SourceRecord record) {
        return record.value() instanceof Struct change
                && Envelope.isEnvelopeSchema(change.schema())
                && "t".equals(change.getString(Envelope.FieldName.OPERATION));
    }

    /**
     * Returns true for a change of a row, and false for a truncation, a logical message, a
     * heartbeat or a schema change.
     */
    private static boolean isRowChange(Struct change) {
        return Envelope.isEnvelopeSchema(change.schema())
                && switch (change.getString(Envelope.FieldName.OPERATION)) {
                    case "c", "r", "u", "d" -> true;
                    default -> false;
                };
    }

    /**
     * Debezium leaves {@code source.snapshot} unset, and relies on a converter that replaces null
     * with the default.
     */
    private static void fillSnapshotFlag(@Nullable Object value) {
        if (value instanceof Struct change
                && change.schema().field("source") != null
                && change.get("source") instanceof Struct source
                && String.valueOf(source.schema().name()).startsWith("io.debezium.")
                && source.schema().field("snapshot") != null) {
            source.put("snapshot", source.get("snapshot"));
        }
    }
}
