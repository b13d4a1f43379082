// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import io.mortise.spi.connector.Settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the {@code topic.creation.*} settings for the topics that a source writes to (KIP-158). */
final class TopicCreation {
    private static final String ALL = "topic.creation.";
    private static final String DEFAULT = ALL + "default.";
    private static final String PARTITIONS = "partitions";

    private TopicCreation() {}

    /**
     * Returns the configuration of a new topic, including {@code partitions}, or an empty map if no
     * {@code topic.creation.default.*} setting is given. The replication factor is omitted, because
     * the broker decides it.
     */
    static Map<String, String> of(Settings settings, String topic) {
        Map<String, String> standard = settings.below(DEFAULT);
        if (standard.isEmpty()) {
            return Map.of();
        }
        Map<String, String> config = new HashMap<>(standard);
        for (String group : settings.list(ALL + "groups")) {
            String prefix = ALL + group + ".";
            if (matches(settings.list(prefix + "include"), topic)
                    && !matches(settings.list(prefix + "exclude"), topic)) {
                config.putAll(settings.below(prefix));
                break;
            }
        }
        config.keySet().removeAll(List.of("include", "exclude", "replication.factor"));
        config.remove(PARTITIONS, "-1");
        return config;
    }

    private static boolean matches(List<String> expressions, String topic) {
        return expressions.stream().anyMatch(topic::matches);
    }
}
