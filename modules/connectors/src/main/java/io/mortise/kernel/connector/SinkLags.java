// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.partition.TransactionalPartition;
import io.mortise.kernel.position.Positions;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the sinks of a topic and their lags, without contacting an external system. The methods may
 * block.
 */
public record SinkLags(ConnectorRuntime connectors, Positions positions, Scheduler scheduler) {
    /**
     * How far after a sink's position the commits of transactions that began before it are sought.
     */
    private static final long MAX_SCANNED_OFFSETS = 10_000;

    /** Returns the sinks and processors that select a topic, whether they run or not. */
    public List<ConnectorDefinition> sinksOf(Topic topic) {
        return connectors.all().stream()
                .filter(it -> SinkTopics.isSelected(it, topic) && !isSource(it))
                .toList();
    }

    /**
     * Returns the first offset that any sink has not exported, for each of the partitions that a
     * sink reads. Uses the stored positions, from which a sink would resume after a crash.
     *
     * @throws RefusedException if the positions or a log cannot be read at present
     */
    public Map<Partition, Long> firstPending(List<Partition> partitions) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (ConnectorDefinition sink : connectors.all()) {
            List<Partition> read =
                    partitions.stream()
                            .filter(it -> SinkTopics.isSelected(sink, it.topic()))
                            .toList();
            if (read.isEmpty() || isSource(sink) || isLink(sink)) {
                continue;
            }
            Map<Partition, Position> known =
                    SinkPositions.lastKnownPositions(positions, sink, read);
            for (Partition partition : read) {
                Position position = known.get(partition);
                if (position != null) {
                    offsets.merge(partition, firstPending(partition, position), Math::min);
                } else if (SinkTopics.isCertainlyRead(sink, partition.topic())) {
                    offsets.put(partition, 0L);
                }
            }
        }
        return offsets;
    }

    /** A position in commit order may have passed the records of transactions that were open. */
    private long firstPending(Partition partition, Position position) {
        LogPosition next = position.next();
        if (!position.commitOrder()) {
            return next.recordOffset();
        }
        long first = Math.min(next.recordOffset(), partition.lastStableOffset());
        long end = next.offset() + MAX_SCANNED_OFFSETS;
        if (next.offset() < partition.logStartOffset()
                || !(partition instanceof TransactionalPartition log)
                || log.markersBetween(next.offset(), partition.highWatermark()) == 0) {
            return first;
        }
        try {
            return Math.min(
                    first, BlockingMessages.firstOffsetToCome(partition, scheduler, next, end));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isLink(ConnectorDefinition definition) {
        try {
            return connectors.catalog().isLink(definition);
        } catch (RefusedException _) {
            return false;
        }
    }

    private boolean isSource(ConnectorDefinition definition) {
        try {
            return connectors.catalog().isSource(definition);
        } catch (RefusedException _) {
            return false; // A needless refusal is better than a loss.
        }
    }

    /**
     * Returns the number of a topic's records that a sink has not exported, or null if it is
     * unknown.
     */
    public @Nullable Long lag(ConnectorDefinition sink, Topic topic) {
        try {
            List<ConnectorStatus.PartitionLag> ofTasks = connectors.status(sink.name()).lag();
            return ofTasks.isEmpty()
                    ? SinkPositions.lastKnownLag(positions, sink, topic)
                    : ofTasks.stream()
                            .filter(it -> it.topic().equals(topic.name()))
                            .mapToLong(ConnectorStatus.PartitionLag::lag)
                            .sum();
        } catch (RefusedException _) {
            return null; // The positions are not loaded yet, or the sink has just been removed.
        }
    }
}
