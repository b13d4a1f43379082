// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.mqtt.session;

import io.mortise.protocol.mqtt.codec.TopicSyntax;
import io.mortise.spi.broker.ShareStrategies;
import io.mortise.spi.broker.ShareStrategy;
import io.mortise.spi.plugin.PluginConfig;

import java.util.HashMap;
import java.util.Map;

/** Reads the strategies of shared subscriptions from the plugin's settings. */
final class StrategySettings {
    private static final String DEFAULT_KEY = "sharedStrategy";
    private static final String GROUPS_KEY = "sharedGroupStrategies";

    private StrategySettings() {}

    static ShareStrategies from(PluginConfig config) {
        Map<String, ShareStrategy> byGroup = new HashMap<>();
        for (String entry : config.text(GROUPS_KEY).split(",", -1)) {
            if (entry.isBlank()) {
                continue;
            }
            int equals = entry.lastIndexOf('=');
            String group = entry.substring(0, Math.max(equals, 0)).strip();
            if (!TopicSyntax.isName(group) || group.contains("/")) {
                throw invalid(GROUPS_KEY, entry, "GROUP=STRATEGY");
            }
            byGroup.put(group, strategy(GROUPS_KEY, entry.substring(equals + 1).strip()));
        }
        return new ShareStrategies(strategy(DEFAULT_KEY, config.text(DEFAULT_KEY)), byGroup);
    }

    private static ShareStrategy strategy(String key, String name) {
        return switch (name) {
            case "round_robin" -> ShareStrategy.ROUND_ROBIN;
            case "sticky" -> ShareStrategy.STICKY;
            case "hash_clientid" -> ShareStrategy.HASH_CLIENT_ID;
            case "hash_topic" -> ShareStrategy.HASH_ADDRESS;
            default -> throw invalid(key, name, "round_robin, sticky, hash_clientid or hash_topic");
        };
    }

    private static IllegalArgumentException invalid(String key, String value, String expected) {
        return new IllegalArgumentException(
                "protocol-mqtt: " + key + " has '" + value + "', but must have " + expected);
    }
}
