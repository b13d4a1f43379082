// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.protocol.kafka.mapping.TopicNames;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * The dead-letter configs of a share group. They have the names of KIP-1191, but this plugin
 * validates and applies them, so they are not passed to Kafka's coordinator.
 *
 * @param copiesRecords whether a dead letter includes the key, value and headers of its record
 */
public record DeadLetterTopic(String name, boolean copiesRecords) {
    public static final String NAME_CONFIG = "errors.deadletterqueue.topic.name";
    private static final String COPY_CONFIG = "errors.deadletterqueue.copy.record.enable";

    /** Adds the definitions of these configs to a copy of {@code base}. */
    public static ConfigDef define(ConfigDef base) {
        return new ConfigDef(base)
                .define(
                        NAME_CONFIG,
                        ConfigDef.Type.STRING,
                        "",
                        DeadLetterTopic::validateName,
                        ConfigDef.Importance.MEDIUM,
                        "The topic that receives a record for each one that the share group rejects"
                                + " or delivers too often. Empty for none.")
                .define(
                        COPY_CONFIG,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        ConfigDef.Importance.MEDIUM,
                        "Whether a dead letter includes the key, value and headers of the original"
                                + " record.");
    }

    private static void validateName(String config, Object value) {
        String name = (String) value;
        if (!name.isEmpty() && (!TopicNames.legal(name) || name.startsWith("__"))) {
            throw new ConfigException(
                    config, value, "must be a topic name that does not start with __");
        }
    }

    /** Returns true for the name of a dead-letter config. */
    public static boolean isConfig(String name) {
        return name.equals(NAME_CONFIG) || name.equals(COPY_CONFIG);
    }

    /** Returns true if setting a config names a dead-letter topic or has records copied to it. */
    public static boolean enables(String config, @Nullable String value) {
        String text = value == null ? "" : value.trim();
        return config.equals(COPY_CONFIG)
                ? Boolean.parseBoolean(text)
                : config.equals(NAME_CONFIG) && !text.isEmpty();
    }

    /** Reads a group's configs. Returns null if they name no dead-letter topic. */
    public static @Nullable DeadLetterTopic of(Map<String, String> configs) {
        String name = configs.getOrDefault(NAME_CONFIG, "").trim();
        return name.isEmpty()
                ? null
                : new DeadLetterTopic(name, Boolean.parseBoolean(configs.get(COPY_CONFIG)));
    }

    /** Returns a group's configs without the dead-letter configs. */
    public static Map<String, String> otherConfigs(Map<String, String> configs) {
        Map<String, String> others = new HashMap<>(configs);
        others.keySet().removeIf(DeadLetterTopic::isConfig);
        return others;
    }
}
