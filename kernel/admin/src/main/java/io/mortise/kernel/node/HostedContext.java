// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.metrics.LabelledMetrics;
import io.mortise.kernel.metrics.MeteredScope;
import io.mortise.kernel.plugin.PluginScheduler;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import java.util.random.RandomGenerator;

/**
 * The context that every kind of plugin receives. Its scheduler and metrics are closed with the
 * plugin's scope.
 */
public class HostedContext implements PluginContext {
    private final PluginScope scope;
    private final PluginEnvironment environment;
    private final PluginScheduler scheduler;
    private final Metrics metrics;

    /**
     * Creates the context.
     *
     * @param labels alternating names and values, which are added to all of the plugin's metrics
     */
    public HostedContext(PluginScope scope, PluginEnvironment environment, String... labels) {
        this.scope = scope;
        this.environment = environment;
        this.scheduler = scope.add(new PluginScheduler(environment.scheduler(), scope.loader()));
        MeteredScope own = scope.add(environment.metrics().scope());
        this.metrics = labels.length == 0 ? own : new LabelledMetrics(own, labels);
    }

    @Override
    public final String pluginId() {
        return scope.descriptor().id();
    }

    @Override
    public final PluginConfig config() {
        return scope.config();
    }

    @Override
    public final Clock clock() {
        return environment.clock();
    }

    @Override
    public final Scheduler scheduler() {
        return scheduler;
    }

    @Override
    public final RandomGenerator random() {
        return environment.random();
    }

    @Override
    public final Metrics metrics() {
        return metrics;
    }
}
