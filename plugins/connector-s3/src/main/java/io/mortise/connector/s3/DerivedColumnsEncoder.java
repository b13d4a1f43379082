// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static org.apache.parquet.schema.LogicalTypeAnnotation.stringType;
import static org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName.BINARY;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.lake.PageCompressor;
import io.mortise.lake.ParquetColumn;
import io.mortise.lake.ParquetFile;
import io.mortise.lake.RecordValues;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Encodes a Parquet object for which no columns are configured. It has each value as bytes, and a
 * column for each field whose type the source declares. Records are kept until the object is
 * finished, because any of them can add a column.
 */
final class DerivedColumnsEncoder implements ObjectFormat.Encoder {
    private static final int MAX_COLUMNS = 1_600;

    /** The approximate size of a row's fixed columns, and of the objects of a header. */
    private static final int OVERHEAD_BYTES = 40;

    private static final String VALUE = "_value";

    /** The column that lists the fields whose cell is NULL although their value is not. */
    private static final String OMITTED = "_omitted";

    private final PageCompressor compressor;
    private final FieldTypes.Reader types = new FieldTypes.Reader();
    private final List<SinkRecord> records = new ArrayList<>();

    DerivedColumnsEncoder(PageCompressor compressor) {
        this.compressor = compressor;
    }

    @Override
    public long add(SinkRecord record) {
        records.add(record);
        long bytes = OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            bytes += OVERHEAD_BYTES + length(header.value()) + header.name().length();
        }
        return bytes;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    @Override
    public byte[] finish() throws IOException {
        List<ParquetColumn> columns = columns();
        List<Type> fields = new ArrayList<>();
        fields.add(Types.optional(BINARY).named(VALUE));
        fields.addAll(ParquetFormat.RECORD.getFields());
        if (!columns.isEmpty()) {
            columns.forEach(it -> fields.add(it.type()));
            fields.add(Types.optional(BINARY).as(stringType()).named(OMITTED));
        }
        var file =
                new ParquetFile(
                        new MessageType(ParquetFormat.RECORD.getName(), fields), compressor);
        for (SinkRecord record : records) {
            List<@Nullable Object> row = new ArrayList<>(fields.size());
            row.add(ParquetFormat.binary(record.value()));
            ParquetFormat.addRecordCells(row, record);
            if (!columns.isEmpty() && record.value() != null) {
                addTypedCells(row, record, columns);
            }
            file.add(row);
        }
        return file.finish();
    }

    /** The last type of a field wins, because tables usually change to wider types. */
    private List<ParquetColumn> columns() {
        Map<String, FieldType> declared = new LinkedHashMap<>();
        for (SinkRecord record : records) {
            if (declared.size() < MAX_COLUMNS) {
                declared.putAll(types.read(record.headers()).topLevel());
            }
        }
        Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        taken.addAll(List.of("", VALUE, OMITTED));
        ParquetFormat.RECORD.getFields().forEach(it -> taken.add(it.getName()));
        return declared.entrySet().stream()
                .filter(it -> taken.add(it.getKey()))
                .limit(MAX_COLUMNS)
                .map(it -> ParquetColumn.of(it.getKey(), it.getValue()))
                .toList();
    }

    private void addTypedCells(
            List<@Nullable Object> row, SinkRecord record, List<ParquetColumn> columns) {
        JsonNode value;
        try {
            value = RecordValues.object(record);
        } catch (RecordMappingException hasNoFields) {
            return;
        }
        FieldTypes declared = types.read(record.headers());
        List<String> omitted = new ArrayList<>();
        for (ParquetColumn column : columns) {
            try {
                row.add(column.cell(value, declared));
            } catch (RecordMappingException e) {
                row.add(null);
                omitted.add(column.type().getName());
            }
        }
        row.add(omitted.isEmpty() ? null : Binary.fromString(String.join(",", omitted)));
    }
}
