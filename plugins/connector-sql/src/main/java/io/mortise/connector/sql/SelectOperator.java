// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import java.util.ArrayList;
import java.util.List;

/** Emits one result for each row. */
final class SelectOperator implements Operator {
    /** The limit on several results of one record together. */
    private static final int MAX_RECORD_BYTES = 16 << 20;

    private final SelectQuery query;
    private final ResultWriter writer;
    private final String topic;
    private long recordBytes;

    SelectOperator(Settings settings, SelectQuery query, ResultWriter writer) {
        this.query = query;
        this.writer = writer;
        this.topic = settings.text(QuerySettings.OUTPUT_TOPIC);
    }

    @Override
    public Runnable prepare(SinkRecord record, long timestampMillis, RowReader rows) {
        List<SourceRecord> results = new ArrayList<>();
        recordBytes = 0;
        rows.forEach(
                record,
                row -> {
                    results.add(result(row));
                    recordBytes += ResultWriter.sizeOf(results.getLast());
                    if (recordBytes > MAX_RECORD_BYTES && results.size() > 1) {
                        throw new IllegalArgumentException(
                                "the results of this record exceed "
                                        + (MAX_RECORD_BYTES >> 20)
                                        + " MB");
                    }
                });
        return results.isEmpty() ? () -> {} : () -> writer.emitAll(results);
    }

    private SourceRecord result(InputRow row) {
        SinkRecord record = row.record();
        Projection<InputRow> projection = query.projection();
        // A deletion must not become a row of NULLs.
        boolean copy =
                projection.copiesInput() || (record.value() == null && !query.copied().isEmpty());
        byte[] key = projection.key(row, record.key());
        if (copy && record.value() == null && record.key() != null && key == null) {
            throw new IllegalArgumentException(
                    QuerySettings.OUTPUT_KEY
                            + " is NULL for this tombstone, so it would delete nothing; compute it"
                            + " from key, or skip deletions with WHERE payload IS NOT NULL");
        }
        CopiedFields.Declaration types = query.copied().declare(row.types());
        List<Header> declared = projection.isBare() ? List.of() : types.headers();
        return new SourceRecord(
                topic,
                -1,
                record.timestampMillis(),
                key,
                copy ? record.value() : projection.value(row, types.omitted()),
                copy ? query.input().copiedHeaders(record) : declared,
                null);
    }
}
