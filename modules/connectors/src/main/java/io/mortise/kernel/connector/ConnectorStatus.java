// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The status of a connector, as shown to operators.
 *
 * @param state the worst state among its tasks
 * @param attempts the number of starts since the last success
 * @param lastError a user-readable error or warning, or empty if there is none
 * @param written the number of records written to or imported from the external system since the
 *     tasks started
 * @param rejected the number of invalid records that were skipped since the tasks started
 * @param counters the counters of a processor since the tasks started, sorted by name
 * @param lastRejected the most recent rejected records, each with its reason
 */
public record ConnectorStatus(
        State state,
        int attempts,
        String lastError,
        long written,
        long rejected,
        Map<String, Long> counters,
        List<String> lastRejected,
        List<PartitionLag> lag,
        List<TaskStatus> tasks) {
    private static final int REJECTED_SHOWN = 5;

    public ConnectorStatus {
        counters = Collections.unmodifiableMap(new TreeMap<>(counters));
        lastRejected = List.copyOf(lastRejected);
        lag = List.copyOf(lag);
        tasks = List.copyOf(tasks);
    }

    /** Returns the status of a connector that has no tasks. */
    public static ConnectorStatus idle(State state, String error) {
        return new ConnectorStatus(
                state, 0, error, 0, 0, Map.of(), List.of(), List.of(), List.of());
    }

    /** Combines the statuses of one or more tasks. */
    public static ConnectorStatus of(List<TaskStatus> tasks) {
        TaskStatus worst =
                Collections.max(
                        tasks,
                        Comparator.comparing(TaskStatus::state)
                                .thenComparing(task -> !task.lastError().isEmpty()));
        return new ConnectorStatus(
                worst.state(),
                worst.attempts(),
                worst.lastError(),
                tasks.stream().mapToLong(TaskStatus::written).sum(),
                tasks.stream().mapToLong(TaskStatus::rejected).sum(),
                tasks.stream()
                        .flatMap(task -> task.counters().entrySet().stream())
                        .collect(
                                Collectors.toMap(
                                        Map.Entry::getKey, Map.Entry::getValue, Long::sum)),
                tasks.stream()
                        .flatMap(task -> task.lastRejected().stream())
                        .limit(REJECTED_SHOWN)
                        .toList(),
                tasks.stream()
                        .flatMap(task -> task.lag().stream())
                        .sorted(
                                Comparator.comparing(PartitionLag::topic)
                                        .thenComparingInt(PartitionLag::partition))
                        .toList(),
                tasks);
    }

    /**
     * Returns this status with {@link State#STARTING} for what is not running yet and has no error.
     * The tasks report both that and a real retry as {@link State#RETRYING}, because their reports
     * are a format between nodes.
     */
    ConnectorStatus withStartingTasks() {
        return tasks.isEmpty()
                ? idle(shown(state, lastError), lastError)
                : of(
                        tasks.stream()
                                .map(it -> it.with(it.node, shown(it.state, it.lastError)))
                                .toList());
    }

    private static State shown(State state, String error) {
        return state == State.RETRYING && error.isEmpty() ? State.STARTING : state;
    }

    /** The state of a connector or task. */
    public enum State {
        /** The plugin is not installed or not started, or no node of the pool can run it. */
        UNASSIGNED,
        /** The connector is defined but paused. */
        PAUSED,
        RUNNING,
        /** The tasks are connecting, and none has reported a problem. */
        STARTING,
        /** The external system is unavailable or does not answer, and the task keeps trying. */
        RETRYING,
        /** An operator must correct the cause and restart the connector. */
        FAILED
    }

    /**
     * The status of one task. The components have the same meaning as for the connector.
     *
     * @param task the zero-based task index
     * @param node the id of the node with the role {@code connectors} that runs the task, or null
     *     for the active node
     */
    public record TaskStatus(
            int task,
            @Nullable Integer node,
            State state,
            int attempts,
            String lastError,
            long written,
            long rejected,
            Map<String, Long> counters,
            List<String> lastRejected,
            List<PartitionLag> lag) {
        public TaskStatus {
            counters = Collections.unmodifiableMap(new TreeMap<>(counters));
            lastRejected = List.copyOf(lastRejected);
            lag = List.copyOf(lag);
        }

        /** Returns the status of a task that its node has not reported yet. */
        public static TaskStatus starting(int task, int node) {
            return new TaskStatus(
                    task, node, State.RETRYING, 0, "", 0, 0, Map.of(), List.of(), List.of());
        }

        public TaskStatus on(int nodeId) {
            return with(nodeId, state);
        }

        private TaskStatus with(@Nullable Integer nodeId, State newState) {
            return new TaskStatus(
                    task,
                    nodeId,
                    newState,
                    attempts,
                    lastError,
                    written,
                    rejected,
                    counters,
                    lastRejected,
                    lag);
        }
    }

    /**
     * The lag of a sink in one partition.
     *
     * @param position the next offset that the external system does not have
     * @param lag the number of records between that position and the readable end of the log
     * @param staleSeconds null if the lag is current. Otherwise it is unknown, and {@code lag}
     *     counts up to the end that a link's source reported this long ago
     */
    public record PartitionLag(
            String topic,
            int partition,
            long position,
            long lag,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long staleSeconds) {
        /** Creates a current lag. */
        public PartitionLag(String topic, int partition, long position, long lag) {
            this(topic, partition, position, lag, null);
        }
    }
}
