// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.broker.HeldMessages;

import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Derives the configs of a local topic from those of the remote topics that are copied to it. */
final class RemoteConfigs {
    /** The timestamp type is absent, because {@code LogAppendTime} would replace the originals. */
    private static final List<String> COPIED =
            List.of(
                    "cleanup.policy",
                    "delete.retention.ms",
                    "min.compaction.lag.ms",
                    "max.compaction.lag.ms",
                    "min.cleanable.dirty.ratio",
                    "max.message.bytes");

    /** The configs that the topics of a link take from their source. */
    static final List<String> LINKED =
            Stream.concat(
                            COPIED.stream(),
                            Stream.of(
                                    "retention.ms",
                                    "retention.bytes",
                                    "retention.records",
                                    "message.timestamp.type",
                                    "message.timestamp.before.max.ms",
                                    "message.timestamp.after.max.ms"))
                    .toList();

    private static final long UNLIMITED = -1;

    private RemoteConfigs() {}

    /**
     * Returns the configs that keep every record for as long as its remote topic does.
     *
     * @param all true to adopt the other configs too, if there is only one remote topic. The keys
     *     of several ones must not replace each other
     */
    static Map<String, String> of(Collection<Config> remote, boolean all) {
        Map<String, String> configs = new HashMap<>();
        for (String retention : List.of("retention.ms", "retention.bytes")) {
            remote.stream()
                    .map(it -> effective(it, retention))
                    .max(Long::compareUnsigned)
                    .ifPresent(it -> configs.put(retention, Long.toString(it)));
        }
        if (all && remote.size() == 1) {
            for (String name : COPIED) {
                ConfigEntry entry = remote.iterator().next().get(name);
                if (entry != null && entry.value() != null) {
                    configs.put(name, entry.value());
                }
            }
        }
        return configs;
    }

    /** Returns the configs for a linked topic, including those that are the remote defaults. */
    static Map<String, String> linked(Config remote, List<String> excluded) {
        Map<String, String> configs = new HashMap<>();
        // Only Mortise has this limit, and its local default must not apply to the copy.
        configs.put("retention.records", Long.toString(UNLIMITED));
        for (String name : LINKED) {
            ConfigEntry entry = remote.get(name);
            if (entry != null && entry.value() != null) {
                configs.put(name, entry.value());
            }
        }
        // Kafka takes any negative size as no limit.
        configs.computeIfPresent(
                "retention.bytes",
                (_, bytes) -> Long.toString(Math.max(UNLIMITED, Long.parseLong(bytes))));
        excluded.forEach(configs::remove);
        // Only Mortise has this config. The copy gets it at its promotion.
        ConfigEntry delay = remote.get(HeldMessages.DELAY_CONFIG);
        if (delay != null && delay.value() != null) {
            configs.put(HeldMessages.DELAY_CONFIG, delay.value());
        }
        return configs;
    }

    /** A topic that is only compacted ignores its retention. */
    private static long effective(Config topic, String retention) {
        ConfigEntry policy = topic.get("cleanup.policy");
        ConfigEntry limit = topic.get(retention);
        boolean deletes =
                policy == null || policy.value() == null || policy.value().contains("delete");
        return deletes && limit != null && limit.value() != null
                ? Math.max(UNLIMITED, Long.parseLong(limit.value()))
                : UNLIMITED;
    }
}
