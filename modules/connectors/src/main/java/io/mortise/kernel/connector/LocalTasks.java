// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SourceConnector;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** The tasks of a connector that run on this node. */
public final class LocalTasks implements ConnectorTasks {
    private static final Logger LOG = LoggerFactory.getLogger(LocalTasks.class);
    private static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long INTERRUPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final TaskGroup group;
    private final List<Integer> indexes;
    private final List<TaskRunner> runners = new CopyOnWriteArrayList<>();

    /** Creates and starts all tasks of a connector. */
    public LocalTasks(TaskGroup group) {
        this(group, IntStream.range(0, group.count()).boxed().toList());
    }

    /** Creates and starts the tasks with the given indexes. */
    public LocalTasks(TaskGroup group, List<Integer> indexes) {
        this.group = group;
        this.indexes = indexes;
        indexes.forEach(index -> runners.add(runner(index)));
        runners.forEach(TaskRunner::start);
    }

    private TaskRunner runner(int index) {
        return switch (group.connector()) {
            case SinkConnector sink -> new SinkRunner(group, index, sink);
            case SourceConnector source -> new SourceRunner(group, index, source);
            default -> throw unsupported(group.connector());
        };
    }

    static RefusedException unsupported(Connector connector) {
        return new RefusedException(
                Reason.UNSUPPORTED,
                "connector type '" + connector.name() + "' is neither a sink nor a source");
    }

    @Override
    public void end() {
        runners.forEach(runner -> runner.thread().stop());
        awaitEnd(runners);
        group.close();
    }

    /** Makes the tasks abandon their batches. Does not block, and does not replace {@link #end}. */
    public void abort() {
        runners.forEach(runner -> runner.thread().abort());
    }

    @Override
    public boolean restart(int index) {
        int at = indexes.indexOf(index);
        TaskRunner old = runners.get(at);
        old.thread().stop();
        if (!awaitEnd(List.of(old))) {
            return false;
        }
        TaskRunner next = runner(index);
        runners.set(at, next);
        next.start();
        return true;
    }

    @Override
    public boolean estimatesPositions() {
        return runners.stream()
                .anyMatch(it -> it instanceof SinkRunner sink && sink.estimatesPositions());
    }

    @Override
    public void replay() {
        runners.getFirst().replay();
    }

    @Override
    public ConnectorStatus status() {
        return ConnectorStatus.of(runners.stream().map(TaskRunner::status).toList());
    }

    @Override
    public List<String> warnings() {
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
