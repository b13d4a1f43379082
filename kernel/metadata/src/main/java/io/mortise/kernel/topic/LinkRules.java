// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import static io.mortise.kernel.partition.settings.LinkOwner.OWNER;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.TopicConfigured;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/** The rules for topics that a link owns. Has no state. */
public final class LinkRules {
    /**
     * The configs that a linked topic must set itself. After a crash, a log with a lower durability
     * could resume at other offsets than those of the source.
     */
    private static final Map<String, String> REQUIRED =
            Map.of(
                    TopicConfigKey.DURABILITY.key, "DISK",
                    TopicConfigKey.DELIVERY_DELAY_MS.key, "0");

    private LinkRules() {}

    /**
     * Returns the records that make the chosen topics of a link writable.
     *
     * @param delays returns the {@code delivery.delay.ms} for a topic, or null to leave it out
     */
    public static List<MetadataRecord> release(
            MetadataImage image, String owner, Function<TopicId, @Nullable Long> delays) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicEntry topic : image.topics().values()) {
            Long delayMillis = delays.apply(topic.id());
            if (owner.equals(topic.configs().get(OWNER)) && delayMillis != null) {
                Map<String, String> configs = new TreeMap<>(topic.configs());
                configs.remove(OWNER);
                configs.put(TopicConfigKey.DELIVERY_DELAY_MS.key, delayMillis.toString());
                records.add(new TopicConfigured(topic.id().uuid(), configs));
            }
        }
        return records;
    }

    /** Returns the given configs with those that make a link the owner. */
    static Map<String, String> owned(Map<String, String> configs, String owner) {
        Map<String, String> all = new HashMap<>(configs);
        all.putAll(REQUIRED);
        all.put(OWNER, owner);
        return all;
    }

    /** Refuses the request of a task whose link has been deleted, or for another link's topic. */
    static void checkClaim(MetadataImage image, String owner, @Nullable TopicEntry topic) {
        if (image.connectors().find(owner) == null) {
            throw new RefusedException(Reason.NOT_READY, "link '" + owner + "' has been deleted");
        }
        String present = topic == null ? null : LinkOwner.of(topic.configs());
        if (present != null && !present.equals(owner)) {
            throw new RefusedException(Reason.IN_USE, "it belongs to link '" + present + "'");
        }
    }

    /** Refuses a client's configs that would set, change or remove the owner. */
    static void checkRequest(Map<String, String> before, Map<String, @Nullable String> changes) {
        String wanted = Objects.requireNonNullElse(changes.get(OWNER), "").trim();
        if (changes.containsKey(OWNER) && !wanted.equals(before.getOrDefault(OWNER, ""))) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "topic config '%s' is set by a link, and removed by 'mortise link promote'"
                            .formatted(OWNER));
        }
    }

    /** Refuses a client's request for more partitions than the source has. */
    static void checkGrowth(@Nullable TopicEntry topic) {
        if (topic != null && LinkOwner.of(topic.configs()) != null) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "topic '%s' has the partitions of the source of link '%s'. Add them there"
                            .formatted(topic.name(), topic.configs().get(OWNER)));
        }
    }

    /** Refuses configs with which a linked topic could not keep the offsets of its source. */
    static void checkConfigs(TopicConfigs configs) {
        String owner = LinkOwner.of(configs.own());
        REQUIRED.forEach(
                (key, value) -> {
                    if (owner != null && !value.equals(configs.own().get(key))) {
                        throw TopicConfigKey.of(key)
                                .refused(
                                        configs.own().getOrDefault(key, "default"),
                                        value + ", while link '" + owner + "' writes the topic");
                    }
                });
    }
}
