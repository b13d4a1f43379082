// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.TopicId;

/**
 * What a {@link TopicQueue} reads.
 *
 * @param partition its index, or {@link #ALL}
 */
public record QueueSource(TopicId topic, int partition) {
    /** Every partition; one that is added later from its first record. */
    public static final int ALL = -1;

    public QueueSource {
        if (partition < ALL) {
            throw new IllegalArgumentException("a partition is -1 or more, not " + partition);
        }
    }

    /** Whether it reads that partition of its topic. */
    public boolean includes(int index) {
        return partition == ALL || partition == index;
    }
}
