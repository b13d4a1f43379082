// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Looks up and creates topics by their RocketMQ names. Reading or writing a group's retry and
 * dead-letter topics requires READ permission on the group. Thread-safe.
 */
public final class Catalog implements Registration {
    private final Topics topics;
    private final Names names;
    private final boolean autoCreate;
    private final DefinitionTable<TopicSettings> settings;

    Catalog(ProtocolContext context, Names names, boolean autoCreate) {
        this.topics = context.broker().topics();
        this.names = names;
        this.autoCreate = autoCreate;
        this.settings =
                new DefinitionTable<>(context.definitions(), "topic/", TopicSettings::parse);
    }

    /** Returns the topic, or null if it does not exist. Does not check authorization. */
    public @Nullable Topic find(TenantId tenant, String name) {
        return visible(topics.find(tenant, names.stored(name)));
    }

    /**
     * Checks authorization, then looks up the topic.
     *
     * @return the topic, or null if it does not exist
     * @throws RefusedException NOT_AUTHORIZED if the ACL rules or the topic's {@code perm} forbid
     *     the operation
     */
    public @Nullable Topic find(Caller caller, Operation operation, String name) {
        String stored = names.stored(name);
        String group = Names.groupOf(name);
        if (group != null && (operation == Operation.READ || operation == Operation.WRITE)) {
            caller.require(Operation.READ, ResourceType.GROUP, group);
        } else if (group != null) {
            caller.require(operation, ResourceType.GROUP, group);
        } else {
            caller.require(operation, ResourceType.TOPIC, stored);
        }
        Topic topic = visible(topics.find(caller.tenant(), stored));
        int needed =
                operation == Operation.READ
                        ? TopicSettings.READABLE
                        : operation == Operation.WRITE ? TopicSettings.WRITABLE : 0;
        if (topic != null && (settings(topic).permission() & needed) != needed) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "the perm of topic '%s' is %d, which forbids %s"
                            .formatted(
                                    name,
                                    settings(topic).permission(),
                                    operation == Operation.READ ? "reading" : "sending"));
        }
        return topic;
    }

    /**
     * Returns a check for a request that waits for messages. It throws a {@link RefusedException}
     * once the caller may no longer read the group or the topic. It does not keep the request in
     * memory.
     */
    public Runnable consumingCheck(Caller caller, GroupId group, String topic) {
        return () -> {
            caller.require(Operation.READ, ResourceType.GROUP, group.name());
            var _ = find(caller, Operation.READ, topic);
        };
    }

    /** Returns true if the {@code perm} of one of a tenant's topics forbids reading or sending. */
    public boolean restrictsAnyTopic(TenantId tenant) {
        int both = TopicSettings.READABLE | TopicSettings.WRITABLE;
        return topics.all(tenant).stream()
                .anyMatch(it -> (settings(it).permission() & both) != both);
    }

    private static @Nullable Topic visible(@Nullable Topic topic) {
        return topic == null || topic.internal() ? null : topic;
    }

    /**
     * Like {@link #find(Caller, Operation, String)}, but throws UNKNOWN_TOPIC if the topic does not
     * exist.
     */
    public Topic require(Caller caller, Operation operation, String name) {
        Topic topic = find(caller, operation, name);
        if (topic == null) {
            throw unknown(name);
        }
        return topic;
    }

    public static RefusedException unknown(String name) {
        return new RefusedException(Reason.UNKNOWN_TOPIC, "topic '" + name + "' does not exist");
    }

    /**
     * Returns the partition for a queue id. Throws a refusal if it does not exist or is not open.
     */
    public static Partition partition(Topic topic, int queueId) {
        checkQueue(topic, queueId);
        Partition partition = topic.partition(queueId);
        if (partition == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "queue " + queueId + " of topic '" + topic.name() + "' is not open");
        }
        return partition;
    }

    /** Throws an INVALID_REQUEST refusal unless the topic has a queue with this id. */
    public static void checkQueue(Topic topic, int queueId) {
        checkQueue(topic, queueId, topic.partitionCount());
    }

    /** Throws an INVALID_REQUEST refusal unless the id is from 0 to {@code queues - 1}. */
    static void checkQueue(Topic topic, int queueId, int queues) {
        if (queueId < 0 || queueId >= queues) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "topic '%s' has queue ids 0 to %d; queue id %d is out of range"
                            .formatted(topic.name(), queues - 1, queueId));
        }
    }

    /** Returns the topics that the caller may describe, sorted by their RocketMQ names. */
    public Map<String, Topic> all(Caller caller) {
        Map<String, Topic> all = new TreeMap<>();
        for (Topic topic : topics.all(caller.tenant())) {
            String name = topic.internal() ? null : names.rocketMqName(topic.name());
            String group = name == null ? null : Names.groupOf(name);
            if (name != null
                    && (group == null
                            ? caller.sees(ResourceType.TOPIC, topic.name())
                            : caller.sees(ResourceType.GROUP, group))) {
                all.put(name, topic);
            }
        }
        return all;
    }

    /**
     * Creates a topic on first use, if the settings and ACL rules allow it. Call {@link
     * #find(Caller, Operation, String)} first. Retry and dead-letter topics get one queue, even at
     * the tenant's quota of partitions.
     *
     * @return a stage that completes when the topic's queues are open
     */
    public CompletionStage<Topic> createAutomatically(Caller caller, String name) {
        String stored = names.stored(name);
        if (Names.groupOf(name) != null) {
            return create(caller.tenant(), name, 1, topics::createFromReserve);
        } else if (!autoCreate) {
            throw unknown(name);
        }
        requireCreating(caller, name);
        return topics.createAutomatically(caller.tenant(), stored, true)
                .thenCompose(Catalog::opened);
    }

    /** Returns true if the plugin's settings and the rules allow {@link #createAutomatically}. */
    public boolean mayCreateAutomatically(Caller caller, String name) {
        return Names.groupOf(name) != null
                || (autoCreate
                        && (caller.mayOnCluster(Operation.CREATE)
                                || caller.may(
                                        Operation.CREATE, ResourceType.TOPIC, names.stored(name))));
    }

    /** Throws a refusal unless the caller is authorized to create a topic with this name. */
    public void requireCreating(Caller caller, String name) {
        if (!caller.mayOnCluster(Operation.CREATE)) {
            caller.require(Operation.CREATE, ResourceType.TOPIC, names.stored(name));
        }
    }

    /**
     * Creates a topic unless it exists. The caller must check authorization.
     *
     * @return a stage that completes when the topic's queues are open
     */
    public CompletionStage<Topic> create(TenantId tenant, String name, int queues) {
        return create(tenant, name, queues, topics::create);
    }

    private CompletionStage<Topic> create(
            TenantId tenant,
            String name,
            int queues,
            Function<Topics.TopicSpec, CompletionStage<Topic>> creation) {
        Topic there = find(tenant, name);
        if (there != null) {
            return opened(there);
        }
        return creation.apply(
                        new Topics.TopicSpec(
                                tenant, names.stored(name), queues, Map.of(), false, true))
                .exceptionallyCompose(
                        failure -> {
                            Topic madeMeanwhile = find(tenant, name);
                            return madeMeanwhile == null
                                    ? CompletableFuture.failedFuture(failure)
                                    : completedFuture(madeMeanwhile);
                        })
                .thenCompose(Catalog::opened);
    }

    private static CompletionStage<Topic> opened(Topic topic) {
        return topic.opened().thenApply(_ -> topic);
    }

    public TopicSettings settings(Topic topic) {
        TopicSettings own = settings.size() == 0 ? null : settings.get(topic.id().toString());
        return own == null ? TopicSettings.DEFAULT : own;
    }

    /** Stores a topic's settings. The stage completes when they are durable. */
    public CompletionStage<Void> configure(Topic topic, TopicSettings wanted) {
        return settings.put(
                topic.id().toString(), wanted.equals(TopicSettings.DEFAULT) ? null : wanted.text());
    }

    @Override
    public void close() {
        settings.close();
    }
}
