// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.spi.TopicId;

/**
 * Assigns partitions to shards. A partition's shard is set at creation and never changes. Keyed
 * state, such as a session or a queue, belongs to the shard computed from its key, which is also
 * the shard of the partition that stores it.
 */
public final class Shards {
    /** The number of shards in a cluster. */
    public static final int COUNT = 16;

    private Shards() {}

    /** Returns the shard of a new partition. A topic's partitions are assigned round-robin. */
    public static int of(TopicId topic, boolean internal, int partition) {
        return internal
                ? ofInternal(partition)
                : Math.floorMod(topic.uuid().hashCode() + partition, COUNT);
    }

    /** Returns the shard of a partition of an internal topic. */
    static int ofInternal(int partition) {
        return partition % COUNT;
    }
}
