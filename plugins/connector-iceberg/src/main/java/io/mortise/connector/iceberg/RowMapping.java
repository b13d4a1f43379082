// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import static org.apache.iceberg.types.Types.fromPrimitiveString;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.lake.ParquetColumn;
import io.mortise.lake.RecordValues;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;

import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Maps a record to a row: the configured columns or the whole value, followed by its metadata. */
final class RowMapping {
    // Iceberg reserves the name _partition.
    private static final List<ParquetColumn> METADATA =
            ParquetColumn.parse(
                    "_topic:string, _topic_partition:int, _offset:long, _timestamp:timestamp,"
                            + " _key:binary",
                    List.of());
    private static final List<ParquetColumn> VALUE =
            ParquetColumn.parse("_value:binary", List.of());
    private static final int MAX_INT_DIGITS = 9;
    private static final int MAX_LONG_DIGITS = 18;

    private final List<ParquetColumn> fields;
    private final List<ParquetColumn> all;
    private final FieldTypes.Reader types = new FieldTypes.Reader();

    RowMapping(Settings settings) {
        fields = parseColumns(settings);
        all =
                Stream.concat((fields.isEmpty() ? VALUE : fields).stream(), METADATA.stream())
                        .toList();
    }

    static List<ParquetColumn> parseColumns(Settings settings) {
        return ParquetColumn.parse(
                settings.text(IcebergSink.COLUMNS),
                METADATA.stream().map(it -> it.type().getName()).toList());
    }

    /** Returns the schema of a new table. */
    Schema schema() {
        List<NestedField> columns = new ArrayList<>();
        for (ParquetColumn column : all) {
            String type =
                    switch (column.typeName()) {
                        case "json" -> "string";
                        case "timestamp" -> "timestamptz";
                        case "localtimestamp" -> "timestamp";
                        default -> column.typeName();
                    };
            columns.add(
                    NestedField.optional(
                            columns.size() + 1,
                            column.type().getName(),
                            fromPrimitiveString(type)));
        }
        return new Schema(columns);
    }

    /** Returns the schema of data files, with the field ids by which readers find the columns. */
    MessageType fileSchema(Table table) {
        Map<String, NestedField> targets = TableSchema.targets(table, schema());
        List<Type> columns = new ArrayList<>();
        for (ParquetColumn column : all) {
            NestedField target = requireNonNull(targets.get(column.type().getName()));
            columns.add(physicalType(column).withId(target.fieldId()));
        }
        return new MessageType("table", columns);
    }

    /** Follows appendix A of Iceberg's specification. */
    private static PrimitiveType physicalType(ParquetColumn column) {
        PrimitiveType type = column.type();
        if (type.getLogicalTypeAnnotation() instanceof DecimalLogicalTypeAnnotation decimal) {
            int digits = decimal.getPrecision();
            var builder =
                    digits > MAX_LONG_DIGITS
                            ? Types.optional(PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY)
                                    .length(TypeUtil.decimalRequiredBytes(digits))
                            : Types.optional(
                                    digits > MAX_INT_DIGITS
                                            ? PrimitiveTypeName.INT64
                                            : PrimitiveTypeName.INT32);
            return builder.as(decimal).named(type.getName());
        }
        return column.typeName().equals("json")
                ? type.withLogicalTypeAnnotation(LogicalTypeAnnotation.stringType())
                : type;
    }

    List<@Nullable Object> row(SinkRecord record) throws RecordMappingException {
        List<@Nullable Object> row = new ArrayList<>(all.size());
        if (fields.isEmpty()) {
            row.add(binary(record.value()));
        } else {
            addFields(row, record);
        }
        row.add(Binary.fromString(record.topic()));
        row.add(record.partition());
        row.add(record.offset());
        row.add(
                record.timestampMillis() < 0
                        ? null
                        : TimeUnit.MILLISECONDS.toMicros(record.timestampMillis()));
        row.add(binary(record.key()));
        return row;
    }

    private void addFields(List<@Nullable Object> row, SinkRecord record)
            throws RecordMappingException {
        if (record.value() == null) {
            throw new RecordMappingException(
                    "the record has no value (a tombstone), and rows are only appended");
        }
        JsonNode value = RecordValues.object(record);
        FieldTypes declared = types.read(record.headers());
        for (ParquetColumn column : fields) {
            Object cell = column.cell(value, declared);
            if (cell instanceof Binary unscaled
                    && column.type().getLogicalTypeAnnotation()
                            instanceof DecimalLogicalTypeAnnotation type) {
                cell = decimal(unscaled.getBytes(), type.getPrecision());
            }
            row.add(cell);
        }
    }

    private static Object decimal(byte[] unscaled, int digits) {
        if (digits <= MAX_INT_DIGITS) {
            return new BigInteger(unscaled).intValueExact();
        }
        if (digits <= MAX_LONG_DIGITS) {
            return new BigInteger(unscaled).longValueExact();
        }
        byte[] fixed = new byte[TypeUtil.decimalRequiredBytes(digits)];
        Arrays.fill(fixed, (byte) (unscaled[0] < 0 ? -1 : 0));
        System.arraycopy(unscaled, 0, fixed, fixed.length - unscaled.length, unscaled.length);
        return Binary.fromConstantByteArray(fixed);
    }

    private static @Nullable Binary binary(byte @Nullable [] bytes) {
        return bytes == null ? null : Binary.fromConstantByteArray(bytes);
    }
}
