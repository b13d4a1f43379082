// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.TaskStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/**
 * One generation of a connector's tasks, from start to stop. May be used from any thread, but only
 * one thread at a time may stop or restart the tasks.
 */
final class ConnectorTasks {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorTasks.class);
    private static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long INTERRUPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final TaskGroup group;
    private final IntFunction<TaskRunner> maker;
    private final List<TaskRunner> runners = new CopyOnWriteArrayList<>();

    /**
     * Creates and starts the tasks.
     *
     * @param maker creates the task with a given index
     */
    ConnectorTasks(TaskGroup group, IntFunction<TaskRunner> maker) {
        this.group = group;
        this.maker = maker;
        for (int i = 0; i < group.count(); i++) {
            runners.add(maker.apply(i));
        }
        runners.forEach(TaskRunner::start);
    }

    /** Asks all tasks to stop and returns immediately. */
    void stop() {
        runners.forEach(runner -> runner.thread().stop());
    }

    /** Stops all tasks, and blocks until they have ended or the timeout expires. */
    void end() {
        stop();
        awaitEnd(runners);
        group.close();
    }

    /**
     * Restarts one task. Blocks.
     *
     * @return false if the old task did not stop; the caller must then restart all tasks to fence
     *     it
     */
    boolean restart(int index) {
        TaskRunner old = runners.get(index);
        old.thread().stop();
        if (!awaitEnd(List.of(old))) {
            return false;
        }
        TaskRunner next = maker.apply(index);
        runners.set(index, next);
        next.start();
        return true;
    }

    int count() {
        return runners.size();
    }

    /** See {@link SinkRunner#estimatesPositions}. */
    boolean estimatesPositions() {
        return runners.stream()
                .anyMatch(it -> it instanceof SinkRunner sink && sink.estimatesPositions());
    }

    /** See {@link TaskRunner#replay}. The first task replays for all. */
    void replay() {
        runners.getFirst().replay();
    }

    List<TaskStatus> status() {
        return runners.stream().map(TaskRunner::status).toList();
    }

    List<String> warnings() {
        return runners.stream().flatMap(runner -> runner.thread().warnings().stream()).toList();
    }

    private boolean awaitEnd(List<TaskRunner> stopped) {
        try {
            if (awaitEnd(stopped, STOP_TIMEOUT_NANOS)) {
                return true;
            }
            // Before its classes are unloaded.
            stopped.forEach(runner -> runner.thread().interrupt());
            if (awaitEnd(stopped, INTERRUPT_NANOS)) {
                return true;
            }
            LOG.warn(
                    "Connector {} did not stop within {} s; its old tasks are abandoned and will be"
                            + " fenced by the epoch of the next ones.",
                    group.definition().name(),
                    TimeUnit.NANOSECONDS.toSeconds(STOP_TIMEOUT_NANOS + INTERRUPT_NANOS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private static boolean awaitEnd(List<TaskRunner> stopped, long timeoutNanos)
            throws InterruptedException {
        CompletableFuture<?>[] ends =
                stopped.stream()
                        .map(runner -> runner.thread().ended())
                        .toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.allOf(ends).get(timeoutNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug);
        }
    }
}
