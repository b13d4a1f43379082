// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A queue of all messages in one topic or one partition, starting at given offsets. It corresponds
 * to a share partition in Kafka.
 *
 * <p>Retention does not wait for this queue, so its messages keep their {@link
 * QueueDelivery#partition partition} and offset. The queue is deleted a few seconds after its
 * topic. Adding or removing a filter is refused with {@code UNSUPPORTED}.
 */
@ProviderType
public interface TopicQueue extends Queue {
    /** The start offset that selects the first available record of a partition. */
    long EARLIEST = 0;

    /** The start offset that selects the last stable offset of a partition. */
    long LATEST = Long.MAX_VALUE;

    /** Returns the topic and partitions that this queue reads. */
    QueueSource source();

    /**
     * Returns the queue's position in each of its partitions that this node leads, ordered by
     * index. The result includes every earlier settlement by the calling thread.
     */
    CompletionStage<List<Position>> positions(Executor executor);

    /**
     * Resets the queue's position in one partition. All messages at and above {@code offset} are
     * delivered as if for the first time, and no message below it is delivered. Consumers receive
     * {@link QueueListener#overdue} for their unsettled messages from that partition.
     *
     * @param offset the new position. An offset outside the log is moved to the nearer end of the
     *     log
     * @return a stage that completes once the position applies and, for a durable queue, would
     *     survive a broker crash. It fails with {@code NOT_READY} if the queue does not currently
     *     read that partition
     */
    CompletionStage<Void> seek(int partition, long offset, Executor executor);

    /** Returns true if records of open and aborted transactions are delivered. */
    boolean readsUncommitted();

    /**
     * Sets whether a queue of one partition delivers the records of a transaction immediately,
     * regardless of its outcome, or only when it commits. The change applies to records that the
     * queue has not read yet, and to all records after a {@link #seek}. A change loses no committed
     * record. After the option is disabled, the records of open transactions are delivered again
     * when they commit.
     *
     * @return a stage that completes when the change is durable. It fails with {@code UNSUPPORTED}
     *     for a queue of a whole topic
     */
    CompletionStage<Void> readUncommitted(boolean enabled, Executor executor);

    /**
     * Sets a lease to expire {@code millis} from now. With 0, the message is released.
     *
     * @return a stage that completes once the result would survive a broker crash
     */
    CompletionStage<QueueLease.Result> renewLease(QueueLease lease, long millis, Executor executor);

    /**
     * Ends a lease with the given outcome.
     *
     * @return a stage that completes once the result would survive a broker crash
     */
    CompletionStage<QueueLease.Result> endLease(
            QueueLease lease, QueueLease.Outcome outcome, Executor executor);

    /**
     * Reports that clients are temporarily unable to reach the queue. The current leases stay
     * valid, but their expiry does not count as a return of the message unless they are renewed
     * first. A restart of the broker has the same effect.
     */
    void interruptLeases();

    /**
     * The position of a queue in one partition.
     *
     * @param firstUnsettled the lowest offset that is not settled, or {@code endOffset} if all are
     *     settled
     * @param unsettled the number of messages that are ready, delayed or in flight. In the range
     *     that the queue has not read yet, every offset counts as a message
     * @param endOffset the partition's high watermark
     */
    record Position(int partition, long firstUnsettled, long unsettled, long endOffset) {}
}
