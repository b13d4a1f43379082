// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.PluginDefinitions;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import java.util.random.RandomGenerator;

/** The kernel services from which every plugin's context is built. */
public record PluginEnvironment(
        Clock clock,
        Scheduler scheduler,
        RandomGenerator random,
        BrokerMetrics metrics,
        Metadata metadata) {
    /** Returns the store in which a plugin persists the definitions that its clients declare. */
    public Definitions definitions(String plugin) {
        return new PluginDefinitions(metadata, plugin);
    }
}
