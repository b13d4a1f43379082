// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.connector.ConnectorTasks;
import io.mortise.kernel.connector.LocalTasks;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.TaskLauncher;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.TaskPlacement;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides on the active node where the tasks of each connector run. It places a generation once,
 * when that starts. To move tasks, it has their generation renewed. Thread-safe; no method blocks.
 */
public final class ConnectorPool implements TaskLauncher, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorPool.class);
    private static final long REVIEW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Nodes connect together after a failover, and the first must not get all tasks. */
    private static final long GATHER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The time without a change after which the loads are balanced. */
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The wait before an alarm or a fall-back, in which nodes can restart or start a plugin. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The pool as the admin API shows it. */
    public record View(
            boolean exists, boolean fallBack, List<NodeView> nodes, List<String> waiting) {}

    /** A node with the number of tasks of each of its connectors. */
    public record NodeView(int id, Map<String, Integer> tasks) {}

    /** The current generation of a connector that need not run on the active node. */
    private final class Job {
        final TaskGroup group;
        final boolean together;
        final long sinceNanos = clock.nanoTime();

        /** The node of each task; empty if the tasks wait or run on the active node. */
        List<PoolNode> plan = List.of();

        /** The tasks of {@link #plan}, or null. */
        @Nullable RemoteTasks tasks;

        /** The nodes that have received tasks from other nodes that are still connected. */
        Set<PoolNode> onTrial = Set.of();

        /** The nodes on which the tasks have failed after such a move. */
        Set<PoolNode> avoided = new HashSet<>();

        boolean local;
        boolean renewing;

        /** Why the tasks wait, or an empty string if they do not or are about to start. */
        volatile String obstacle = "";

        Job(TaskGroup group, boolean together) {
            this.group = group;
            this.together = together;
        }

        String name() {
            return group.definition().name();
        }

        boolean hasFailed() {
            return tasks != null && tasks.status().state() == State.FAILED;
        }
    }

    private final Metadata metadata;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Registration reviewing;
    private final AtomicBoolean reviewDue = new AtomicBoolean();
    private final AtomicLong writeBytes = new AtomicLong();

    // Guarded by this.
    private final SequencedMap<Integer, PoolNode> nodes = new TreeMap<>();
    private final Map<String, Job> jobs = new TreeMap<>();
    private final Set<String> fallingBack = new HashSet<>();
    private String lastDeparture = "";
    private long lastAssignment;
    private long changedNanos;
    private long firstJoinedNanos;

    public ConnectorPool(Metadata metadata, Scheduler scheduler, Clock clock) {
        this.metadata = metadata;
        this.scheduler = scheduler;
        this.clock = clock;
        this.reviewing = scheduler.repeat(this::review, REVIEW_NANOS);
    }

    /** See {@link io.mortise.kernel.node.NodeService#serve}. */
    public void serve(int nodeId, NodeStream stream, Runnable flush) {
        var node = new PoolNode(nodeId, stream, flush, clock, this::reviewSoon);
        stream.on(
                Op.TASK,
                TaskFrame::read,
                (frame, reply) -> {
                    TaskMessage request = frame.value(TaskMessage.class);
                    reply.sendWhenDone(
                            request instanceof TaskMessage.Join
                                    ? join(node, stream)
                                    : node.handle(frame.assignment(), request, frame.data()));
                });
        stream.onClose(
                () -> {
                    leave(node);
                    node.closed();
                });
    }

    private CompletionStage<TaskFrame> join(PoolNode node, NodeStream stream) {
        return PoolDefinition.update(metadata, it -> it == null ? new PoolDefinition(false) : it)
                .thenApplyAsync(
                        _ -> {
                            if (!stream.isClosed()) {
                                add(node);
                            }
                            return TaskFrame.answer(true);
                        },
                        stream.loop());
    }

    private synchronized void add(PoolNode node) {
        changedNanos = clock.nanoTime();
        if (nodes.isEmpty()) {
            firstJoinedNanos = changedNanos;
        }
        nodes.put(node.id(), node);
        LOG.info("Node {} has joined the connector pool", node.id());
    }

    private synchronized void leave(PoolNode node) {
        if (nodes.remove(node.id(), node)) {
            changedNanos = clock.nanoTime();
            jobs.values().forEach(job -> job.avoided.remove(node));
            List<String> running =
                    jobs.values().stream()
                            .filter(job -> job.plan.contains(node) && !job.group.isClosed())
                            .map(Job::name)
                            .toList();
            lastDeparture =
                    "Node %d has left the pool while it ran %s"
                            .formatted(
                                    node.id(),
                                    running.isEmpty()
                                            ? "no connector"
                                            : String.join(", ", running));
            LOG.info("{}", lastDeparture);
        }
    }

    /** Starts a generation where it belongs, or returns tasks that wait for a node. */
    @Override
    public ConnectorTasks start(TaskGroup group) {
        TaskPlacement placement = group.placement();
        ConnectorTasks elsewhere =
                placement == TaskPlacement.ACTIVE_NODE
                        ? null
                        : place(new Job(group, placement == TaskPlacement.ONE_NODE));
        return elsewhere == null ? new LocalTasks(group) : elsewhere;
    }

    /** Returns null if the tasks belong on the active node. */
    private synchronized @Nullable ConnectorTasks place(Job job) {
        Job previous = jobs.put(job.name(), job);
        List<PoolNode> former = List.of();
        if (previous != null && previous.group.definition().equals(job.group.definition())) {
            former = previous.plan;
            job.avoided = previous.avoided;
        }
        changedNanos = clock.nanoTime();
        PoolDefinition pool = PoolDefinition.find(metadata.image());
        SequencedMap<PoolNode, Integer> candidates = pool == null ? null : candidates(job, loads());
        if (candidates != null && !candidates.isEmpty()) {
            job.plan = TaskPlan.of(job.group.count(), job.together, candidates, former);
            if (!former.isEmpty() && candidates.keySet().containsAll(former)) {
                job.onTrial = new HashSet<>(job.plan);
                former.forEach(job.onTrial::remove);
            }
            fallingBack.remove(job.name());
            job.tasks = assign(job);
            return job.tasks;
        }
        job.local = pool == null || (pool.fallBack() && fallingBack.contains(job.name()));
        return job.local ? null : new Waiting(job);
    }

    private RemoteTasks assign(Job job) {
        Map<PoolNode, List<Integer>> shares = new LinkedHashMap<>();
        for (int task = 0; task < job.plan.size(); task++) {
            shares.computeIfAbsent(job.plan.get(task), _ -> new ArrayList<>()).add(task);
        }
        List<Assignment> assignments = new ArrayList<>();
        shares.forEach(
                (node, tasks) -> {
                    var assignment =
                            new Assignment(++lastAssignment, node, job.group, tasks, writeBytes);
                    assignments.add(assignment);
                    node.start(
                            assignment,
                            new TaskMessage.Start(
                                    job.name(), job.together ? List.of() : tasks, job.plan.size()));
                    LOG.info(
                            "Connector {}: tasks {} start on node {}",
                            job.name(),
                            tasks,
                            node.id());
                });
        return new RemoteTasks(job.group, assignments);
    }

    private Map<PoolNode, Integer> loads() {
        Map<PoolNode, Integer> loads = new HashMap<>();
        jobs.values().forEach(job -> job.plan.forEach(it -> loads.merge(it, 1, Integer::sum)));
        return loads;
    }

    /**
     * Returns the nodes that can run a job, with the tasks of the other jobs, or null while that is
     * being found out.
     */
    private @Nullable SequencedMap<PoolNode, Integer> candidates(
            Job job, Map<PoolNode, Integer> loads) {
        boolean known = nodes.isEmpty() || clock.nanoTime() - firstJoinedNanos >= GATHER_NANOS;
        SequencedMap<PoolNode, Integer> candidates = new LinkedHashMap<>();
        for (PoolNode node : nodes.values()) {
            String obstacle = node.obstacle(job.group);
            if (obstacle == null) {
                candidates.put(
                        node, loads.getOrDefault(node, 0) - Collections.frequency(job.plan, node));
            }
            known &= !PoolNode.UNKNOWN.equals(obstacle);
        }
        if (!job.avoided.containsAll(candidates.keySet())) {
            candidates.keySet().removeAll(job.avoided);
        }
        return known ? candidates : null;
    }

    private void reviewSoon() {
        if (reviewDue.compareAndSet(false, true)) {
            scheduler.execute(this::review);
        }
    }

    private synchronized void review() {
        reviewDue.set(false);
        MetadataImage image = metadata.image();
        Predicate<String> defined = name -> image.connectors().find(name) != null;
        jobs.values()
                .removeIf(
                        job ->
                                job.group.isClosed()
                                        && (!job.renewing
                                                || clock.nanoTime() - changedNanos > CALM_NANOS));
        fallingBack.removeIf(defined.negate());
        nodes.values().forEach(node -> node.retainVerdicts(defined));
        PoolDefinition pool = PoolDefinition.find(image);
        Map<PoolNode, Integer> loads = loads();
        // The busiest node gives up a task first, so that no other node has to make up for it.
        List<Job> busiestFirst =
                jobs.values().stream()
                        .sorted(
                                Comparator.comparingInt(
                                        job ->
                                                -job.plan.stream()
                                                        .mapToInt(it -> loads.getOrDefault(it, 0))
                                                        .max()
                                                        .orElse(0)))
                        .toList();
        for (Job job : busiestFirst) {
            if (!job.renewing && (pool == null ? !job.local : mustMove(job, pool, loads))) {
                job.renewing = true;
                changedNanos = clock.nanoTime();
                job.group.divideAnew();
            }
        }
    }

    private boolean mustMove(Job job, PoolDefinition pool, Map<PoolNode, Integer> loads) {
        SequencedMap<PoolNode, Integer> candidates = candidates(job, loads);
        if (candidates == null) {
            return false;
        } else if (!job.plan.isEmpty()) {
            return job.hasFailed()
                    ? mustReturn(job)
                    : isCalm()
                            && candidates.keySet().containsAll(job.plan)
                            && !TaskPlan.of(job.plan.size(), job.together, candidates, job.plan)
                                    .equals(job.plan);
        } else if (!candidates.isEmpty()) {
            return true;
        } else if (job.local && pool.fallBack()) {
            fallingBack.add(job.name());
            return false;
        } else if (job.local) {
            return true;
        }
        explain(job);
        if (pool.fallBack() && clock.nanoTime() - job.sinceNanos > PATIENCE_NANOS) {
            LOG.warn("Connector {} falls back to the active node", job.name());
            fallingBack.add(job.name());
            return true;
        }
        return false;
    }

    /** Undoes a move after which the tasks have failed, since their new node may lack memory. */
    private static boolean mustReturn(Job job) {
        boolean moved = job.avoided.addAll(job.onTrial);
        if (moved) {
            LOG.warn("Connector {} has failed after a move, which is undone", job.name());
        }
        return moved;
    }

    /** While a generation is renewed, its tasks are missing from the loads. */
    private boolean isCalm() {
        return clock.nanoTime() - changedNanos > CALM_NANOS
                && jobs.values().stream().noneMatch(it -> it.renewing);
    }

    private void explain(Job job) {
        if (nodes.isEmpty() && clock.nanoTime() - job.sinceNanos < CALM_NANOS) {
            return; // After a failover, the nodes are about to connect.
        }
        String obstacle =
                nodes.isEmpty()
                        ? "no node with the role 'connectors' is connected. Start one, or see"
                                + " 'mortise connector pool --help'"
                                + (lastDeparture.isEmpty() ? "" : ". " + lastDeparture)
                        : nodes.values().stream()
                                .map(
                                        it ->
                                                "node %d cannot run it: %s"
                                                        .formatted(it.id(), it.obstacle(job.group)))
                                .collect(Collectors.joining("; "));
        if (!obstacle.equals(job.obstacle)) {
            LOG.warn("Connector {} waits, because {}", job.name(), obstacle);
        }
        job.obstacle = obstacle;
    }

    /** Describes the connectors that no node can run. */
    @Override
    public synchronized List<String> waiting() {
        return jobs.values().stream()
                .filter(it -> !it.obstacle.isEmpty() && !it.group.isClosed())
                .filter(it -> clock.nanoTime() - it.sinceNanos > PATIENCE_NANOS)
                .map(it -> "connector '%s' waits, because %s".formatted(it.name(), it.obstacle))
                .toList();
    }

    public synchronized View view() {
        PoolDefinition pool = PoolDefinition.find(metadata.image());
        List<NodeView> views = new ArrayList<>();
        for (PoolNode node : nodes.values()) {
            Map<String, Integer> tasks = new TreeMap<>();
            jobs.values().stream()
                    .filter(job -> !job.group.isClosed() && job.plan.contains(node))
                    .forEach(job -> tasks.put(job.name(), Collections.frequency(job.plan, node)));
            views.add(new NodeView(node.id(), tasks));
        }
        return new View(pool != null, pool != null && pool.fallBack(), views, waiting());
    }

    /** Changes the pool's setting. The stage is refused if there is no pool. */
    public CompletionStage<?> setFallBack(boolean fallBack) {
        return PoolDefinition.update(
                metadata,
                pool -> {
                    if (pool == null) {
                        throw new RefusedException(
                                Reason.UNKNOWN_RESOURCE,
                                "the cluster has no connector pool. The first node with the role"
                                        + " 'connectors' creates it");
                    }
                    return new PoolDefinition(fallBack);
                });
    }

    /** Removes the pool, which returns all tasks to the active node. */
    public CompletionStage<?> remove() {
        List<Integer> connected = view().nodes().stream().map(NodeView::id).toList();
        if (!connected.isEmpty()) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "the nodes %s have the role 'connectors'. First stop them, or remove that role"
                            .formatted(connected));
        }
        return PoolDefinition.update(metadata, _ -> null);
    }

    @Override
    public void close() {
        reviewing.close();
    }

    /** The tasks of a connector that has no node. */
    private record Waiting(Job job) implements ConnectorTasks {
        @Override
        public void end() {
            job.group.close();
        }

        @Override
        public ConnectorStatus status() {
            String obstacle = job.obstacle;
            return ConnectorStatus.idle(
                    obstacle.isEmpty() ? State.RETRYING : State.UNASSIGNED, obstacle);
        }

        @Override
        public void replay() {
            throw new RefusedException(
                    Reason.NOT_READY, "connector " + job.name() + " does not run: see its status");
        }
    }
}
