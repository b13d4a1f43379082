// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The progress and pending replay request of a sink task, shared with other threads. Thread-safe.
 */
final class SinkProgress {
    private final RejectedRecords rejected;
    private final TaskCounts counts;
    private final SinkBacklog backlog;
    private final AtomicReference<@Nullable Replay> replay = new AtomicReference<>();
    private volatile List<SinkReader> readers = List.of();
    private volatile String delay = "";
    private volatile String orderWarning = "";
    private volatile String retentionWarning = "";
    private volatile String tableWarning = "";
    private volatile String pluginWarning = "";

    SinkProgress(TaskCounts counts, RejectedRecords rejected, SinkBacklog backlog) {
        this.backlog = backlog;
        this.counts = counts;
        this.rejected = rejected;
    }

    RejectedRecords rejected() {
        return rejected;
    }

    TaskCounts counts() {
        return counts;
    }

    SinkBacklog backlog() {
        return backlog;
    }

    /** Returns true if the task has connected, so that its positions are not estimates. */
    boolean hasConnected() {
        return !readers.isEmpty();
    }

    void reads(List<SinkReader> now) {
        readers = List.copyOf(now);
    }

    /** Returns the number of records that the external system does not have yet. */
    long lag() {
        return partitionLags().stream().mapToLong(PartitionLag::lag).sum();
    }

    /** Returns the lag of each partition, including those that the task has not read yet. */
    List<PartitionLag> partitionLags() {
        List<PartitionLag> lags = new ArrayList<>();
        Set<Partition> read = new HashSet<>();
        for (SinkReader reader : readers) {
            read.add(reader.partition());
            lags.add(
                    new PartitionLag(
                            reader.name().topic(),
                            reader.name().partition(),
                            reader.position().offset(),
                            reader.lag()));
        }
        lags.addAll(backlog.lagExcept(read));
        return lags;
    }

    /** Reports what the task is waiting for, or with an empty string that it is not waiting. */
    void delay(String description) {
        delay = description;
    }

    /** Reports that a row may hold an older value. The warning stays until the task is replaced. */
    void orderWarning(String warning) {
        orderWarning = warning;
    }

    boolean hasOrderWarning() {
        return !orderWarning.isEmpty();
    }

    /**
     * Reports that a processor's output has expired. The warning stays until the task is replaced.
     */
    void retentionWarning(String warning) {
        retentionWarning = warning;
    }

    boolean hasRetentionWarning() {
        return !retentionWarning.isEmpty();
    }

    /**
     * Reports that rows of a table are incomplete. The warning stays until the task is replaced.
     */
    void tableWarning(String warning) {
        tableWarning = warning;
    }

    /** Reports the warning of a processor. It stays until the task is replaced. */
    void pluginWarning(String warning) {
        pluginWarning = warning;
    }

    boolean hasPluginWarning() {
        return !pluginWarning.isEmpty();
    }

    /** Returns what the status shows if there is no error. May be empty. */
    String notice() {
        return Stream.concat(
                        Stream.of(delay, retentionWarning, tableWarning, orderWarning),
                        readers.stream().map(SinkReader::publisherWarning))
                .filter(it -> !it.isEmpty())
                .findFirst()
                .orElse(pluginWarning);
    }

    /** Returns the requested dead-letter replay, or null if there is none. */
    @Nullable Replay replay() {
        return replay.get();
    }

    void replay(Replay wanted) {
        replay.set(wanted);
    }

    /** Clears a finished replay, unless a newer one has been requested. */
    void replayed(Replay done) {
        replay.compareAndSet(done, null);
    }
}
