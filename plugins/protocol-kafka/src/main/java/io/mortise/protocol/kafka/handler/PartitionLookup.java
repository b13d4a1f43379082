// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking up a partition: either the partition with error NONE, or null with an
 * error.
 */
record PartitionLookup(@Nullable Partition partition, Errors error) {
    static PartitionLookup of(@Nullable Topic topic, int index) {
        if (topic == null || index < 0 || index >= topic.partitionCount()) {
            return new PartitionLookup(null, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        Partition partition = topic.partition(index);
        return new PartitionLookup(
                partition, partition == null ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.NONE);
    }

    /** Validates the leader epoch that a client sent. The value -1 matches any epoch. */
    static Errors epochError(Partition partition, int epoch) {
        if (epoch == -1 || epoch == partition.leaderEpoch()) {
            return Errors.NONE;
        }
        return epoch < partition.leaderEpoch()
                ? Errors.FENCED_LEADER_EPOCH
                : Errors.UNKNOWN_LEADER_EPOCH;
    }
}
