// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.kernel.cluster.group.SimulatedGroup;
import io.mortise.kernel.cluster.replication.ReplicationOptions;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.simulation.SimulatedNode.Fault;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.logging.LogRecord;
import java.util.random.RandomGenerator;

/**
 * One simulated run of a cluster of three nodes, determined by its seed. Clients work while faults
 * are injected. Then the faults stop, and the cluster must make progress, purge its log and have
 * equal replicas, also after a final power loss of all nodes.
 */
final class ClusterRun {
    /** Counters of rare events, so that a test can show that the runs reach them. */
    enum Event {
        FAILOVER,
        CRASH,
        DISK_ERROR,
        ACKNOWLEDGED_BATCH,
        DEDUPLICATED_RETRY,
        COMPACTED_RANGE,
        THINNED_RANGE,
        COPY,
        REPLACED_DISK,
        REMOVED_MEMBER,
        QUEUED_MESSAGE,
        COLD_READ,
        DELETED_OBJECT
    }

    private static final int STEPS = 500;
    private static final int MAX_SETTLING_TURNS = 200_000;
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long CALM_TICK = 200 * MILLISECOND;
    private static final long MAX_CALM_NANOS = 300 * SECOND;

    /** Errors that a member logs about a failing disk, besides those of a single node. */
    private static final List<String> DISK_ERRORS =
            List.of(
                    "Cannot apply entry ",
                    "Cannot store the copy ",
                    " is full, so topics ",
                    " to its new storage engine",
                    "Cannot move the older records of ",
                    " cannot force a log to disk",
                    "Cannot replay shard ",
                    "Cannot determine which directory");

    final Trace trace;
    private final RandomGenerator random;
    private final SimulatedGroup group;
    private final int size;
    private final SimulatedMembership membership;
    private final boolean changesMembers;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<TopicModel> topics = new ArrayList<>();
    private final Map<PartitionModel, PartitionClients> clients = new HashMap<>();
    private final Map<Event, Long> counts = new EnumMap<>(Event.class);
    private final @Nullable QueueClients queue;
    private final @Nullable SimulatedBucket bucket;
    private @Nullable NodeProcess newestLeader;

    /** The first failure in a callback, whose caller would only log it. */
    private @Nullable Throwable failure;

    private long nextId;
    private long acknowledgedStamp;

