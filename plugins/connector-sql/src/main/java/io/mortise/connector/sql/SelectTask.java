// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.RecordProcessor;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;

/** Runs a query without windows, which has at most one result for each record. */
final class SelectTask extends RecordProcessor {
    private final TaskContext context;
    private final SelectQuery query;
    private final String topic;

    SelectTask(TaskContext context) {
        super(context);
        this.context = context;
        this.query = new QueryPlanner(context.settings()).select();
        this.topic = context.settings().text(QuerySettings.OUTPUT_TOPIC);
    }

    @Override
    protected void process(SinkRecord record) {
        var row = new InputRow(record, query.fields());
        if (!Values.isTrue(query.where().evaluate(row))) {
            return;
        }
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
        context.output()
                .emit(
                        new SourceRecord(
                                topic,
                                -1,
                                record.timestampMillis(),
                                key,
                                copy ? record.value() : projection.value(row, types.omitted()),
                                copy ? record.headers() : types.headers(),
                                null));
    }
}
