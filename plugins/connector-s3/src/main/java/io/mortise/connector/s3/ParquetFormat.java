// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.lake.PageCompressor;
import io.mortise.lake.ParquetColumn;
import io.mortise.lake.ParquetFile;
import io.mortise.lake.RecordValues;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes records as Parquet rows: the configured columns or the whole value, followed by the
 * record's metadata columns.
 */
final class ParquetFormat implements ObjectFormat {
    static final String COLUMNS = "parquet.columns";

    /** The record metadata columns, which every object has. */
    static final MessageType RECORD =
            MessageTypeParser.parseMessageType(
                    """
                    message record {
                      required binary _topic (STRING);
                      required int32 _partition;
                      required int64 _offset;
                      optional int64 _timestamp (TIMESTAMP(MILLIS,true));
                      optional binary _key;
                      required group _headers (LIST) {
                        repeated group list {
                          required group element {
                            required binary name (STRING);
                            required binary value;
                          }
                        }
                      }
                    }
                    """);

    private final List<ParquetColumn> columns;
    private final MessageType schema;
    private final PageCompressor compressor;
    private final FieldTypes.Reader types = new FieldTypes.Reader();

    ParquetFormat(Settings settings) {
        columns = parseColumns(settings.text(COLUMNS));
        compressor = new PageCompressor(settings.text("object.compression"));
        List<Type> fields = new ArrayList<>();
        columns.forEach(it -> fields.add(it.type()));

        fields.addAll(RECORD.getFields());
        schema = new MessageType(RECORD.getName(), fields);
    }

    static List<ParquetColumn> parseColumns(String setting) {
        return ParquetColumn.parse(
                setting, RECORD.getFields().stream().map(Type::getName).toList());
    }

    @Override
    public String ending() {
        return ".parquet";
    }

    @Override
    public String contentType() {
        return "application/vnd.apache.parquet";
    }

    @Override
    public @Nullable String contentEncoding() {
        return null;
    }

    @Override
    public Encoder begin() {
        if (columns.isEmpty()) {
            return new DerivedColumnsEncoder(compressor);
        }
        var file = new ParquetFile(schema, compressor);
        return new Encoder() {
            @Override
            public long add(SinkRecord record) throws RecordMappingException {
                return file.add(row(record));
            }

            @Override
            public byte[] finish() throws IOException {
                return file.finish();
            }
        };
    }

    private List<@Nullable Object> row(SinkRecord record) throws RecordMappingException {
        List<@Nullable Object> row = new ArrayList<>(schema.getFieldCount());
        JsonNode value = RecordValues.object(record);
        FieldTypes declared = types.read(record.headers());
        for (ParquetColumn column : columns) {
            row.add(column.cell(value, declared));
        }
        addRecordCells(row, record);
        return row;
    }

    /** Appends the cells of the columns in {@link #RECORD}. */
    static void addRecordCells(List<@Nullable Object> row, SinkRecord record) {
        row.add(Binary.fromString(record.topic()));
        row.add(record.partition());
        row.add(record.offset());
        row.add(record.timestampMillis() < 0 ? null : record.timestampMillis());
        row.add(binary(record.key()));
        row.add(List.of(record.headers().stream().map(it -> List.of(element(it))).toList()));
    }

    private static List<Binary> element(Header header) {
        return List.of(
                Binary.fromString(header.name()), Binary.fromConstantByteArray(header.value()));
    }

    static @Nullable Binary binary(byte @Nullable [] bytes) {
        return bytes == null ? null : Binary.fromConstantByteArray(bytes);
    }
}