    ClusterRun(long seed, PlantedDefect defect, boolean fullTrace) {
        this.random = new SplittableRandom(seed);
        this.size = seed % 5 == 4 ? 5 : 3;
        this.trace = new Trace(fullTrace);
        this.group = new SimulatedGroup(size, 500L << random.nextInt(8), random);
        var options =
                new ReplicationOptions(
                        128 << random.nextInt(6),
                        1 + random.nextInt(6),
                        random.nextLong(100 * MILLISECOND, 3 * SECOND),
                        2_000 << random.nextInt(5),
                        10 * SECOND,
                        60 * SECOND,
                        5_000L << random.nextInt(10),
                        2_000,
                        5 * SECOND);
        this.bucket = seed < 0 ? new SimulatedBucket(random, trace, defect) : null;
        var setup = new NodeProcess.Setup(size, options, defect, bucket);
        for (int nodeId = 0; nodeId < size; nodeId++) {
            nodes.add(new SimulatedNode(nodeId, setup, group, nodes, random, trace));
        }
        this.membership = new SimulatedMembership(this, group, nodes);
        this.changesMembers = seed % 3 == 2;
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            TopicModel.Policy policy =
                    defect == PlantedDefect.MISSED_TOMBSTONE
                            ? TopicModel.Policy.COMPACTED
                            : pick(List.of(TopicModel.Policy.values()));
            topics.add(new TopicModel("t" + i, policy, random, trace));
        }
        this.queue = random.nextInt(4) == 0 ? new QueueClients(this, random) : null;
    }

    /**
     * Performs the run.
     *
     * @throws Violation if the cluster breaks a guarantee
     */
    void run() {
        try {
            runPhases();
        } finally {
            nodes.forEach(SimulatedNode::kill);
        }
    }

    private void runPhases() {
        runUntil("a leader is elected", this::isStable);
        topics.forEach(it -> it.command(leader()));
        runUntil("the topics exist", () -> topics.stream().allMatch(TopicModel::exists));
        if (queue != null) {
            queue.declare();
        }
        group.setLossy(true);
        for (int i = 0; i < STEPS; i++) {
            step();
        }
        group.setLossy(false);
        nodes.forEach(SimulatedNode::heal);
        if (bucket != null) {
            bucket.heal();
        }
        checkCalmCluster();
        nodes.forEach(it -> it.crash(true));
        checkCalmCluster();
        nodes.forEach(it -> counts.merge(Event.DISK_ERROR, (long) it.diskErrors(), Long::sum));
        nodes.forEach(it -> counts.merge(Event.COPY, (long) it.copies(), Long::sum));
        if (bucket != null) {
            Objects.requireNonNull(leader().remote).checkNoOrphans(this::await, false);
            counts.put(Event.DELETED_OBJECT, bucket.deletions());
        }
        nodes.forEach(SimulatedNode::stop);
        throwFailure();
    }

    Map<Event, Long> counts() {
        return counts;
    }

    // The phase with faults.

    private void step() {
        advance(random.nextLong(40 * MILLISECOND));
        if (bucket != null) {
            bucket.disturb();
        }
        int choice = random.nextInt(1_000);
        if (choice < 700) {
            write();
        } else if (choice < 860) {
            read();
        } else if (choice < 890) {
            if (newestLeader != null && newestLeader.isActive()) {
                pick(topics).command(newestLeader);
            }
        } else if (choice < 920) {
            advance(random.nextLong(4 * SECOND));
        } else if (choice < 950) {
            settle();
        } else {
            injectFault();
        }
        if (queue != null) {
            queue.act();
        }
        for (int turns = random.nextInt(40); turns > 0; turns--) {
            runOne();
        }
        reportFullDisks();
    }

    private void write() {
        List<NodeProcess> active = processes().stream().filter(NodeProcess::isActive).toList();
        TopicModel topic = pick(topics);
        if (!active.isEmpty() && !topic.partitions().isEmpty()) {
            clients(topic, pick(topic.partitions())).act(pick(active));
        }
    }

    private void read() {
        NodeProcess node = pick(nodes).process();
        TopicModel topic = pick(topics);
        if (node == null || topic.partitions().isEmpty()) {
            return;
        }
        PartitionModel model = pick(topic.partitions());
        Partition replica = topic.replica(node, model);
        if (replica != null) {
            model.observeReplica(replica);
            long from = random.nextLong(replica.highWatermark() + 1);
            new ReplicaReader(this, node, replica, model, from).read(1 + random.nextInt(8_000));
        }
    }

    private void injectFault() {
        SimulatedNode node =
                newestLeader != null && random.nextInt(3) == 0
                        ? nodes.get(newestLeader.nodeId)
                        : pick(nodes);
        if (changesMembers && random.nextInt(4) == 0) {
            membership.change(node, random.nextBoolean());
        }
        int steps = 1 + random.nextInt(25);
        switch (random.nextInt(16)) {
            case 0, 1 -> {
                trace.note("depose", group.term(), 0, "");
                group.depose();
            }
            case 2 -> crash(List.of(node), false);
            case 3, 4 -> crash(List.of(node), true);
            case 5 -> {
                boolean all = random.nextBoolean();
                crash(nodes.stream().filter(it -> all || !it.equals(node)).toList(), true);
            }
            case 6 -> {
                trace.note("stop", 0, 0, node);
                node.stop();
            }
            case 7 -> {
                long millis = random.nextLong(-60_000, 60_000);
                trace.note("clock jump", millis, 0, node);
                node.clock.jumpWallMillis(millis);
            }
            case 8, 9 -> node.inject(Fault.DISK_ERRORS, steps);
            case 10 -> node.inject(pick(List.of(Fault.DISK_FULL, Fault.DISK_SLOW)), steps);
            case 11 -> node.inject(Fault.WRITES_STALLED, 2 * steps);
            case 12 -> node.inject(Fault.PAUSED, steps);
            case 13, 14 -> {
                crash(List.of(node), true);
                node.inject(Fault.DOWN, 8 * steps);
            }
            default -> node.inject(Fault.ISOLATED, 2 * steps);
        }
    }

    private void crash(List<SimulatedNode> victims, boolean powerLoss) {
        for (SimulatedNode victim : victims) {
            count(Event.CRASH);
            victim.crash(powerLoss);
            if (random.nextBoolean()) {
                victim.inject(Fault.DOWN, random.nextInt(20));
            }
        }
    }

    /** Does what {@code ClusterNode} does with the reports of its peers. */
    private void reportFullDisks() {
        List<NodeProcess> running = processes();
        boolean full = running.stream().anyMatch(it -> !it.logs.fullDisks().isEmpty());
        running.forEach(it -> it.replicator.reportFullDisk(full ? "a disk is full" : null));
    }

    // The phase without faults.

    private void checkCalmCluster() {
        trace.note("calm", group.term(), group.commitIndex(), "");
        runUntil("the cluster has a leader and all nodes follow it", this::isStable);
        // A process that has seen a disk error may still end because of it.
        nodes.stream().filter(SimulatedNode::diskHasFailed).forEach(it -> it.crash(false));
        runUntil("the cluster has a leader and all nodes follow it", this::isStable);
        forEachPartition(this::checkProgress);
        if (queue != null) {
            queue.checkRemainingMessages();
        }
        checkPurge();
        runUntil("all nodes have applied all entries", this::isStable);
        requireEqual("metadata versions", it -> it.replicator.metadata().image().version());
        forEachPartition(this::checkReplicas);
    }

    private boolean isStable() {
        List<NodeProcess> running = processes();
        return running.size() == size
                && membership.isComplete()
                && newestLeader != null
                && newestLeader.isActive()
                && newestLeader.term() == group.term()
                && newestLeader.replicator.isIdle()
                && running.stream().allMatch(it -> it.replicator.status().leader() >= 0)
                && running.stream().map(it -> it.replicator.appliedIndex()).distinct().count() == 1;
    }

    private void checkProgress(TopicModel topic, PartitionModel model) {
        PartitionClients users = clients(topic, model);
        runUntil("the retries to " + model + " succeed", () -> users.flush(leader()));
        var acknowledged = new CompletableFuture<Boolean>();
        runUntil(
                model + " accepts a batch",
                () -> users.probe(leader(), () -> acknowledged.complete(true)));
        await(acknowledged);
    }

    private void checkPurge() {
        long applied = leader().replicator.appliedIndex();
        runUntil(
                "all nodes purge entry " + applied,
                () -> nodes.stream().allMatch(it -> group.firstIndex(it.nodeId) > applied));
    }

    private void checkReplicas(TopicModel topic, PartitionModel model) {
        for (NodeProcess node : processes()) {
            Partition replica = replica(topic, model, node);
            var reader = new ReplicaReader(this, node, replica, model, 0);
            runUntil(node + " serves " + model, () -> reader.read(30_000));
            long end = replica.logEndOffset();
            model.require(end == model.committedEnd(), node + " has a different end", end);
            reader.checkState();
        }
        requireEqual(
                "start offsets of " + model,
                it -> Math.max(model.volatileEnd(), replica(topic, model, it).logStartOffset()));
    }

    private static Partition replica(TopicModel topic, PartitionModel model, NodeProcess node) {
        Partition replica = topic.replica(node, model);
        if (replica == null) {
            throw new Violation(node + " has no open replica of " + model);
        }
        return replica;
    }

    private void requireEqual(String what, Function<NodeProcess, Long> value) {
        List<Long> values = processes().stream().map(value).toList();
        if (values.stream().distinct().count() > 1) {
            throw new Violation("the nodes have different " + what + ": " + values);
        }
    }

    private void forEachPartition(BiConsumer<TopicModel, PartitionModel> action) {
        for (TopicModel topic : topics) {
            topic.partitions().forEach(model -> action.accept(topic, model));
        }
    }

    // Running the nodes.

    /** Lets time pass until the condition holds while no task is left to run. */
    void runUntil(String what, BooleanSupplier condition) {
        for (long waited = 0; waited < MAX_CALM_NANOS; waited += CALM_TICK) {
            settle();
            if (condition.getAsBoolean()) {
                return;
            }
            settle();
            advance(CALM_TICK);
            reportFullDisks();
        }
        throw new Violation("without faults, it never happens that " + what);
    }

    <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        runUntil("a request completes", future::isDone);
        return future.join();
    }

    private void advance(long nanos) {
        for (SimulatedNode node : nodes) {
            node.clock.advanceNanos(nanos);
            node.nextStep();
        }
        if (changesMembers && newestLeader != null) {
            membership.step(newestLeader);
        }
    }

    private void settle() {
        for (int turns = 0; runOne(); turns++) {
            if (turns == MAX_SETTLING_TURNS) {
                throw new Violation("the cluster never runs out of tasks");
            }
        }
    }

    /** Runs one task of a node or one event of the group. Returns false if there is none. */
    private boolean runOne() {
        int choices = 2 * size; // the group acts as often as all nodes together
        int first = random.nextInt(choices);
        for (int i = 0; i < choices; i++) {
            int choice = (first + i) % choices;
            if (choice < size ? nodes.get(choice).runOne() : group.step()) {
                throwFailure();
                noticeNewLeader();
                return true;
            }
        }
        return false;
    }

    private void noticeNewLeader() {
        for (SimulatedNode node : nodes) {
            NodeProcess process = node.process();
            if (queue != null
                    && process != null
                    && process.replicator.role() == Replicator.Role.PASSIVE) {
                queue.follow(process);
            }
            if (process != null
                    && process.term() > (newestLeader == null ? -1 : newestLeader.term())) {
                trace.note("active", process.term(), process.replicator.appliedIndex(), node);
                count(Event.FAILOVER);
                newestLeader = process;
                topics.forEach(it -> it.leaderChanged(process));
                if (queue != null) {
                    queue.leaderChanged(process);
                }
            }
        }
    }

    private List<NodeProcess> processes() {
        return nodes.stream().map(SimulatedNode::process).filter(Objects::nonNull).toList();
    }

    private NodeProcess leader() {
        return Objects.requireNonNull(newestLeader);
    }

    private PartitionClients clients(TopicModel topic, PartitionModel model) {
        return clients.computeIfAbsent(
                model, _ -> new PartitionClients(this, topic, model, random));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    // Services for the clients.

    /** Returns the process that was activated in the highest term, which may be closed by now. */
    @Nullable NodeProcess newestLeader() {
        return newestLeader;
    }

    long nextId() {
        return nextId++;
    }

    void count(Event event) {
        counts.merge(event, 1L, Long::sum);
    }

    /** Takes an order stamp from an active node, as the broker does before it appends. */
    long issueStamp(NodeProcess node) {
        long stamp = node.services().order().stamp(List.of(), 0);
        if (node.equals(newestLeader)
                && node.term() == group.term()
                && stamp <= acknowledgedStamp) {
            throw new Violation(node + " issues an order stamp below an acknowledged one");
        }
        return stamp;
    }

    void acknowledged(long orderStamp) {
        count(Event.ACKNOWLEDGED_BATCH);
        acknowledgedStamp = Math.max(acknowledgedStamp, orderStamp);
    }

    /** Runs a client's callback, and keeps what it throws. */
    void guarded(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException | Error e) {
            failure = failure == null ? e : failure;
        }
    }

    /** Fails the run if a node has logged an error that no disk failure explains. */
    void logged(LogRecord record) {
        if (nodes.stream().anyMatch(SimulatedNode::isDying)) {
            return;
        }
        String message = record.getMessage();
        trace.note("logged", 0, 0, message + " " + Objects.toString(record.getThrown(), ""));
        boolean diskFailed = nodes.stream().anyMatch(SimulatedNode::diskHasFailed);
        boolean explained =
                diskFailed
                        && !LogWatch.isDefect(record.getThrown())
                        && DISK_ERRORS.stream().anyMatch(message::contains);
        // The replay of a queue's state fails if the node loses its leadership meanwhile.
        explained |= message.contains("its states are unavailable: NOT_LEADER");
        if (failure == null && !explained && LogWatch.unexpected(record, diskFailed, false)) {
            failure = new Violation("a node logged: " + message + ": " + record.getThrown());
            failure.initCause(record.getThrown());
        }
    }

    private void throwFailure() {
        switch (failure) {
            case null -> {}
            case Error error -> throw error;
            default -> throw new IllegalStateException(failure);
        }
    }
}
