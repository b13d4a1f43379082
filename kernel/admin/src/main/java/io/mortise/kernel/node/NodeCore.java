// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.DiskFileLayer;

/**
 * The components that a node of every role has.
 *
 * @param config the configuration at the start
 * @param files the data directory
 */
public record NodeCore(
        BrokerConfig config,
        PluginEnvironment environment,
        DiskFileLayer files,
        BrokerMemory memory,
        Listeners listeners,
        PluginHost plugins,
        Alarms alarms,
        NodeServices services,
        Closings closings) {}
