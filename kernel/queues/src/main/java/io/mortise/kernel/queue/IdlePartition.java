// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.StoredQueue.PartitionState;

/** A partition in which a queue has no messages. The queue's read position is that of the feed. */
record IdlePartition(Feed feed) {
    PartitionKey key() {
        return feed.key();
    }

    /** Recreates the backlog for a queue that may have messages in this partition again. */
    Backlog wake(QueueReader queue) {
        PartitionState place = new PartitionState();
        place.lookAsIdle(feed.committed());
        Backlog made = new Backlog(queue, key(), place);
        made.progress().follow(feed, place.looked);
        made.changes().notedIdle(place.looked);
        return made;
    }
}
