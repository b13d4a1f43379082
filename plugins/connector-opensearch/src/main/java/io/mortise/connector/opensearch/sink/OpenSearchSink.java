// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.sink;

import io.mortise.connector.opensearch.client.Cluster;
import io.mortise.connector.opensearch.mapping.ActionMapper;
import io.mortise.connector.opensearch.mapping.SinkSettings;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import java.util.List;

/** A sink connector that writes records to indices and data streams. */
public final class OpenSearchSink implements SinkConnector {
    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Writes each record as a document to OpenSearch or Elasticsearch.";
    }

    @Override
    public List<Setting> settings() {
        return SinkSettings.all();
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return SinkSettings.faults(settings);
    }

    @Override
    public void test(TaskContext context) throws Exception {
        try (var cluster = new Cluster(context.settings())) {
            cluster.test();
        }
    }

    /** If documents are identified by key, the record with the highest offset must come last. */
    @Override
    public boolean needsOffsetOrder(Settings settings) {
        return SinkSettings.byKey(settings);
    }

    /** The offset is part of an id by position, and of the version of an insert. */
    @Override
    public RecordIdentity recordIdentity(Settings settings) {
        return SinkSettings.byKey(settings) && !SinkSettings.inserts(settings)
                ? RecordIdentity.OTHER
                : RecordIdentity.OFFSET;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new OpenSearchSinkTask(context);
    }

    /**
     * Documents that are written again after a failure have the same IDs, so the writes are
     * idempotent. A data stream that has rolled over in the meantime stores them twice.
     */
    @Override
    public Guarantee guarantee(Settings settings) {
        return SinkSettings.appends(settings) ? Guarantee.AT_LEAST_ONCE : Guarantee.EXACTLY_ONCE;
    }

    @Override
    public boolean needsJson(Settings settings) {
        return true;
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return SinkSettings.deletes(settings) ? RetainedClear.TOMBSTONE : RetainedClear.SKIP;
    }

    @Override
    public List<RecordPreview> preview(TaskContext context, List<SinkRecord> records) {
        var mapper = new ActionMapper(context.settings(), context::qualifiedTopic);
        return records.stream().map(mapper::preview).toList();
    }

    @Override
    public boolean replacesRows(Settings settings) {
        return SinkSettings.byKey(settings);
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
