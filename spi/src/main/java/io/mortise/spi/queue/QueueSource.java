// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.TopicId;

/**
 * The topic and partitions that a {@link TopicQueue} reads.
 *
 * @param partition the partition index, or {@link #ALL}
 */
public record QueueSource(TopicId topic, int partition) {
    /** Selects all partitions. A partition that is added later is read from its first record. */
    public static final int ALL = -1;

    public QueueSource {
        if (partition < ALL) {
            throw new IllegalArgumentException(
                    "the partition must be at least -1, not " + partition);
        }
    }

    /** Returns true if this source includes the topic's partition with the given index. */
    public boolean includes(int index) {
        return partition == ALL || partition == index;
    }
}
