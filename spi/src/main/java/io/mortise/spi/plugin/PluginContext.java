// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.plugin;

import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.osgi.annotation.versioning.ProviderType;

import java.util.random.RandomGenerator;

/** The services that the kernel provides to every plugin. Methods may be called from any thread. */
@ProviderType
public interface PluginContext {
    /** Returns the id in the plugin's descriptor. */
    String pluginId();

    /**
     * Returns the plugin's section of mortise.yaml, validated against the descriptor's schema and
     * with defaults filled in.
     */
    PluginConfig config();

    Clock clock();

    /**
     * Returns the plugin's scheduler. Its tasks run with the plugin's class loader as the context
     * class loader, and are cancelled when the plugin stops.
     */
    Scheduler scheduler();

    /**
     * Returns a random number generator. It is cryptographically secure if the broker's own
     * generator is.
     */
    RandomGenerator random();

    Metrics metrics();
}
