// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.runtime.Stages;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.concurrent.CompletionStage;

/** Gives the compacted partitions their turns, so that only one key map is in memory. */
final class ColdCompactor {
    private static final Logger LOG = LoggerFactory.getLogger(ColdCompactor.class);

    private final TierEnvironment environment;
    private final Deque<PartitionTask> turns = new ArrayDeque<>();

    /** The compaction of the first partition in {@link #turns}, if it has begun. */
    private @Nullable ColdCompaction running;

    private long nextTurnsNanos;
    private boolean worked;
    private volatile @Nullable String problem;

    ColdCompactor(TierEnvironment environment) {
        this.environment = environment;
        this.nextTurnsNanos = environment.clock().nanoTime();
    }

    boolean worked() {
        return worked;
    }

    /** Returns the last failure since the partitions' turns began, or null. Thread-safe. */
    @Nullable String problem() {
        return problem;
    }

    /** Takes one step, while no other task changes the partitions. The result never fails. */
    CompletionStage<?> step(Collection<PartitionTask> partitions, int objectBytes) {
        worked = false;
        if (environment.logs().isFrozen() || partitions.isEmpty()) {
            return Tasks.done();
        }
        long now = environment.clock().nanoTime();
        if (turns.isEmpty() && now - nextTurnsNanos >= 0) {
            nextTurnsNanos = now + environment.options().compactionNanos();
            problem = null;
            partitions.stream().filter(ColdCompactor::isCompacted).forEach(turns::add);
        }
        return environment
                .tasks()
                .inOrder(() -> advance(partitions, objectBytes))
                .exceptionally(this::failed);
    }

    private static boolean isCompacted(PartitionTask task) {
        return task.log.info().settings().compact() != null
                && task.log.info().remoteRoot().manifest().hasObjects();
    }

    private CompletionStage<?> advance(Collection<PartitionTask> partitions, int objectBytes)
            throws IOException {
        while (!turns.isEmpty()) {
            PartitionTask task = turns.getFirst();
            ColdCompaction compaction =
                    running == null ? ColdCompaction.ifDue(task.log, environment) : running;
            if (compaction != null
                    && compaction.reached() == null
                    && isCompacted(task)
                    && partitions.contains(task)) {
                running = compaction;
                return task.compact(compaction, objectBytes).thenRun(() -> worked = true);
            }
            endTurn();
        }
        return Tasks.done();
    }

    private void endTurn() {
        turns.pollFirst();
        running = null;
    }

    private boolean failed(Throwable failure) {
        if (!(Stages.cause(failure) instanceof StoreUnavailableException) && !turns.isEmpty()) {
            problem = turns.getFirst().log + " is not compacted: " + Tasks.describe(failure);
            LOG.warn(
                    "Cannot update the object store; retrying. {}",
                    problem,
                    Tasks.ifUnexpected(failure));
            endTurn();
        }
        return false;
    }
}
