// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import io.mortise.connector.jdbc.mapping.SinkSettings;
import io.mortise.connector.jdbc.sink.JdbcSinkTask;
import io.mortise.connector.jdbc.sink.RowPreviews;
import io.mortise.drivers.Drivers;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import java.util.List;

/** Writes records to MySQL, MariaDB or PostgreSQL, in one transaction with their offsets. */
final class JdbcSinkConnector implements SinkConnector {
    private final Drivers drivers;

    JdbcSinkConnector(Drivers drivers) {
        this.drivers = drivers;
    }

    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Writes records from topics to tables in MySQL, MariaDB or PostgreSQL";
    }

    @Override
    public List<Setting> settings() {
        return SinkSettings.documented();
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return SinkSettings.faults(settings);
    }

    @Override
    public void test(TaskContext context) throws Exception {
        SinkSettings.of(context.settings()).connection().test(drivers);
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return true;
    }

    @Override
    public boolean acceptsReusedOffsets(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        // A task connects only when its topics exist, but a missing driver is reported at once.
        SinkSettings.of(context.settings()).connection().requireDriver(drivers);
        return new JdbcSinkTask(drivers, context);
    }

    @Override
    public boolean replacesRows(Settings settings) {
        SinkSettings sink = SinkSettings.of(settings);
        return sink.upsert() || sink.deleteEnabled();
    }

    @Override
    public boolean needsWholeTopics(Settings settings) {
        SinkSettings sink = SinkSettings.of(settings);
        return sink.upsert() && sink.keyMode() == SinkSettings.KeyMode.RECORD_VALUE;
    }

    @Override
    public boolean needsJson(Settings settings) {
        return true;
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return SinkSettings.of(settings).deleteEnabled()
                ? RetainedClear.TOMBSTONE
                : RetainedClear.SKIP;
    }

    @Override
    public List<RecordPreview> preview(TaskContext context, List<SinkRecord> records)
            throws RetriableException {
        return RowPreviews.of(drivers, context, records);
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }

    @Override
    public void requireLibraries(Settings settings) {
        SinkSettings.of(settings).connection().requireDriver(drivers);
    }
}
