// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

/**
 * A snapshot of a queue's statistics. Times are in milliseconds since the Unix epoch.
 *
 * @param ready the number of messages that are waiting for a consumer
 * @param readyBytes the total payload size of the ready messages, or -1 if the queue has no size
 *     limit
 * @param oldestMillis the publish time of the first ready message, or -1 if no message is ready
 * @param delayed the number of messages that are not yet due
 * @param inFlight the number of messages that are delivered but not settled
 * @param dead the number of dead messages that are kept, including those that were delivered
 *     through {@link Queue#consumeDead} and are not yet acknowledged
 * @param consumers the number of attached consumers that are not cancelled, excluding those with a
 *     prefetch of 0
 * @param arrived the number of messages from all publishers that entered the queue since this node
 *     started. After a crash, the last messages from before the crash are counted again
 * @param meanBytes the mean payload size of the messages counted in {@code arrived}. If there are
 *     none, this is the size of one earlier message, or -1 if none has been read
 * @param newestMillis the publish time of the last message counted in {@code arrived}, or -1 if
 *     there is none
 */
public record QueueCounts(
        long ready,
        long readyBytes,
        long oldestMillis,
        long delayed,
        long inFlight,
        long dead,
        int consumers,
        long arrived,
        long meanBytes,
        long newestMillis) {

    /** Creates the statistics of a queue that has received no messages since this node started. */
    public QueueCounts(
            long ready,
            long readyBytes,
            long oldestMillis,
            long delayed,
            long inFlight,
            long dead,
            int consumers) {
        this(ready, readyBytes, oldestMillis, delayed, inFlight, dead, consumers, 0, -1, -1);
    }
}
