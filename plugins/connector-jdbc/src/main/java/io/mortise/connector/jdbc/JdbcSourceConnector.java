// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import io.mortise.connector.jdbc.mapping.SourceSettings;
import io.mortise.connector.jdbc.source.JdbcSourceTask;
import io.mortise.drivers.Drivers;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import java.util.List;

/** Polls MySQL, MariaDB or PostgreSQL for the rows of tables or of a query. */
final class JdbcSourceConnector implements SourceConnector {
    private final Drivers drivers;

    JdbcSourceConnector(Drivers drivers) {
        this.drivers = drivers;
    }

    @Override
    public String name() {
        return "source";
    }

    @Override
    public String description() {
        return "Reads the rows of tables or of a query from MySQL, MariaDB or PostgreSQL";
    }

    @Override
    public List<Setting> settings() {
        return SourceSettings.documented();
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return SourceSettings.faults(settings);
    }

    @Override
    public void test(TaskContext context) throws Exception {
        SourceSettings.of(context.settings()).connection().test(drivers);
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return settings.text("mode").equals("bulk")
                ? Guarantee.AT_LEAST_ONCE
                : Guarantee.EXACTLY_ONCE;
    }

    /** Uses the maximum unless a query is set: tables are not known until a task connects. */
    @Override
    public int tasks(Settings settings, int most) {
        return settings.has("query") ? 1 : most;
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new JdbcSourceTask(drivers, context);
    }

    @Override
    public void requireLibraries(Settings settings) {
        SourceSettings.of(settings).connection().requireDriver(drivers);
    }
}
