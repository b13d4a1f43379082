// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders;

import org.apache.kafka.connect.connector.Connector;

import java.util.Map;

/**
 * A user's definition of a hosted connector.
 *
 * @param plugin the plugin that contains the connector class
 * @param others the plugins to search for converters, transforms and predicates that its own plugin
 *     lacks
 * @param config the configuration that is passed to Kafka Connect's classes
 */
public record Definition(
        String name,
        ConnectPlugin plugin,
        Class<? extends Connector> type,
        PluginFolders others,
        Map<String, String> config) {
    public Definition {
        config = Map.copyOf(config);
    }

    Connector instance() throws ReflectiveOperationException {
        return type.getConstructor().newInstance();
    }

    /** Returns true if records that fail are skipped ({@code errors.tolerance=all}). */
    boolean tolerant() {
        return "all".equalsIgnoreCase(config.get("errors.tolerance"));
    }
}
