// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import static io.mortise.kernel.topic.TopicConfigKey.CLEANUP_POLICY;
import static io.mortise.kernel.topic.TopicConfigKey.DELIVERY_DELAY_MS;
import static io.mortise.kernel.topic.TopicConfigKey.DURABILITY;
import static io.mortise.kernel.topic.TopicConfigKey.MAX_MESSAGE_BYTES;
import static io.mortise.kernel.topic.TopicConfigKey.RETENTION_BYTES;
import static io.mortise.kernel.topic.TopicConfigKey.RETENTION_RECORDS;
import static io.mortise.kernel.topic.TopicConfigKey.STORAGE_ENGINE;

import io.mortise.spi.Durability;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Protects internal topics from {@code topics.defaults}. Operators choose those defaults for
 * messages, whereas internal topics hold the state of sessions, queues, groups and connectors.
 */
final class InternalTopics {
    /** The defaults that would delete or delay state. */
    private static final List<TopicConfigKey> NOT_INHERITED =
            List.of(
                    RETENTION_BYTES,
                    RETENTION_RECORDS,
                    CLEANUP_POLICY,
                    DELIVERY_DELAY_MS,
                    TopicConfigKey.REMOTE_STORAGE_ENABLE);

    private InternalTopics() {}

    /** Returns those of the broker's defaults that apply to internal topics. */
    static Map<String, String> inherited(Map<String, String> defaults) {
        Map<String, String> inherited = new TreeMap<>(defaults);
        NOT_INHERITED.forEach(key -> inherited.remove(key.key));
        int builtInBytes = Integer.parseInt(MAX_MESSAGE_BYTES.defaultValue);
        inherited.computeIfPresent(
                MAX_MESSAGE_BYTES.key,
                (_, bytes) -> Integer.parseInt(bytes) < builtInBytes ? null : bytes);
        return inherited;
    }

    /**
     * Returns the configs of a new internal topic, with a durability and an engine that supports
     * it. A topic that names its engine is not changed.
     */
    static TopicConfigs withStorage(TopicConfigs configs, EngineCatalog catalog) {
        if (configs.own().containsKey(STORAGE_ENGINE.key)) {
            return configs;
        }
        Map<String, String> own = new TreeMap<>(configs.own());
        own.putIfAbsent(DURABILITY.key, DURABILITY.defaultValue);
        Durability needed = TopicConfigKey.durability(own.get(DURABILITY.key));
        Map<String, Set<Durability>> engines = catalog.engines();
        Set<Durability> ofDefault = engines.get(configs.inForce(STORAGE_ENGINE));
        if (ofDefault != null && !ofDefault.contains(needed)) {
            Optional<String> other = engineFor(needed, engines);
            if (other.isPresent()) {
                own.put(STORAGE_ENGINE.key, other.get());
            } else if (catalog.isComplete()) {
                // The broker was deliberately set up without persistence.
                own.put(DURABILITY.key, Durability.MEMORY.name());
            }
        }
        return new TopicConfigs(own, configs.defaults());
    }

    /** Returns an engine that supports the durability, preferably the built-in default. */
    private static Optional<String> engineFor(
            Durability needed, Map<String, Set<Durability>> engines) {
        return engines.entrySet().stream()
                .filter(engine -> engine.getValue().contains(needed))
                .map(Map.Entry::getKey)
                .min(
                        Comparator.comparing((String it) -> !it.equals(STORAGE_ENGINE.defaultValue))
                                .thenComparing(Comparator.naturalOrder()));
    }
}
