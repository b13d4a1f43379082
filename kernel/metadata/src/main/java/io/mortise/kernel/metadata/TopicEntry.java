// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A topic in the metadata image.
 *
 * @param autoCreated true if it was created on first use, and so counts against the tenant's limit
 * @param configs the configs that are set on this topic itself
 * @param generations the storage engines that it has used, in order and without gaps; empty for a
 *     topic that predates generations, which has a single one on its configured engine
 * @param moveGeneration the generation for which a move was last requested, or {@link #NO_MOVE}
 * @param partitions the partitions in order, starting at 0
 * @param roots the roots of the partitions that have been tiered
 */
public record TopicEntry(
        TopicId id,
        TenantId tenant,
        String name,
        boolean internal,
        boolean autoCreated,
        Map<String, String> configs,
        List<GenerationEntry> generations,
        int moveGeneration,
        List<PartitionEntry> partitions,
        PersistentMap<Integer, RemoteRoot> roots) {
    public static final int NO_MOVE = -1;

    public TopicEntry {
        configs = Map.copyOf(configs);
        generations = List.copyOf(generations);
        partitions = List.copyOf(partitions);
    }

    TopicEntry withConfigs(Map<String, String> changed) {
        return with(changed, generations, moveGeneration, partitions, roots);
    }

    /** Returns the same topic with other values for the components that can change. */
    private TopicEntry with(
            Map<String, String> configs,
            List<GenerationEntry> generations,
            int moveGeneration,
            List<PartitionEntry> partitions,
            PersistentMap<Integer, RemoteRoot> roots) {
        return new TopicEntry(
                id,
                tenant,
                name,
                internal,
                autoCreated,
                configs,
                generations,
                moveGeneration,
                partitions,
                roots);
    }

    TopicEntry withGeneration(GenerationEntry generation) {
        if (generation.number() != generations.size()) {
            throw new IllegalStateException(
                    "cannot add generation "
                            + generation.number()
                            + " to topic "
                            + name
                            + "; the next generation must be "
                            + generations.size());
        }
        List<GenerationEntry> changed = new ArrayList<>(generations);
        changed.add(generation);
        return with(configs, changed, moveGeneration, partitions, roots);
    }

    TopicEntry withMove(int generation) {
        return with(configs, generations, generation, partitions, roots);
    }

    /** Returns the number of the generation that should receive appends. */
    public int generation() {
        return Math.max(0, generations.size() - 1);
    }

    /** Returns true if a move was requested, and the topic has not changed its engine since. */
    public boolean movesRecords() {
        return moveGeneration == generation();
    }

    TopicEntry withPartition(PartitionEntry partition) {
        if (partition.partition() > partitions.size()) {
            throw new IllegalStateException(
                    "cannot add partition "
                            + partition.partition()
                            + " to topic "
                            + name
                            + "; the next partition must be "
                            + partitions.size());
        }
        List<PartitionEntry> changed = new ArrayList<>(partitions);
        if (partition.partition() == partitions.size()) {
            changed.add(partition);
        } else {
            changed.set(partition.partition(), partition);
        }
        return with(configs, generations, moveGeneration, changed, roots);
    }

    /** Returns the id of each partition's log. */
    public List<LogId> logIds() {
        return partitions.stream()
                .map(it -> new LogId(tenant, id, it.partition(), it.shard()))
                .toList();
    }

    public RemoteRoot root(int partition) {
        RemoteRoot root = roots.isEmpty() ? null : roots.find(partition);
        return root == null ? RemoteRoot.NONE : root;
    }

    /** Returns true if a partition has records in the object store. */
    public boolean hasRemoteRecords() {
        return roots.values().stream().anyMatch(RemoteRoot::hasRecords);
    }

    TopicEntry withRoot(int partition, RemoteRoot root) {
        return with(configs, generations, moveGeneration, partitions, roots.with(partition, root));
    }
}
