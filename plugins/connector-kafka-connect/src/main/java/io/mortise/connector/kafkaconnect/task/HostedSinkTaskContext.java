// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.errors.IllegalWorkerStateException;
import org.apache.kafka.connect.runtime.WorkerSinkTaskContext;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The context of a sink task. Thread-safe. It extends Kafka's worker class only for sinks that
 * extract the consumer from it, and uses no inherited behaviour.
 */
final class HostedSinkTaskContext extends WorkerSinkTaskContext {
    private final Map<String, String> config;
    private final Set<TopicPartition> assigned;
    private final @Nullable ErrantRecordReporter reporter;
    private final PluginMetrics metrics;
    private final Set<TopicPartition> paused = ConcurrentHashMap.newKeySet();
    private final Map<TopicPartition, Long> rewinds = new HashMap<>();
    private volatile long timeoutMillis = -1;
    private volatile boolean commitRequested;

    /**
     * Creates the context.
     *
     * @param reporter the reporter of errant records, or null if such a record fails the task
     */
    HostedSinkTaskContext(
            Map<String, String> config,
            Collection<TopicPartition> assigned,
            @Nullable ErrantRecordReporter reporter,
            PluginMetrics metrics,
            @Nullable GroupMember member) {
        super(member == null ? null : member.consumer(), null, null);
        this.config = config;
        this.assigned = Set.copyOf(assigned);
        this.reporter = reporter;
        this.metrics = metrics;
    }

    @Override
    public Map<String, String> configs() {
        return config;
    }

    @Override
    public void offset(Map<TopicPartition, Long> offsets) {
        synchronized (rewinds) {
            rewinds.putAll(offsets);
            // Sinks pass -1 if they have no stored offset, and Kafka's worker ignores it.
            rewinds.values().removeIf(offset -> offset == null || offset < 0);
        }
    }

    @Override
    public void offset(TopicPartition partition, long offset) {
        offset(Map.of(partition, offset));
    }

    /** Returns and clears the offsets that the task asked to seek to. */
    Map<TopicPartition, Long> takeRewinds() {
        synchronized (rewinds) {
            Map<TopicPartition, Long> taken = Map.copyOf(rewinds);
            rewinds.clear();
            return taken;
        }
    }

    @Override
    public void timeout(long timeoutMs) {
        timeoutMillis = timeoutMs;
    }

    /**
     * Returns and clears the retry backoff that the task requested, in milliseconds, or returns
     * {@code otherwise} if there is none.
     */
    long takeTimeout(long otherwise) {
        long asked = timeoutMillis;
        timeoutMillis = -1;
        return asked < 0 ? otherwise : asked;
    }

    @Override
    public Set<TopicPartition> assignment() {
        return new HashSet<>(assigned);
    }

    @Override
    public void pause(TopicPartition... partitions) {
        paused.addAll(checked(partitions));
    }

    @Override
    public void resume(TopicPartition... partitions) {
        paused.removeAll(checked(partitions));
    }

    private List<TopicPartition> checked(TopicPartition... partitions) {
        for (TopicPartition partition : partitions) {
            if (!assigned.contains(partition)) {
                throw new IllegalWorkerStateException(partition + " is not assigned to this task");
            }
        }
        return List.of(partitions);
    }

    boolean isPaused(TopicPartition partition) {
        return paused.contains(partition);
    }

    @Override
    public void requestCommit() {
        commitRequested = true;
    }

    /** Returns true, once, if the task has requested a commit. */
    boolean takeCommitRequest() {
        boolean asked = commitRequested;
        commitRequested = false;
        return asked;
    }

    @Override
    public @Nullable ErrantRecordReporter errantRecordReporter() {
        return reporter;
    }

    @Override
    public PluginMetrics pluginMetrics() {
        return metrics;
    }

    @Override
    public String toString() {
        return "context of " + assigned;
    }
}
