// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.codec.JsonReader;
import io.mortise.protocol.rocketmq.codec.JsonWriter;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** The registry of consumer groups and their settings. Thread-safe. */
public final class Groups implements Registration {
    /** The group that mqadmin uses to read messages. It does not need to be created. */
    private static final String TOOLS = "TOOLS_CONSUMER";

    /**
     * The size below which a queue counts as young. RocketMQ instead tests whether the first
     * message is still in memory.
     */
    private static final long YOUNG_QUEUE_BYTES = 1L << 30;

    private final RocketMqSettings limits;
    private final MemoryBudget memory;
    private final DefinitionTable<GroupSettings> table;
    private final Set<GroupId> creating = ConcurrentHashMap.newKeySet();
    private final List<Function<GroupId, CompletionStage<?>>> deletions =
            new CopyOnWriteArrayList<>();

    Groups(Definitions definitions, RocketMqSettings limits, MemoryBudget memory) {
        this.memory = memory;
        this.limits = limits;
        this.table =
                new DefinitionTable<>(
                        definitions,
                        "group/",
                        text -> GroupSettings.of(JsonReader.object(text.getBytes(UTF_8))));
    }

    /**
     * Authorizes a client to consume in a group, and creates the group if it is new and the
     * settings allow it.
     *
     * @throws RefusedException NOT_AUTHORIZED, UNKNOWN_RESOURCE if the group does not exist, or
     *     QUOTA_EXCEEDED
     */
    public GroupId admit(Caller caller, String name) {
        caller.require(Operation.READ, ResourceType.GROUP, Names.checkGroup(name));
        var group = new GroupId(caller.tenant(), name);
        if (!exists(group) && !name.equals(TOOLS)) {
            if (!limits.autoCreateGroups()) {
                throw unknown(name);
            }
            checkRoom();
            if (creating.add(group)) {
                table.putIfAbsent(group.toString(), "{}")
                        .whenComplete((_, _) -> creating.remove(group));
            }
        }
        return group;
    }

    public static RefusedException unknown(String name) {
        return new RefusedException(
                Reason.UNKNOWN_RESOURCE, "subscription group '" + name + "' does not exist");
    }

    /**
     * Returns true if the queue is small and still starts at offset 0. As in RocketMQ, a new group
     * reads such a queue from the beginning.
     */
    public static boolean young(Partition queue) {
        return queue.logStartOffset() == 0 && queue.sizeInBytes() < YOUNG_QUEUE_BYTES;
    }

    private void checkRoom() {
        Refusal refusal = memory.admit("a new consumer group");
        if (refusal != null) {
            throw refusal.asException();
        }
        if (table.size() + creating.size() >= limits.maxGroups()) {
            throw new RefusedException(
                    Reason.QUOTA_EXCEEDED,
                    "the limit of "
                            + limits.maxGroups()
                            + " consumer groups is reached (maxSubscriptionGroups)");
        }
    }

    public boolean exists(GroupId group) {
        return creating.contains(group) || table.get(group.toString()) != null;
    }

    /** Returns the group's settings, or the defaults if the group does not exist. */
    public GroupSettings settings(GroupId group) {
        return Objects.requireNonNullElse(table.get(group.toString()), GroupSettings.DEFAULT);
    }

    /**
     * Like {@link #settings}, but throws a NOT_AUTHORIZED refusal if consumption is disabled for
     * the group.
     */
    public GroupSettings requireConsuming(GroupId group) {
        GroupSettings settings = settings(group);
        if (!settings.consumeEnable()) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "consumeEnable of group '" + group.name() + "' is false");
        }
        return settings;
    }

    /** Returns the tenant's groups, sorted by name. */
    public Map<String, GroupSettings> all(TenantId tenant) {
        return table.below(tenant + "/");
    }

    /** Creates or updates a group. The stage completes when the change is durable. */
    public CompletionStage<Void> configure(GroupId group, GroupSettings settings) {
        Names.checkGroup(group.name());
        if (!exists(group)) {
            checkRoom();
        }
        return table.put(group.toString(), JsonWriter.text(settings.json()));
    }

    /**
     * Registers a callback that removes a group's state when the group is deleted together with its
     * offsets.
     */
    public void onDelete(Function<GroupId, CompletionStage<?>> forget) {
        deletions.add(forget);
    }

    /**
     * Deletes a group.
     *
     * @param progress whether to delete the group's offsets too
     * @return a stage that completes when the deletion is durable
     */
    public CompletionStage<Void> delete(GroupId group, boolean progress) {
        CompletionStage<?> forgotten = completedFuture(null);
        if (progress) {
            for (Function<GroupId, CompletionStage<?>> forget : deletions) {
                forgotten = forgotten.thenCompose(_ -> forget.apply(group));
            }
        }
        return forgotten.thenCompose(_ -> table.put(group.toString(), null));
    }

    @Override
    public void close() {
        table.close();
    }
}
