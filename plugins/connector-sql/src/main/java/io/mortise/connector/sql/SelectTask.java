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
        CopiedFields.Declaration types = query.copied().declare(row.types());
        context.output()
                .emit(
                        new SourceRecord(
                                topic,
                                -1,
                                record.timestampMillis(),
                                projection.key(row, record.key()),
                                copy ? record.value() : projection.value(row, types.omitted()),
                                copy ? record.headers() : types.headers(),
                                null));
    }
}
