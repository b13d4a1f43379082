// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.lake.PageCompressor;
import io.mortise.lake.ParquetFile;

import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Stream;

/** Collects the rows of one Parquet file, and the statistics by which readers skip it. */
final class DataFileBuilder {
    private final MessageType schema;
    private final ParquetFile file;
    private final long[] nulls;
    private final List<LongSummaryStatistics> ranges;
    private long rows;
    private long bytes;

    DataFileBuilder(MessageType schema) {
        this.schema = schema;
        file = new ParquetFile(schema, new PageCompressor("zstd"));
        nulls = new long[schema.getFieldCount()];
        ranges = Stream.generate(LongSummaryStatistics::new).limit(nulls.length).toList();
    }

    void add(List<@Nullable Object> row) {
        bytes += file.add(row);
        rows++;
        for (int i = 0; i < nulls.length; i++) {
            switch (row.get(i)) {
                case null -> nulls[i]++;
                case Integer number -> ranges.get(i).accept(number.longValue());
                case Long number -> ranges.get(i).accept(number.longValue());
                default -> {}
            }
        }
    }

    /** Returns the approximate size of the rows before encoding. */
    long bytes() {
        return bytes;
    }

    /** Uploads the file, which is not part of the table until it is committed. */
    DataFile upload(Table table, String name) throws IOException {
        // Each commit refreshes the table. Under a new spec, the file's partition would be NULL and
        // filters would skip it. A file with the old spec stays valid if the table changes later.
        TableSchema.requireUnpartitioned(table);
        String location = table.locationProvider().newDataLocation(name + ".parquet");
        byte[] content = file.finish();
        try (var out = table.io().newOutputFile(location).create()) {
            out.write(content);
        }
        return DataFiles.builder(table.spec())
                .withPath(location)
                .withFormat(FileFormat.PARQUET)
                .withFileSizeInBytes(content.length)
                .withMetrics(metrics())
                .build();
    }

    private Metrics metrics() {
        Map<Integer, Long> valueCounts = new HashMap<>();
        Map<Integer, Long> nullCounts = new HashMap<>();
        Map<Integer, ByteBuffer> lower = new HashMap<>();
        Map<Integer, ByteBuffer> upper = new HashMap<>();
        for (int i = 0; i < nulls.length; i++) {
            PrimitiveType type = schema.getType(i).asPrimitiveType();
            int id = type.getId().intValue();
            valueCounts.put(id, rows);
            nullCounts.put(id, nulls[i]);
            if (ranges.get(i).getCount() > 0) {
                lower.put(id, bound(type, ranges.get(i).getMin()));
                upper.put(id, bound(type, ranges.get(i).getMax()));
            }
        }
        return new Metrics(rows, null, valueCounts, nullCounts, null, lower, upper);
    }

    /** Follows appendix D of Iceberg's specification. */
    private static ByteBuffer bound(PrimitiveType type, long value) {
        if (type.getLogicalTypeAnnotation() instanceof DecimalLogicalTypeAnnotation) {
            return ByteBuffer.wrap(BigInteger.valueOf(value).toByteArray());
        }
        return type.getPrimitiveTypeName() == PrimitiveTypeName.INT32
                ? Conversions.toByteBuffer(Types.IntegerType.get(), Math.toIntExact(value))
                : Conversions.toByteBuffer(Types.LongType.get(), value);
    }
}
