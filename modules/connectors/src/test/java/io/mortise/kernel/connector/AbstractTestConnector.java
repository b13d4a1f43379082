// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;

import java.util.List;

/** The base of test connectors: no settings, exactly once, and a connection test that passes. */
public abstract class AbstractTestConnector implements Connector {
    private final String name;

    public AbstractTestConnector(String name) {
        this.name = name;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String description() {
        return "A connector for tests.";
    }

    @Override
    public List<Setting> settings() {
        return List.of();
    }

    @Override
    public void test(TaskContext context) {}

    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }
}
