// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.topic;

import static io.mortise.kernel.topic.TopicConfigKey.REMOTE_STORAGE_ENABLE;

import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Refuses topic configs that tiered storage cannot honor, or that would lose records by accident.
 */
final class TierRules {
    private final EngineCatalog engines;
    private final Metadata metadata;
    private final Predicate<TopicId> usesPacks;
    private volatile Supplier<@Nullable String> obstacle = () -> "the broker has no object store";

    TierRules(EngineCatalog engines, Metadata metadata, Predicate<TopicId> usesPacks) {
        this.metadata = metadata;
        this.usesPacks = usesPacks;
        this.engines = engines;
    }

    void allowUnless(Supplier<@Nullable String> reason) {
        obstacle = reason;
    }

    void checkCreation(TopicConfigs configs, String engine, boolean internal) {
        checkTiering(configs, engine, internal);
        checkWritePath(configs, engine);
        checkJournal(configs);
    }

    private void checkJournal(TopicConfigs configs) {
        if (asksForJournal(configs)
                && JournalGroup.all(metadata.image()).stream().noneMatch(JournalGroup::isActive)) {
            throw TopicConfigKey.WRITE_PATH.refused(
                    "journal", "members or store, because the cluster has no journal group");
        }
    }

    private static boolean asksForJournal(TopicConfigs configs) {
        return "journal".equals(configs.own().get(TopicConfigKey.WRITE_PATH.key));
    }

    private void checkWritePath(TopicConfigs configs, String engine) {
        String path = configs.own().get(TopicConfigKey.WRITE_PATH.key);
        if (path != null && !path.equals("members") && !uploads(configs, engine)) {
            throw TopicConfigKey.WRITE_PATH.refused(
                    path,
                    "members, unless the topic has remote.storage.enable=true,"
                            + " remote.log.copy.disable=false and an engine on disk");
        }
    }

    private boolean uploads(TopicConfigs configs, String engine) {
        return configs.tierSettings().uploads() && !isInMemory(engine);
    }

    private void checkTiering(TopicConfigs configs, String engine, boolean internal) {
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
            checkTiering(after, engine, topic.internal());
        }
        if (!uploads(after, engine)
                && (before.tierSettings().uploads() || isInMemory(engine))
                && usesPacks.test(topic.id())) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "topic '%s' must keep uploading while it has records in packs. First set write.path=members, and run 'mortise remote sync' until its packedBytes are 0"
                            .formatted(topic.name()));
        }
        checkWritePath(after, engine);
        if (!asksForJournal(before)) {
            checkJournal(after);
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
