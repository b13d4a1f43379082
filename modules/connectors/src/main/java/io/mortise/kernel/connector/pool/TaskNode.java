// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.connector.ConnectorHost;
import io.mortise.kernel.connector.ConnectorServices;
import io.mortise.kernel.connector.ConnectorTasks;
import io.mortise.kernel.connector.LocalTasks;
import io.mortise.kernel.connector.PluginCall;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.settings.SecretReferences;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs the tasks that the active node assigns to a node with the role {@code connectors}. They stop
 * when the stream closes on which they were assigned. Thread-safe.
 */
public final class TaskNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TaskNode.class);
    private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** An unchanged report is repeated, because the active node may have reopened a partition. */
    private static final int REPEAT_REPORTS = 20;

    private static final TaskFrame DONE = TaskFrame.answer(true);

    /** The tasks of one connector that were assigned to this node. */
    private static final class Share {
        final NodeStream stream;
        final long id;
        final TaskMessage.Start command;
        final RemoteBackend backend;
        final CompletableFuture<TaskFrame> started = new CompletableFuture<>();
        volatile @Nullable LocalTasks tasks;

        // Confined to the reporting.
        TaskMessage.@Nullable Report reported;
        int unchanged;

        Share(NodeStream stream, long id, TaskMessage.Start command, Topics topics) {
            this.stream = stream;
            this.id = id;
            this.command = command;
            this.backend = new RemoteBackend(stream, id, topics);
        }
    }

    private final Metadata metadata;
    private final ConnectorServices services;
    private final Scheduler scheduler;
    private final BooleanSupplier serving;
    private final ConnectorHost host;
    private final Registration reporting;
    private final Map<String, Share> shares = new ConcurrentHashMap<>();

    /** The stream on which this node has yet to join the pool. */
    private final AtomicReference<@Nullable NodeStream> unjoined = new AtomicReference<>();

    private volatile String lastProblem = "";

    /**
     * Creates the node. See {@code ConnectorRuntime} for the other arguments.
     *
     * @param serving true while the node's plugins can take tasks
     */
    public TaskNode(
            Metadata metadata,
            ConnectorServices services,
            SecretReferences secrets,
            Function<String, @Nullable String> absence,
            BooleanSupplier serving) {
        this.metadata = metadata;
        this.services = services;
        this.scheduler = services.scheduler();
        this.serving = serving;
        this.host =
                new ConnectorHost(metadata, services, secrets, absence, (name, _) -> tasks(name));
        this.reporting = scheduler.repeat(this::report, REPORT_NANOS);
    }

    /** Returns the registry of plugins. */
    public ConnectorHost host() {
        return host;
    }

    /** See {@link io.mortise.kernel.node.NodeService#connected}. */
    public void connected(NodeStream stream) {
        stream.on(
                Op.TASK,
                TaskFrame::read,
                (frame, reply) -> reply.sendWhenDone(handle(stream, frame)));
        stream.onClose(
                () ->
                        shares.values().stream()
                                .filter(it -> it.stream.equals(stream))
                                .forEach(this::abort));
        unjoined.set(stream);
    }

    private CompletionStage<TaskFrame> handle(NodeStream stream, TaskFrame frame) {
        return switch (frame.value(TaskMessage.class)) {
            case TaskMessage.Check it -> inBackground(() -> check(stream, it));
            case TaskMessage.Start it ->
                    start(new Share(stream, frame.assignment(), it, services.topics()));
            case TaskMessage.Stop it -> stop(it.connector(), frame.assignment());
            case TaskMessage.ReplayLetters it ->
                    inBackground(() -> host.running().replay(it.connector()));
            case TaskMessage other -> throw new IllegalArgumentException("not a command: " + other);
        };
    }

    private CompletionStage<TaskFrame> inBackground(Runnable action) {
        return CompletableFuture.runAsync(action, scheduler::execute).thenApply(_ -> DONE);
    }

    /** Also compares the plugin's settings, which may restrict what its connectors can reach. */
    private void check(NodeStream stream, TaskMessage.Check command) {
        var unused = new RemoteBackend(stream, 0, services.topics());
        try (TaskGroup group = prepare(command.connector(), unused)) {
            Map<String, String> own = group.pluginSettingHashes();
            List<String> differing =
                    Stream.concat(own.keySet().stream(), command.pluginSettings().keySet().stream())
                            .distinct()
                            .filter(
                                    key ->
                                            !Objects.equals(
                                                    own.get(key),
                                                    command.pluginSettings().get(key)))
                            .map(key -> "plugins." + group.definition().plugin() + "." + key)
                            .toList();
            if (!differing.isEmpty()) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "its mortise.yaml differs from the active node's in "
                                + String.join(", ", differing));
            }
        }
    }

    private CompletionStage<TaskFrame> start(Share share) {
        String name = share.command.connector();
        shares.put(name, share);
        scheduler.execute(() -> host.running().renewUnless(name, share.started::isDone));
        return share.started;
    }

    /** The successors may be running already, and the rest of a batch would overtake them. */
    private void abort(Share share) {
        LocalTasks tasks = share.tasks;
        if (tasks != null) {
            tasks.abort();
        }
        stop(share.command.connector(), share.id);
    }

    private CompletionStage<TaskFrame> stop(String name, long assignment) {
        Share share = shares.get(name);
        if (share == null || share.id != assignment || !shares.remove(name, share)) {
            return completedFuture(DONE);
        }
        share.started.complete(DONE);
        return inBackground(() -> host.running().renewUnless(name, () -> shares.containsKey(name)));
    }

    /** Throws a {@link RefusedException} unless this node can run a connector. */
    private TaskGroup prepare(String name, RemoteBackend backend) {
        ConnectorDefinition definition = metadata.image().connectors().find(name);
        if (!serving.getAsBoolean() || definition == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    definition == null ? "the connector has been removed" : "the node is stopping");
        }
        TaskGroup group =
                host.group(definition, backend, () -> backend.send(new TaskMessage.Renew()));
        // This node's rules may lag, so the active node checks the author. For a source, it does
        // that when it executes a write.
        if (!(group.connector() instanceof SourceConnector)) {
            group.checkAuthorBy(backend::sync);
        }
        try {
            PluginCall.call(
                    group,
                    () -> {
                        group.connector().requireLibraries(group.settings().connector());
                        return true;
                    });
            return group;
        } catch (RuntimeException e) {
            group.close();
            throw e;
        }
    }

    /**
     * Starts the tasks of a share. If they have run before, a plugin has changed; only the active
     * node can then give their successors an epoch that fences them.
     */
    private @Nullable ConnectorTasks tasks(String name) {
        Share share = shares.get(name);
        if (share == null) {
            return null;
        }
        if (share.started.isDone()) {
            shares.remove(name, share);
            share.backend.send(new TaskMessage.Renew());
            return null;
        }
        try {
            LocalTasks tasks = startTasks(prepare(name, share.backend), share.command);
            share.tasks = tasks;
            share.started.complete(DONE);
            return tasks;
        } catch (RuntimeException | LinkageError e) {
            shares.remove(name, share);
            share.started.completeExceptionally(e);
            return null;
        }
    }

    private static LocalTasks startTasks(TaskGroup group, TaskMessage.Start command) {
        if (command.tasks().isEmpty()) {
            return new LocalTasks(group);
        }
        if (group.count() != command.count()) {
            group.close();
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the connector has %d tasks here, and %d on the active node"
                            .formatted(group.count(), command.count()));
        }
        return new LocalTasks(group, command.tasks());
    }

    static String describe(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        return cause instanceof RefusedException refused
                ? refused.refusal().message()
                : cause.toString();
    }

    private void report() {
        join();
        for (Share share : shares.values()) {
            LocalTasks tasks = share.tasks;
            if (tasks == null) {
                continue;
            }
            List<TaskMessage.Held> holds = share.backend.checkHolds();
            var report =
                    new TaskMessage.Report(
                            tasks.status().tasks(),
                            tasks.warnings(),
                            tasks.estimatesPositions(),
                            holds);
            if (!report.equals(share.reported) || ++share.unchanged == REPEAT_REPORTS) {
                share.backend.send(report);
                share.reported = report;
                share.unchanged = 0;
            }
        }
    }

    private void join() {
        NodeStream stream = unjoined.get();
        if (stream == null || stream.isClosed() || !serving.getAsBoolean()) {
            return;
        }
        if (unjoined.compareAndSet(stream, null)) {
            stream.call(
                    TaskFrame.of(0, new TaskMessage.Join()),
                    (_, refusal) -> {
                        if (refusal != null && !stream.isClosed()) {
                            warn(refusal.message());
                            unjoined.compareAndSet(null, stream);
                        }
                    });
        }
    }

    private void warn(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            LOG.warn("This node runs no connectors yet, because {}", problem);
        }
    }

    @Override
    public void close() {
        reporting.close();
        shares.clear();
        host.close();
    }
}
