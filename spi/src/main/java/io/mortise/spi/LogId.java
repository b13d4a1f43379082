// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a log: one generation of one partition of a topic.
 *
 * <p>A storage engine must keep logs separate even if they differ only in their generation, because
 * a topic that moved to another engine and back may have both. The shard is not part of the
 * identity: ids that differ only in their shard are equal.
 *
 * @param tenant the tenant of the topic
 * @param topicId the id of the topic
 * @param partition the partition index, starting at 0
 * @param shard the shard that contains the partition, from 0 to 65 535. When an engine lists its
 *     logs, it reports the shard that it was given when the log was created
 * @param generation the number of times the topic had changed its storage engine when this log was
 *     created, from 0 to 65 535. Also 0 if the id refers to the partition as a whole
 */
public record LogId(TenantId tenant, TopicId topicId, int partition, int shard, int generation) {
    private static final int MAX_SHARD_OR_GENERATION = 0xFFFF;

    public LogId {
        if (partition < 0 || shard < 0 || shard > MAX_SHARD_OR_GENERATION) {
            throw new IllegalArgumentException(
                    "partition "
                            + partition
                            + " must not be negative, and shard "
                            + shard
                            + " must be between 0 and 65535");
        }
        if (generation < 0 || generation > MAX_SHARD_OR_GENERATION) {
            throw new IllegalArgumentException(
                    "generation "
                            + generation
                            + " must be between 0 and "
                            + MAX_SHARD_OR_GENERATION);
        }
    }

    /** Creates the id of the first generation, which has the number 0. */
    public LogId(TenantId tenant, TopicId topicId, int partition, int shard) {
        this(tenant, topicId, partition, shard, 0);
    }

    /** Returns the id of the same partition's log in the given generation. */
    public LogId inGeneration(int other) {
        return other == generation ? this : new LogId(tenant, topicId, partition, shard, other);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LogId id
                && partition == id.partition
                && generation == id.generation
                && topicId.equals(id.topicId)
                && tenant.equals(id.tenant);
    }

    @Override
    public int hashCode() {
        return (topicId.hashCode() * 31 + partition) * 31 + generation;
    }

    @Override
    public String toString() {
        String name = tenant + "/" + topicId + "-" + partition;
        return generation == 0 ? name : name + "@" + generation;
    }
}
