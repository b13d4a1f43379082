// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import io.mortise.kernel.partition.settings.TierSettings;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.spi.Durability;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A topic's own configs, layered over the broker's defaults. Immutable.
 *
 * @param own the validated values that are set on the topic itself
 * @param defaults the validated values of {@code topics.defaults}
 */
record TopicConfigs(Map<String, String> own, Map<String, String> defaults) {
    TopicConfigs {
        own = Map.copyOf(own);
        defaults = Map.copyOf(defaults);
    }

    /** Validates every key and value, and returns the normalized values. */
    static Map<String, String> checked(Map<String, String> configs) {
        Map<String, String> checked = new TreeMap<>();
        configs.forEach((name, value) -> checked.put(name, TopicConfigKey.of(name).checked(value)));
        return checked;
    }

    /** Returns a copy with the changes applied. A null value resets a config to its default. */
    TopicConfigs with(Map<String, @Nullable String> changes) {
        Map<String, String> changed = new TreeMap<>(own);
        for (Map.Entry<String, @Nullable String> change : changes.entrySet()) {
            TopicConfigKey key = TopicConfigKey.of(change.getKey());
            String value = change.getValue();
            if (value == null) {
                changed.remove(key.key);
            } else {
                changed.put(key.key, key.checked(value));
            }
        }
        return new TopicConfigs(changed, defaults);
    }

    /**
     * Checks that the compaction lags are consistent.
     *
     * @throws RefusedException if the minimum exceeds the maximum
     */
    void checkCompaction() {
        String least = inForce(TopicConfigKey.MIN_COMPACTION_LAG_MS);
        String most = inForce(TopicConfigKey.MAX_COMPACTION_LAG_MS);
        if (Long.parseLong(least) > Long.parseLong(most)) {
            throw TopicConfigKey.MIN_COMPACTION_LAG_MS.refused(
                    least, "at most max.compaction.lag.ms, which is " + most);
        }
    }

    String inForce(TopicConfigKey key) {
        String value = own.get(key.key);
        return key.effective(
                value != null ? value : defaults.getOrDefault(key.key, key.defaultValue));
    }

    /**
     * Checks that the storage engine is usable for this topic.
     *
     * @throws RefusedException if the engine does not exist or does not support the durability
     */
    void checkEngine(String engine, Map<String, Set<Durability>> engines) {
        Set<Durability> given = engines.get(engine);
        if (given == null) {
            throw TopicConfigKey.STORAGE_ENGINE.refused(engine, names(engines.keySet()));
        }
        String level = inForce(TopicConfigKey.DURABILITY);
        if (!given.contains(TopicConfigKey.durability(level))) {
            throw TopicConfigKey.DURABILITY.refused(
                    level,
                    "the levels that the storage engine '"
                            + engine
                            + "' supports: "
                            + names(given));
        }
    }

    private static String names(Collection<?> values) {
        Set<String> names = new TreeSet<>();
        values.forEach(value -> names.add(value.toString()));
        return names.isEmpty() ? "none, no storage plugin is started" : String.join(", ", names);
    }

    boolean isSet(TopicConfigKey flag) {
        return Boolean.parseBoolean(inForce(flag));
    }

    /** Only the topic's own configs discard records, so a changed default never does. */
    TierSettings tierSettings() {
        return new TierSettings(
                isSet(TopicConfigKey.REMOTE_STORAGE_ENABLE)
                        && !isSet(TopicConfigKey.REMOTE_LOG_COPY_DISABLE),
                "false".equals(own.get(TopicConfigKey.REMOTE_STORAGE_ENABLE.key))
                        && "true".equals(own.get(TopicConfigKey.REMOTE_LOG_DELETE_ON_DISABLE.key)),
                localRetention(TopicConfigKey.LOCAL_RETENTION_MS, TopicConfigKey.RETENTION_MS),
                localRetention(
                        TopicConfigKey.LOCAL_RETENTION_BYTES, TopicConfigKey.RETENTION_BYTES),
                WritePath.MEMBERS);
    }

    /** Returns {@code write.path}, or {@code MEMBERS} if another config rules packs out. */
    WritePath writePath() {
        return tierSettings().uploads()
                        && !inForce(TopicConfigKey.CLEANUP_POLICY).contains("compact")
                        && !inForce(TopicConfigKey.STORAGE_ENGINE).equals("memory")
                ? WritePath.valueOf(inForce(TopicConfigKey.WRITE_PATH).toUpperCase(Locale.ROOT))
                : WritePath.MEMBERS;
    }

    /**
     * Explains a local retention that is longer than the topic's, which Kafka refuses, or returns
     * null.
     */
    @Nullable String retentionWarning(String topic) {
        if (!tierSettings().uploads()
                || !inForce(TopicConfigKey.CLEANUP_POLICY).contains("delete")) {
            return null;
        }
        String ofTime =
                retentionWarning(
                        topic, TopicConfigKey.LOCAL_RETENTION_MS, TopicConfigKey.RETENTION_MS);
        return ofTime != null
                ? ofTime
                : retentionWarning(
                        topic,
                        TopicConfigKey.LOCAL_RETENTION_BYTES,
                        TopicConfigKey.RETENTION_BYTES);
    }

    private @Nullable String retentionWarning(
            String topic, TopicConfigKey local, TopicConfigKey total) {
        long localLimit = localRetention(local, total);
        long totalLimit = Long.parseLong(inForce(total));
        return totalLimit < 0 || (localLimit >= 0 && localLimit <= totalLimit)
                ? null
                : "topic '%s' has %s=%d, but %s=%d deletes its records earlier, locally and in the object store"
                        .formatted(topic, local.key, localLimit, total.key, totalLimit);
    }

    private long localRetention(TopicConfigKey local, TopicConfigKey total) {
        return Long.parseLong(inForce(inForce(local).equals(local.defaultValue) ? total : local));
    }
}
