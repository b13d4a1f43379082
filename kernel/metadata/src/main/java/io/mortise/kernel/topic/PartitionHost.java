// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import io.mortise.kernel.metadata.PartitionEntry;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Manages the logs of the partitions that this node leads. Its methods are called on the metadata
 * thread in commit order and must not block, so logs are opened and deleted asynchronously.
 */
public interface PartitionHost {
    /** The host of a node without logs. */
    PartitionHost NONE =
            new PartitionHost() {
                @Override
                public CompletionStage<Void> open(BrokerTopic topic, PartitionEntry partition) {
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void assigned(BrokerTopic topic, PartitionEntry partition) {}

                @Override
                public void reconfigured(BrokerTopic topic) {}

                @Override
                public void close(BrokerTopic topic, PartitionEntry partition) {}

                @Override
                public void delete(BrokerTopic topic, PartitionEntry partition) {}
            };

    /**
     * Called when this node becomes a partition's leader. Opens the log and passes the partition to
     * {@link BrokerTopic#lead}. If the storage engine is unavailable, the log is opened once it
     * appears.
     *
     * @return a stage that completes when the partition is served, or fails with the reason; {@link
     *     io.mortise.spi.broker.Topics#create} waits for it
     */
    CompletionStage<Void> open(BrokerTopic topic, PartitionEntry partition);

    /** Called when the entry of an open partition has changed, usually its leader epoch. */
    void assigned(BrokerTopic topic, PartitionEntry partition);

    /** Called when {@link BrokerTopic#settings} has changed, which affects all partitions. */
    void reconfigured(BrokerTopic topic);

    /** Called when another node becomes the leader. Closes the log but keeps its data. */
    void close(BrokerTopic topic, PartitionEntry partition);

    /** Called when the topic is deleted. Closes and deletes the log. */
    void delete(BrokerTopic topic, PartitionEntry partition);
}
