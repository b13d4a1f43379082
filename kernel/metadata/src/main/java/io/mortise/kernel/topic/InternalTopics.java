// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import static io.mortise.kernel.topic.TopicConfigKey.DURABILITY;
import static io.mortise.kernel.topic.TopicConfigKey.MAX_MESSAGE_BYTES;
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
    /** The defaults that decide only where and how state is stored. */
    private static final List<TopicConfigKey> INHERITED =
            List.of(
                    STORAGE_ENGINE,
                    DURABILITY,
                    TopicConfigKey.SEGMENT_BYTES,
                    TopicConfigKey.SEGMENT_MS,
                    TopicConfigKey.MIN_CLEANABLE_DIRTY_RATIO,
                    TopicConfigKey.MIN_COMPACTION_LAG_MS,
                    TopicConfigKey.MAX_COMPACTION_LAG_MS);

    /** The limits whose built-in values the readers and writers of state rely on as a minimum. */
    private static final List<TopicConfigKey> INHERITED_IF_HIGHER =
            List.of(
                    MAX_MESSAGE_BYTES,
                    TopicConfigKey.RETENTION_MS,
                    TopicConfigKey.DELETE_RETENTION_MS);

    private InternalTopics() {}

    /** Returns those of the broker's defaults that apply to internal topics. */
    static Map<String, String> inherited(Map<String, String> defaults) {
        Map<String, String> inherited = new TreeMap<>(defaults);
        inherited.entrySet().removeIf(it -> !isSafe(TopicConfigKey.of(it.getKey()), it.getValue()));
        return inherited;
    }

    private static boolean isSafe(TopicConfigKey key, String value) {
        if (!INHERITED_IF_HIGHER.contains(key)) {
            return INHERITED.contains(key);
        }
        long limit = Long.parseLong(value);
        return limit < 0 || limit >= Long.parseLong(key.defaultValue);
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
