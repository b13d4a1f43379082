// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.executor;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.PartitionKey;

/** A partition in which a queue has no messages. The queue's read position is that of the feed. */
public record IdlePartition(Feed feed) {
    public PartitionKey key() {
        return feed.key();
    }
}
