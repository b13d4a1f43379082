// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.lake;

import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.compression.CompressionCodecFactory.BytesInputCompressor;
import org.apache.parquet.hadoop.ColumnChunkPageWriteStore;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.OutputFile;
import org.apache.parquet.io.PositionOutputStream;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Builds a Parquet file with one row group on the heap. It uses the layer below ParquetWriter so
 * that no Hadoop class is loaded. Not thread-safe.
 */
public final class ParquetFile {
    private final ParquetProperties properties = ParquetProperties.builder().build();
    private final MessageType schema;
    private final ColumnChunkPageWriteStore pages;
    private final ColumnWriteStore columns;
    private final RecordConsumer consumer;
    private long rows;
    private long rowBytes;

    public ParquetFile(MessageType schema, BytesInputCompressor compressor) {
        this.schema = schema;
        pages =
                new ColumnChunkPageWriteStore(
                        compressor,
                        schema,
                        properties.getAllocator(),
                        properties.getColumnIndexTruncateLength());
        columns = properties.newColumnWriteStore(schema, pages, pages);
        consumer = new ColumnIOFactory().getColumnIO(schema).getRecordWriter(columns);
    }

    /**
     * Adds a row.
     *
     * @param row a value or null for each field; groups and repeated fields are lists
     * @return the approximate size of the row in bytes before encoding
     */
    public long add(List<?> row) {
        rowBytes = 0;
        consumer.startMessage();
        writeFields(schema, row);
        consumer.endMessage();
        rows++;
        return rowBytes;
    }

    private void writeFields(GroupType group, List<?> cells) {
        for (int i = 0; i < cells.size(); i++) {
            Type field = group.getType(i);
            List<?> values = values(field, cells.get(i));
            if (!values.isEmpty()) {
                consumer.startField(field.getName(), i);
                values.forEach(it -> write(field, it));
                consumer.endField(field.getName(), i);
            }
        }
    }

    private static List<?> values(Type field, @Nullable Object cell) {
        if (cell == null) {
            return List.of();
        }
        return field.isRepetition(Type.Repetition.REPEATED) ? (List<?>) cell : List.of(cell);
    }

    private void write(Type field, Object value) {
        rowBytes += value instanceof Binary bytes ? Integer.BYTES + bytes.length() : Long.BYTES;
        switch (value) {
            case Binary bytes -> consumer.addBinary(bytes);
            case Boolean flag -> consumer.addBoolean(flag);
            case Integer number -> consumer.addInteger(number);
            case Long number -> consumer.addLong(number);
            case Double number -> consumer.addDouble(number);
            default -> {
                consumer.startGroup();
                writeFields(field.asGroupType(), (List<?>) value);
                consumer.endGroup();
            }
        }
    }

    /** Returns the encoded file. Called once, after at least one row was added. */
    public byte[] finish() throws IOException {
        var output = new HeapOutput();
        try (pages;
                columns;
                var file =
                        new ParquetFileWriter(
                                output,
                                schema,
                                ParquetFileWriter.Mode.CREATE,
                                0,
                                0,
                                null,
                                properties)) {
            consumer.flush();
            columns.flush();
            file.start();
            file.startBlock(rows);
            pages.flushToFileWriter(file);
            file.endBlock();
            file.end(Map.of());
        }
        return output.bytes.toByteArray();
    }

    private static final class HeapOutput extends PositionOutputStream implements OutputFile {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public long getPos() {
            return bytes.size();
        }

        @Override
        public void write(int one) {
            bytes.write(one);
        }

        @Override
        public void write(byte[] from, int offset, int length) {
            bytes.write(from, offset, length);
        }

        @Override
        public PositionOutputStream create(long blockSizeHint) {
            return this;
        }

        @Override
        public PositionOutputStream createOrOverwrite(long blockSizeHint) {
            return this;
        }

        @Override
        public boolean supportsBlockSize() {
            return false;
        }

        @Override
        public long defaultBlockSize() {
            return 0;
        }
    }
}
