// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.lake.ConnectionSettings;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import java.util.ArrayList;
import java.util.List;

/** Appends records to an Iceberg table exactly once. */
final class IcebergSink implements SinkConnector {
    static final String TABLE = "table";
    static final String COLUMNS = "columns";
    static final String COMMIT_INTERVAL = "commit.interval.ms";
    static final String COMMIT_BYTES = "commit.max.bytes";

    private static final String GROUP = "Table";

    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Appends records to an Apache Iceberg table in S3.";
    }

    @Override
    public List<Setting> settings() {
        List<Setting> all = new ArrayList<>(CatalogSettings.ALL);
        all.addAll(
                ConnectionSettings.and(
                        Setting.text(TABLE, "NAMESPACE.NAME; both are created if they are missing.")
                                .need()
                                .in(GROUP),
                        Setting.text(
                                        COLUMNS,
                                        "Fields of the value, as in 'id:long, note:string'. Without"
                                                + " it, the column _value holds the whole value.")
                                .in(GROUP),
                        Setting.integer(COMMIT_INTERVAL, "How long a record waits for its commit.")
                                .between(0, 86_400_000)
                                .orElse("60000")
                                .in(GROUP),
                        Setting.integer(
                                        COMMIT_BYTES,
                                        "The uncompressed size that causes a commit. Rows wait on"
                                                + " the heap.")
                                .between(1, 256 << 20)
                                .orElse("16777216")
                                .in(GROUP)));
        all.add(
                Setting.integer("tasks.max", "One task writes the table.")
                        .between(1, 1)
                        .orElse("1")
                        .in(GROUP));
        return all;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(ConnectionSettings.faults(settings));
        faults.addAll(CatalogSettings.faults(settings));
        if (!settings.text(TABLE).matches("[\\w-]+(\\.[\\w-]+){1,8}")) {
            faults.add(
                    new SettingFault(TABLE, "must be NAMESPACE.NAME, of letters, digits, _ and -"));
        }
        try {
            RowMapping.parseColumns(settings);
        } catch (IllegalArgumentException e) {
            faults.add(new SettingFault(COLUMNS, String.valueOf(e.getMessage())));
        }
        return faults;
    }

    @Override
    public boolean needsJson(Settings settings) {
        return settings.has(COLUMNS);
    }

    @Override
    public void test(TaskContext context) throws RetriableException {
        try (var catalog = new CatalogConnection(context.settings())) {
            catalog.check(new RowMapping(context.settings()).schema());
        } catch (RuntimeException e) {
            throw CatalogConnection.translated(e);
        }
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
        return new IcebergSinkTask(context);
    }

    @Override
    public boolean needsOriginalTimestamps() {
        return true;
    }
}
