// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.testing.stubs.TopicStub;
import io.mortise.spi.testing.stubs.TopicsStub;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** An in-memory registry of the topics of a single node. The topics have no logs. */
public final class MemoryTopics implements TopicsStub {
    private final Map<TopicId, MemoryTopic> all = new LinkedHashMap<>();

    private static final class MemoryTopic implements TopicStub {
        private final TopicId id = new TopicId(UUID.randomUUID());
        private final TopicSpec spec;
        private final Map<String, String> configs;

        MemoryTopic(TopicSpec spec) {
            this.spec = spec;
            this.configs = new HashMap<>(spec.configs());
        }

        @Override
        public TenantId tenant() {
            return spec.tenant();
        }

        @Override
        public TopicId id() {
            return id;
        }

        @Override
        public String name() {
            return spec.name();
        }

        @Override
        public boolean internal() {
            return spec.internal();
        }

        @Override
        public int partitionCount() {
            return spec.partitions();
        }

        @Override
        public @Nullable Partition partition(int index) {
            return null;
        }

        @Override
        public Durability durability() {
            return Durability.DISK;
        }

        @Override
        public Map<String, String> configs() {
            return Map.copyOf(configs);
        }

        @Override
        public String config(String key) {
            return configs.getOrDefault(key, "");
        }
    }

    @Override
    public @Nullable Topic find(TenantId tenant, String name) {
        for (MemoryTopic topic : all.values()) {
            if (topic.tenant().equals(tenant) && topic.name().equals(name)) {
                return topic;
            }
        }
        return null;
    }

    @Override
    public @Nullable Topic find(TopicId id) {
        return all.get(id);
    }

    @Override
    public Collection<Topic> all(TenantId tenant) {
        return all.values().stream()
                .filter(it -> it.tenant().equals(tenant))
                .map(Topic.class::cast)
                .toList();
    }

    @Override
    public CompletionStage<Topic> create(TopicSpec spec) {
        return validate(spec)
                .thenApply(
                        _ -> {
                            MemoryTopic topic = new MemoryTopic(spec);
                            all.put(topic.id, topic);
                            return topic;
                        });
    }

    @Override
    public CompletionStage<Void> validate(TopicSpec spec) {
        return find(spec.tenant(), spec.name()) == null
                ? CompletableFuture.completedFuture(null)
                : refused(Reason.TOPIC_EXISTS, spec.name());
    }

    private static <T> CompletionStage<T> refused(Reason reason, String message) {
        return CompletableFuture.failedFuture(new Refusal(reason, message).asException());
    }

    @Override
    public CompletionStage<Topic> createAutomatically(TenantId tenant, String name) {
        return create(new TopicSpec(tenant, name, defaultPartitions(), Map.of(), false));
    }

    @Override
    public CompletionStage<Void> delete(TopicId id) {
        return all.remove(id) == null
                ? refused(Reason.UNKNOWN_TOPIC, id.toString())
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> addPartitions(TopicId id, int total) {
        return refused(Reason.UNSUPPORTED, "MemoryTopics does not support adding partitions");
    }

    @Override
    public CompletionStage<Void> alterConfig(TopicId id, Map<String, @Nullable String> changes) {
        MemoryTopic topic = all.get(id);
        if (topic == null) {
            return refused(Reason.UNKNOWN_TOPIC, id.toString());
        }
        changes.forEach(
                (key, value) -> {
                    if (value == null) {
                        topic.configs.remove(key);
                    } else {
                        topic.configs.put(key, value);
                    }
                });
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> validateConfig(TopicId id, Map<String, @Nullable String> changes) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public int defaultPartitions() {
        return 4;
    }

    @Override
    public List<ConfigKey> configKeys() {
        return List.of();
    }

    @Override
    public Registration onChange(Executor executor, TopicListener listener) {
        return () -> {};
    }
}
