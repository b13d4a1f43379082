// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * One stream of a broker node, as the {@link ConnectorPool} sees it. Assignments are not stored:
 * they end with the stream, on both of its sides. Thread-safe.
 */
final class PoolNode {
    /** The obstacle while the node's first answer is on its way. */
    static final String UNKNOWN = "it has not been asked yet";

    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long ASK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The node's answer for one definition. The obstacle is null if it can run the connector. */
    private record Verdict(
            ConnectorDefinition definition,
            @Nullable String obstacle,
            boolean asking,
            long sinceNanos) {}

    private final int id;
    private final NodeStream stream;
    private final Runnable flush;
    private final Clock clock;
    private final Runnable answered;
    private final Map<String, Verdict> verdicts = new ConcurrentHashMap<>();

    /** Confined to the stream's event loop. */
    private final Map<Long, Assignment> assignments = new HashMap<>();

    /**
     * Creates the node.
     *
     * @param flush sends the current metadata and offsets
     * @param answered called when {@link #obstacle} may have changed
     */
    PoolNode(int id, NodeStream stream, Runnable flush, Clock clock, Runnable answered) {
        this.id = id;
        this.stream = stream;
        this.flush = flush;
        this.clock = clock;
        this.answered = answered;
    }

    int id() {
        return id;
    }

    /** Returns why the node cannot run a connector, or null. Asks it if that is due. */
    @Nullable String obstacle(TaskGroup group) {
        ConnectorDefinition definition = group.definition();
        long now = clock.nanoTime();
        Verdict known = verdicts.get(definition.name());
        if (known == null || !known.definition.equals(definition)) {
            return ask(group, UNKNOWN);
        } else if (known.asking) {
            return now - known.sinceNanos > ANSWER_NANOS ? "it does not answer" : known.obstacle;
        } else if (known.obstacle != null && now - known.sinceNanos > ASK_AGAIN_NANOS) {
            return ask(group, known.obstacle);
        }
        return known.obstacle;
    }

    private String ask(TaskGroup group, String meanwhile) {
        ConnectorDefinition definition = group.definition();
        var asking = new Verdict(definition, meanwhile, true, clock.nanoTime());
        verdicts.put(definition.name(), asking);
        var _ =
                call(0, new TaskMessage.Check(definition.name(), group.pluginSettingHashes()))
                        .whenComplete(
                                (_, failure) -> {
                                    verdicts.replace(
                                            definition.name(),
                                            asking,
                                            verdict(definition, failure));
                                    answered.run();
                                });
        return meanwhile;
    }

    private Verdict verdict(ConnectorDefinition definition, @Nullable Throwable failure) {
        return new Verdict(
                definition,
                failure == null ? null : TaskNode.describe(failure),
                false,
                clock.nanoTime());
    }

    /** Forgets the answers for all other connectors. */
    void retainVerdicts(Predicate<String> connectors) {
        verdicts.keySet().removeIf(connectors.negate());
    }

    /** Starts the tasks of an assignment, or has the generation renewed if the node cannot. */
    void start(Assignment assignment, TaskMessage.Start command) {
        TaskGroup group = assignment.group();
        onLoop(() -> assignments.put(assignment.id(), assignment));
        var _ =
                call(assignment.id(), command)
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure != null) {
                                        verdicts.put(
                                                command.connector(),
                                                verdict(group.definition(), failure));
                                        group.divideAnew();
                                    }
                                });
    }

    /** Sends a command after the current metadata. */
    CompletableFuture<?> call(long assignment, TaskMessage command) {
        return afterFlush(TaskFrame.of(assignment, command)).thenCompose(stream::call);
    }

    <T> CompletableFuture<T> afterFlush(T value) {
        var flushed = new CompletableFuture<T>();
        boolean accepted =
                onLoop(
                        () -> {
                            flush.run();
                            flushed.complete(value);
                        });
        return accepted ? flushed : CompletableFuture.failedFuture(NodeStream.BROKEN.asException());
    }

    private boolean onLoop(Runnable task) {
        try {
            stream.loop().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false; // The end of the loop has closed the stream.
        }
    }

    void release(Assignment assignment) {
        onLoop(
                () -> {
                    if (assignments.remove(assignment.id(), assignment)) {
                        assignment.close();
                    }
                });
    }

    /** Executes the request of a task. Called on the event loop. */
    CompletionStage<TaskFrame> handle(long number, TaskMessage request, ByteBuf data) {
        Assignment assignment = assignments.get(number);
        try {
            if (assignment == null) {
                throw new RefusedException(
                        Reason.FENCED_EPOCH, "newer tasks of the connector have taken over");
            }
            return assignment.handle(request, data);
        } catch (RefusedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Ends all assignments, and has their generations renewed. Called on the event loop. */
    void closed() {
        for (Assignment assignment : assignments.values()) {
            assignment.close();
            assignment.group().divideAnew();
        }
        assignments.clear();
    }
}
