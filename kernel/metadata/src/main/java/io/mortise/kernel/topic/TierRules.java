// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.topic;

import static io.mortise.kernel.topic.TopicConfigKey.REMOTE_STORAGE_ENABLE;

import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.function.Supplier;

/**
 * Refuses topic configs that tiered storage cannot honor, or that would lose records by accident.
 */
final class TierRules {
    private final EngineCatalog engines;
    private volatile Supplier<@Nullable String> obstacle = () -> "the broker has no object store";

    TierRules(EngineCatalog engines) {
        this.engines = engines;
    }

    void allowUnless(Supplier<@Nullable String> reason) {
        obstacle = reason;
    }

    void checkCreation(TopicConfigs configs, String engine, boolean internal) {
        if (!asksForTiering(configs)) {
            return;
        }
        String reason =
                internal
                        ? "internal topics are not tiered"
                        : isInMemory(engine)
                                ? "a topic in memory cannot be tiered"
                                : obstacle.get();
        if (reason != null) {
            throw REMOTE_STORAGE_ENABLE.refused("true", "false, because " + reason);
        }
    }

    void checkChange(TopicEntry topic, TopicConfigs before, TopicConfigs after, String engine) {
        if (!asksForTiering(before) || isInMemory(engine)) {
            checkCreation(after, engine, topic.internal());
        }
        if (!topic.hasRemoteRecords()) {
            return;
        }
        if (isInMemory(engine)) {
            throw TopicConfigKey.STORAGE_ENGINE.refused(
                    engine, "an engine on disk, because the topic has records in the object store");
        }
        if (before.isSet(REMOTE_STORAGE_ENABLE)
                && !after.isSet(REMOTE_STORAGE_ENABLE)
                && !after.tierSettings().discards()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    ("topic '%s' has records in the object store. To keep them and stop uploads,"
                         + " set remote.log.copy.disable=true. To delete them, set"
                         + " remote.storage.enable=false and remote.log.delete.on.disable=true")
                            .formatted(topic.name()));
        }
    }

    private static boolean asksForTiering(TopicConfigs configs) {
        return "true".equals(configs.own().get(REMOTE_STORAGE_ENABLE.key));
    }

    private boolean isInMemory(String engine) {
        Set<Durability> given = engines.engines().getOrDefault(engine, Set.of());
        return !given.contains(Durability.DISK) && !given.contains(Durability.OS);
    }
}
