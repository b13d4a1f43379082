// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageRouter;
import org.apache.pulsar.client.api.TopicMetadata;

/**
 * Routes keyed records as Pulsar's Java client does, and records without a key by their source
 * partition. Routing must be stable because Pulsar detects duplicates only within a partition.
 */
record StableRouter(int sourcePartition) implements MessageRouter {
    @Override
    public int choosePartition(Message<?> message, TopicMetadata topic) {
        int hash = message.hasKey() ? message.getKey().hashCode() : sourcePartition;
        return (hash & Integer.MAX_VALUE) % topic.numPartitions();
    }
}
