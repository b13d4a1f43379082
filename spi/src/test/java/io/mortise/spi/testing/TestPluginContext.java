// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;

/** A plugin context for tests that uses the system clock. */
public record TestPluginContext(
        PluginConfig config,
        Clock clock,
        Scheduler scheduler,
        RandomGenerator random,
        TestMetrics metrics)
        implements PluginContext {
    public TestPluginContext(Scheduler scheduler) {
        this(
                new PluginConfig(Map.of()),
                new MachineClock(),
                scheduler,
                new Random(1),
                new TestMetrics());
    }

    @Override
    public String pluginId() {
        return "plugin-under-test";
    }

    private static final class MachineClock implements Clock {
        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }
}
