// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Emits one result for each row. */
final class SelectOperator implements Operator {
    /** The limit on several results of one record together. */
    private static final int MAX_RECORD_BYTES = 16 << 20;

    private static final String UNKNOWN_KEY_WARNING =
            "a tombstone was dropped, so the results of the deleted record remain: "
                    + QuerySettings.OUTPUT_KEY
                    + " needs an element of UNNEST or the payload, which a tombstone lacks. Compute"
                    + " it from key, or skip deletions with WHERE payload IS NOT NULL";

    private final TaskContext context;
    private final SelectQuery query;
    private final ResultWriter writer;
    private final String topic;
    private long recordBytes;

    SelectOperator(TaskContext context, SelectQuery query, ResultWriter writer) {
        this.context = context;
        this.query = query;
        this.writer = writer;
        this.topic = context.settings().text(QuerySettings.OUTPUT_TOPIC);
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
        InputRow deletion = rows.deletion(record);
        if (deletion != null) {
            return prepareDeletion(deletion);
        }
        return results.isEmpty() ? () -> {} : () -> writer.emitAll(results);
    }

    /**
     * Passes on a tombstone that has no elements for UNNEST. If the keys of its results are
     * unknown, the input's key is no substitute: it could be the key of another record's result.
     */
    private Runnable prepareDeletion(InputRow row) {
        SinkRecord record = row.record();
        byte[] key = deletedKey(row);
        if (key == null) {
            return () -> context.output().warn(UNKNOWN_KEY_WARNING);
        }
        var tombstone =
                new SourceRecord(
                        topic,
                        -1,
                        record.timestampMillis(),
                        key,
                        null,
                        query.input().copiedHeaders(record),
                        null);
        return () -> writer.emit(tombstone);
    }

    private byte @Nullable [] deletedKey(InputRow row) {
        try {
            return query.keyVariesByRow() ? null : query.projection().key(row, row.record().key());
        } catch (IllegalArgumentException needsPayload) {
            return null;
        }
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
        Header delay = InputDelay.headerOf(record);
        if (delay != null) {
            declared = new ArrayList<>(declared);
            declared.add(delay);
        }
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
