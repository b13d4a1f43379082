// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.codec.Json;
import io.mortise.protocol.rocketmq.codec.JsonReader;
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

/** The consumer groups that there are, with their settings. Any thread. */
public final class Groups implements Registration {
    /** What mqadmin reads messages as; it needs no creating. */
    private static final String TOOLS = "TOOLS_CONSUMER";

    /** RocketMQ's measure is whether the first message is still in memory. */
    private static final long YOUNG_QUEUE_BYTES = 1L << 30;

    private final Settings limits;
    private final MemoryBudget memory;
    private final DefinitionTable<GroupSettings> table;
    private final Set<GroupId> creating = ConcurrentHashMap.newKeySet();
    private final List<Function<GroupId, CompletionStage<?>>> deletions =
            new CopyOnWriteArrayList<>();

    Groups(Definitions definitions, Settings limits, MemoryBudget memory) {
        this.memory = memory;
        this.limits = limits;
        this.table =
                new DefinitionTable<>(
                        definitions,
                        "group/",
                        text -> GroupSettings.of(JsonReader.object(text.getBytes(UTF_8))));
    }

    /**
     * Lets a client read in a group, which is created if it is new and the settings allow that.
     *
     * @throws RefusedException NOT_AUTHORIZED; UNKNOWN_RESOURCE: there is none; QUOTA_EXCEEDED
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

    /** As in RocketMQ, a new group reads such a queue whole: also what came before the group. */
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
                    "there are " + limits.maxGroups() + " groups already (maxSubscriptionGroups)");
        }
    }

    public boolean exists(GroupId group) {
        return creating.contains(group) || table.get(group.toString()) != null;
    }

    /** The defaults for one that does not exist. */
    public GroupSettings settings(GroupId group) {
        return Objects.requireNonNullElse(table.get(group.toString()), GroupSettings.DEFAULT);
    }

    /**
     * As {@link #settings}; refuses as NOT_AUTHORIZED while the group's consumption is switched
     * off.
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

    /** By name, in order. */
    public Map<String, GroupSettings> all(TenantId tenant) {
        return table.below(tenant + "/");
    }

    /** Creates or changes a group; completes once that is durable. */
    public CompletionStage<Void> configure(GroupId group, GroupSettings settings) {
        Names.checkGroup(group.name());
        if (!exists(group)) {
            checkRoom();
        }
        return table.put(group.toString(), Json.text(settings.json()));
    }

    /** Has {@code forget} drop what it keeps of each group that is deleted with its progress. */
    public void onDelete(Function<GroupId, CompletionStage<?>> forget) {
        deletions.add(forget);
    }

    /**
     * @param progress whether its offsets go, too
     * @return completes once that is durable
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
