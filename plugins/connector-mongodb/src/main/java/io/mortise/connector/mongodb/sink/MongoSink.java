// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.sink;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;

import io.mortise.connector.mongodb.client.Clients;
import io.mortise.connector.mongodb.client.Failures;
import io.mortise.connector.mongodb.mapping.DocumentMapper;
import io.mortise.connector.mongodb.mapping.SinkSettings;
import io.mortise.connector.mongodb.mapping.TimestampType;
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

/** The sink connector, which writes records to MongoDB collections. */
public final class MongoSink implements SinkConnector {
    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Writes records to MongoDB collections, one document per record.";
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
        String database = context.settings().text(SinkSettings.DATABASE);
        try (MongoClient client = Clients.open(context)) {
            client.getDatabase(database).listCollectionNames().first();
        } catch (MongoException e) {
            throw Failures.translated("cannot open the database", e);
        }
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new MongoSinkTask(context);
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return true;
    }

    @Override
    public boolean acceptsReusedOffsets(Settings settings) {
        return !SinkSettings.idsFromPositions(settings);
    }

    /**
     * Transactions provide exactly-once delivery on a replica set or sharded cluster. On a
     * standalone server, documents are rewritten idempotently under the same ids after a failure.
     */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    @Override
    public boolean replacesRows(Settings settings) {
        return SinkSettings.replaces(settings);
    }

    @Override
    public boolean needsWholeTopics(Settings settings) {
        return replacesRows(settings) && SinkSettings.idsFromFields(settings);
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
        return records.stream()
                .map(new DocumentMapper(context, TimestampType.DATE)::map)
                .map(WritePreviews::of)
                .toList();
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
