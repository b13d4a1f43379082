// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import static java.util.Objects.requireNonNull;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.apache.iceberg.Table;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Buffers rows on the heap, and commits them as one file when they are old or large enough. */
final class IcebergSinkTask implements SinkTask {
    private final TaskContext context;
    private final RowMapping mapping;
    private final boolean tolerant;
    private final long intervalNanos;
    private final long maxBytes;

    /** The offsets after the records that are buffered or rejected, but not yet committed. */
    private final Map<SinkPartition, Long> pending = new HashMap<>();

    private long pendingSinceNanos;
    private @Nullable DataFileBuilder rows;
    private @Nullable CatalogConnection catalog;
    private @Nullable TableCommitter committer;
    private @Nullable MessageType fileSchema;

    IcebergSinkTask(TaskContext context) {
        this.context = context;
        Settings settings = context.settings();
        mapping = new RowMapping(settings);
        tolerant = settings.text("errors.tolerance").equals("all");
        intervalNanos =
                TimeUnit.MILLISECONDS.toNanos(settings.integer(IcebergSink.COMMIT_INTERVAL));
        maxBytes = settings.integer(IcebergSink.COMMIT_BYTES);
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        stop();
        catalog = new CatalogConnection(context.settings());
        try {
            Table table = catalog.open(mapping.schema());
            fileSchema = mapping.fileSchema(table);
            committer = new TableCommitter(table, context.qualifiedName(), context.epoch());
            return committer.positions();
        } catch (RuntimeException e) {
            throw CatalogConnection.translated(e);
        }
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        if (pending.isEmpty()) {
            pendingSinceNanos = context.plugin().clock().nanoTime();
        }
        List<RejectedRecord> rejected = new ArrayList<>();
        for (SinkRecord record : records) {
            try {
                add(mapping.row(record));
            } catch (RecordMappingException e) {
                var invalid = new RejectedRecord(record, String.valueOf(e.getMessage()));
                if (!tolerant) {
                    commit();
                    throw new RejectedRecordException(invalid);
                }
                rejected.add(invalid);
            }
            pending.put(new SinkPartition(record.topic(), record.partition()), record.offset() + 1);
        }
        if (!rejected.isEmpty()) {
            rejections.add(rejected);
        }
        commitIfDue();
    }

    private void add(List<@Nullable Object> row) {
        if (rows == null) {
            rows = new DataFileBuilder(requireNonNull(fileSchema));
        }
        rows.add(row);
    }

    @Override
    public @Nullable Map<SinkPartition, Long> flush() throws Exception {
        commitIfDue();
        return pending.isEmpty() ? null : requireNonNull(committer).positions();
    }

    @Override
    public @Nullable Map<SinkPartition, Long> finish() throws Exception {
        commit();
        return null;
    }

    @Override
    public void moveTo(Map<SinkPartition, Long> positions) throws Exception {
        pending.putAll(positions);
        commit();
    }

    private void commitIfDue() throws IOException, RetriableException {
        if ((rows != null && rows.bytes() >= maxBytes)
                || context.plugin().clock().nanoTime() - pendingSinceNanos >= intervalNanos) {
            commit();
        }
    }

    private void commit() throws IOException, RetriableException {
        if (pending.isEmpty()) {
            return;
        }
        TableCommitter target = requireNonNull(committer);
        String name = "%d-%016x".formatted(context.epoch(), context.plugin().random().nextLong());
        try {
            target.commit(rows == null ? null : rows.upload(target.table(), name), pending);
        } catch (RuntimeException e) {
            throw CatalogConnection.translated(e);
        }
        rows = null;
        pending.clear();
    }

    @Override
    public void stop() {
        rows = null;
        pending.clear();
        committer = null;
        if (catalog != null) {
            catalog.close();
            catalog = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
