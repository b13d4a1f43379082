// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.position.Positions;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Finds the sinks of a topic and their lags, without contacting an external system. The methods may
 * block.
 */
public record SinkLags(ConnectorRuntime connectors, Positions positions) {
    /** Returns the sinks and processors that select a topic, whether they run or not. */
    public List<ConnectorDefinition> sinksOf(Topic topic) {
        return connectors.all().stream()
                .filter(it -> SinkTopics.isSelected(it, topic) && !isSource(it))
                .toList();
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
