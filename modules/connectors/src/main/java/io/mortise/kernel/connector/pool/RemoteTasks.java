// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.ConnectorStatus.TaskStatus;
import io.mortise.kernel.connector.ConnectorTasks;
import io.mortise.kernel.connector.TaskGroup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The tasks of a connector that run on nodes of the pool, as the active node sees them. */
final class RemoteTasks implements ConnectorTasks {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteTasks.class);

    /** A little more than a node gives its tasks. */
    private static final int STOP_SECONDS = 20;

    private final TaskGroup group;
    private final String name;
    private final List<Assignment> assignments;

    /** Creates the tasks of assignments that have been started. The first has task 0. */
    RemoteTasks(TaskGroup group, List<Assignment> assignments) {
        this.group = group;
        this.name = group.definition().name();
        this.assignments = assignments;
    }

    @Override
    public void end() {
        CompletableFuture<?>[] stops =
                assignments.stream()
                        .map(it -> it.call(new TaskMessage.Stop(name)).exceptionally(_ -> null))
                        .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(stops).get(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException _) {
            LOG.warn(
                    "A node did not stop connector {} within {} s; its old tasks will be fenced",
                    name,
                    STOP_SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        assignments.forEach(Assignment::end);
        group.close();
    }

    @Override
    public ConnectorStatus status() {
        return ConnectorStatus.of(
                assignments.stream()
                        .flatMap(Assignment::status)
                        .sorted(Comparator.comparingInt(TaskStatus::task))
                        .toList());
    }

    @Override
    public boolean estimatesPositions() {
        return assignments.stream().anyMatch(it -> it.report().estimates());
    }

    @Override
    public void replay() {
        CompletableFuture<?> begun =
                assignments.getFirst().call(new TaskMessage.ReplayLetters(name));
        var _ = TaskGroup.unchecked(() -> TaskGroup.await(begun));
    }

    @Override
    public List<String> warnings() {
        return assignments.stream().flatMap(it -> it.report().warnings().stream()).toList();
    }
}
