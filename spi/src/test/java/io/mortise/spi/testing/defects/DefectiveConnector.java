// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.defects;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;

import javax.management.ObjectName;
import javax.management.StandardMBean;

/** The common base class of the defective sink and the defective source. */
abstract class DefectiveConnector implements Connector {
    private static final Logger LOG = Logger.getLogger(DefectiveConnector.class.getName());

    final MemoryDatabase system;
    final ConnectorDefect defect;

    DefectiveConnector(MemoryDatabase system, ConnectorDefect defect) {
        this.system = system;
        this.defect = defect;
    }

    final boolean has(ConnectorDefect one) {
        return defect == one;
    }

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public String description() {
        return "An in-memory database.";
    }

    @Override
    public List<Setting> settings() {
        Setting password = Setting.text("password", "The user's password.").need();
        return List.of(
                has(ConnectorDefect.SHOWS_ITS_PASSWORD) ? password : password.hidden(),
                Setting.text("url", "The URL of the database.").orElse("memory:"),
                Setting.flag("gather", "Buffers records until the next flush.").orElse("false"));
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        String url = settings.text("url");
        if (has(ConnectorDefect.FAILS_TO_VALIDATE)) {
            url = url.substring(url.indexOf(':')) + url;
        }
        return url.endsWith("memory:")
                ? List.of()
                : List.of(new SettingFault("url", "must be memory:"));
    }

    @Override
    public void test(TaskContext context) throws Exception {
        if (!has(ConnectorDefect.REACHES_WHAT_IS_AWAY)) {
            system.reach();
        }
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return settings.flag("gather") ? Guarantee.AT_LEAST_ONCE : Guarantee.EXACTLY_ONCE;
    }

    /** Triggers the defects that occur when a task starts. */
    final void begin(TaskContext context) throws Exception {
        String password = context.settings().text("password");
        switch (defect) {
            case NAMES_ITS_PASSWORD ->
                    throw new IllegalStateException("cannot log in with " + password);
            case LOGS_ITS_PASSWORD -> LOG.info(() -> "logs in with " + password);
            case LEAVES_A_THREAD -> {
                Thread thread = new Thread(() -> LockSupport.parkNanos(this, Long.MAX_VALUE));
                thread.setDaemon(true);
                thread.start();
            }
            case LEAVES_A_BEAN ->
                    ManagementFactory.getPlatformMBeanServer()
                            .registerMBean(
                                    new StandardMBean(() -> {}, Runnable.class),
                                    new ObjectName("kit:task=" + System.nanoTime()));
            default -> {}
        }
    }

    final Exception translated(RetriableException failure) {
        return has(ConnectorDefect.GIVES_UP) ? new IllegalStateException("no database") : failure;
    }
}
