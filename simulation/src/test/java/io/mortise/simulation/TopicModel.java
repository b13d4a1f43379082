// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topics.TopicSpec;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * Creates, changes and deletes the topic with one name, and checks that each leader has what was
 * acknowledged. One command is in flight at a time. If its outcome is unknown, the next leader
 * shows it.
 */
final class TopicModel {
    enum Policy {
        KEPT,
        RETAINED,
        COMPACTED
    }

    /** The facts about a topic that commands change. Its id is not known before its creation. */
    private record State(int partitions, String engine) {}

    private static final String ENGINE = "storage.engine";
    private static final String SEGMENT = "segment";
    private static final String MEMORY = "memory";
    private static final int MAX_PARTITIONS = 3;

    final String name;
    private final Policy policy;
    private final RandomGenerator random;
    private final Trace trace;
    private final boolean usesMemory;
    private final List<PartitionModel> partitions = new ArrayList<>();
    private @Nullable TopicId id;

    /** The acknowledged state, or null if the topic does not exist. */
    private @Nullable State state;

    /** The state after the command in flight; the same as {@link #state} if there is none. */
    private @Nullable State requested;

    private boolean commandInFlight;

    /** The term of the leader whose topic was checked last. */
    private long term = -1;

    TopicModel(String name, Policy policy, RandomGenerator random, Trace trace) {
        this.name = name;
        this.policy = policy;
        this.random = random;
        this.trace = trace;
        this.usesMemory = random.nextInt(5) == 0;
    }

    /** Checks the topic of the newest leader, before any client uses that leader. */
    void leaderChanged(NodeProcess leader) {
        BrokerTopic topic = leader.topics.find(TenantId.DEFAULT, name);
        State found =
                topic == null ? null : new State(topic.partitionCount(), topic.config(ENGINE));
        boolean expected =
                found == null
                        ? state == null || requested == null
                        : found.equals(state) || found.equals(requested);
        if (!expected || (topic != null && id != null && !id.equals(topic.id()))) {
            throw new Violation("%s has %s as %s, not %s".formatted(leader, name, found, state));
        }
        term = leader.term();
        adopt(found, topic);
    }

    private void adopt(@Nullable State next, @Nullable BrokerTopic topic) {
        state = next;
        requested = next;
        commandInFlight = false;
        id = next == null || topic == null ? null : topic.id();
        if (next == null) {
            partitions.clear();
        }
        while (next != null && partitions.size() < next.partitions()) {
            partitions.add(new PartitionModel(name + "-" + partitions.size(), policy));
        }
    }

    boolean exists() {
        return state != null;
    }

    /** Sends a random command to the newest leader, unless one is in flight. */
    void command(NodeProcess leader) {
        if (commandInFlight) {
            return;
        }
        commandInFlight = true;
        CompletionStage<?> outcome =
                state == null || id == null ? create(leader) : change(leader, id, state);
        trace.note("topic command", leader.term(), 0, name + " " + requested);
        outcome.whenComplete(
                (_, failure) -> {
                    trace.note("topic command ended", failure == null ? 1 : 0, 0, name);
                    if (failure == null && leader.term() == term) {
                        adopt(requested, leader.topics.find(TenantId.DEFAULT, name));
                    }
                });
    }

    private CompletionStage<?> create(NodeProcess leader) {
        var created = new State(1, usesMemory ? MEMORY : SEGMENT);
        requested = created;
        Map<String, String> configs = engineConfigs(created.engine());
        switch (policy) {
            case KEPT -> {}
            case RETAINED -> {
                configs.put("retention.records", Integer.toString(5 + random.nextInt(40)));
                configs.put("retention.ms", "30000");
                configs.put("segment.ms", "5000");
            }
            case COMPACTED -> {
                configs.put("cleanup.policy", "compact");
                configs.put("min.cleanable.dirty.ratio", "0.2");
                configs.put("max.compaction.lag.ms", "2000");
                configs.put("delete.retention.ms", "5000");
            }
        }
        // The others are tiered later, after their replicas have compacted separately.
        if (mayTier(leader) && random.nextInt(4) > 0) {
            configs.putAll(SimulatedBucket.topicConfigs(random));
        }
        return leader.topics.create(new TopicSpec(TenantId.DEFAULT, name, 1, configs, false));
    }

    private CompletionStage<?> change(NodeProcess leader, TopicId topicId, State current) {
        int choice = random.nextInt(6);
        if (choice == 0) {
            requested = null;
            return leader.topics.delete(topicId);
        }
        if (choice < 3 && current.partitions() < MAX_PARTITIONS) {
            requested = new State(current.partitions() + 1, current.engine());
            return leader.topics.addPartitions(topicId, current.partitions() + 1);
        }
        String engine =
                usesMemory ? MEMORY : random.nextBoolean() ? SEGMENT : NodeProcess.SECOND_ENGINE;
        requested = new State(current.partitions(), engine);
        if (!usesMemory && choice == 5) {
            return leader.topics.move(topicId, engine);
        }
        Map<String, String> configs = engineConfigs(engine);
        if (mayTier(leader)) {
            configs.putAll(SimulatedBucket.topicConfigs(random));
        }
        return leader.topics.alterConfig(topicId, new HashMap<>(configs));
    }

    private boolean mayTier(NodeProcess leader) {
        return leader.remote != null && !usesMemory;
    }

    /** In a cluster, every level of the segment engine must keep what it has acknowledged. */
    private Map<String, String> engineConfigs(String engine) {
        List<String> levels = List.of("MEMORY", "OS", "DISK");
        String level = levels.get(engine.equals(MEMORY) ? 0 : random.nextInt(levels.size()));
        return new HashMap<>(Map.of(ENGINE, engine, "durability", level));
    }

    /** Returns true unless the topic is stored in memory. */
    boolean isDurable() {
        return !usesMemory;
    }

    /** Returns the partitions whose creation is known to be committed. */
    List<PartitionModel> partitions() {
        return List.copyOf(partitions);
    }

    /** Returns a node's replica of a partition, or null if the node has none that is open. */
    @Nullable Partition replica(NodeProcess node, PartitionModel partition) {
        BrokerTopic topic = id == null ? null : node.topics.find(id);
        int index = partitions.indexOf(partition);
        if (topic == null || index < 0 || index >= topic.partitionCount()) {
            return null;
        }
        Partition replica = node.logs.find(topic.logId(index));
        return replica == null || replica.generations().isEmpty() ? null : replica;
    }

    /** Returns the partition if the node believes that it leads it, and null otherwise. */
    @Nullable Partition leader(NodeProcess node, PartitionModel partition) {
        Partition replica = replica(node, partition);
        return replica != null
                        && node.isActive()
                        && replica.topic().partition(replica.index()) != null
                ? replica
                : null;
    }
}
