// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.DeadLetters;
import io.mortise.kernel.queue.reader.QueueReader;
import io.mortise.spi.queue.QueueCounts;

import java.util.HashMap;
import java.util.Map;

/**
 * The messages of every kind that a queue has at one moment.
 *
 * @param ends the offset after its last message, for each partition in which it has any. A message
 *     that arrives later has a higher offset
 */
public record QueueContents(QueueCounts counts, Map<PartitionKey, Long> ends) {
    /** Must be called on the queue's executor. */
    static QueueContents of(QueueReader reader) {
        Map<PartitionKey, Long> ends = new HashMap<>();
        for (Backlog backlog : reader.backlogs().busy()) {
            DeadLetters dead = backlog.deadLetters();
            long end = Math.max(backlog.active().endOffset(), dead == null ? 0 : dead.endOffset());
            if (end > 0) {
                ends.put(backlog.key(), end);
            }
        }
        return new QueueContents(reader.statistics().counts(), ends);
    }

    /** Returns the number of ready, unacknowledged, delayed and dead messages. */
    public static long messages(QueueCounts counts) {
        return counts.ready() + counts.inFlight() + counts.delayed() + counts.dead();
    }
}
