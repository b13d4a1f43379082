// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The topic names of one tenant. Immutable. */
public final class TenantTopics {
    static final TenantTopics EMPTY =
            new TenantTopics(PersistentMap.empty(), PersistentMap.empty(), 0);

    private final PersistentMap<String, TopicId> byName;
    private final PersistentMap<String, List<String>> byMetricName;
    private final int autoCreated;

    private TenantTopics(
            PersistentMap<String, TopicId> byName,
            PersistentMap<String, List<String>> byMetricName,
            int autoCreated) {
        this.byName = byName;
        this.byMetricName = byMetricName;
        this.autoCreated = autoCreated;
    }

    /** The topic of exactly that name, or null. */
    public @Nullable TopicId find(String name) {
        return byName.find(name);
    }

    /**
     * Returns an existing name that equals this one if {@code .} and {@code _} are treated as the
     * same character, or null. The result may be {@code name} itself.
     */
    public @Nullable String colliding(String name) {
        List<String> similar = byMetricName.find(metricName(name));
        return similar == null ? null : similar.getFirst();
    }

    /** Returns the ids of all topics, including internal ones. */
    public List<TopicId> ids() {
        return byName.values();
    }

    /** Returns the number of automatically created topics. */
    public int autoCreated() {
        return autoCreated;
    }

    TenantTopics with(TopicEntry topic) {
        return new TenantTopics(
                byName.with(topic.name(), topic.id()),
                index(topic.name(), true),
                autoCreated + (topic.autoCreated() ? 1 : 0));
    }

    TenantTopics without(TopicEntry topic) {
        return new TenantTopics(
                byName.without(topic.name()),
                index(topic.name(), false),
                autoCreated - (topic.autoCreated() ? 1 : 0));
    }

    /** Returns {@link #byMetricName} with a name added or removed. */
    private PersistentMap<String, List<String>> index(String name, boolean present) {
        String key = metricName(name);
        List<String> similar =
                new ArrayList<>(Objects.requireNonNullElse(byMetricName.find(key), List.of()));
        similar.remove(name);
        if (present) {
            similar.add(name);
        }
        return similar.isEmpty()
                ? byMetricName.without(key)
                : byMetricName.with(key, List.copyOf(similar));
    }

    private static String metricName(String name) {
        return name.replace('.', '_');
    }
}
