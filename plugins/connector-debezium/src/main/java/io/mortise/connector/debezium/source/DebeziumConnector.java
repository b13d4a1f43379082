// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.Drivers;
import io.mortise.connector.debezium.mapping.SourceSettings;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import java.util.List;
import java.util.Locale;

/** The source connector for one kind of database. */
public final class DebeziumConnector implements SourceConnector {
    private final Database database;
    private final Drivers drivers;

    public DebeziumConnector(Database database, Drivers drivers) {
        this.database = database;
        this.drivers = drivers;
    }

    @Override
    public String name() {
        return database.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String description() {
        return "rows of " + database.title() + " and every change to them, captured by Debezium";
    }

    @Override
    public List<Setting> settings() {
        return SourceSettings.of(database);
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return SourceSettings.validate(database, settings);
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return SourceSettings.copiesNothing(settings)
                ? Guarantee.EXACTLY_ONCE
                : Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        SourceSettings.checkCertificates(database, context.settings());
        ClassLoader loader = drivers.loader(database);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            var settings =
                    SourceSettings.forDebezium(database, context.connector(), context.settings());
            List<String> faults = ConnectionCheck.faults(database, loader, settings);
            if (!faults.isEmpty()) {
                throw new IllegalStateException(String.join("; ", faults));
            }
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new DebeziumTask(database, drivers, context);
    }

    @Override
    public void requireLibraries(Settings settings) {
        var _ = drivers.loader(database);
    }
}
