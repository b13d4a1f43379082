// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A queue of all messages of one topic, or of one of its partitions, from given offsets on: what
 * Kafka calls a share partition. Retention does not wait for it, so its messages keep their {@link
 * QueueDelivery#partition partition} and offset. It is deleted some seconds after its topic. Adding
 * or removing a filter is refused as {@code UNSUPPORTED}.
 */
@ProviderType
public interface TopicQueue extends Queue {
    /** As a start offset: the first record that the partition has. */
    long EARLIEST = 0;

    /** As a start offset: the last stable offset. */
    long LATEST = Long.MAX_VALUE;

    /** What it reads. */
    QueueSource source();

    /**
     * How it stands in each of its partitions that is led here, by index. What was settled before
     * by the same thread is in.
     */
    CompletionStage<List<Position>> positions(Executor executor);

    /**
     * Begins anew in one partition: everything from {@code offset} on is delivered as if it had
     * never been, and nothing below. Consumers hear {@link QueueListener#overdue} for what they had
     * of that partition.
     *
     * @param offset outside the log: its nearer end
     * @return completes once it holds; of a durable queue it outlives kill -9 then. Refused as
     *     {@code NOT_READY} if the queue reads no such partition now
     */
    CompletionStage<Void> seek(int partition, long offset, Executor executor);

    /** Returns true if records of open and aborted transactions are delivered. */
    default boolean readsUncommitted() {
        return false;
    }

    /**
     * Sets whether a queue of one partition delivers the records of a transaction at once, whatever
     * its outcome, or when it commits. The change applies to records that the queue has not read
     * yet, and to all records after a {@link #seek}. No committed record is lost by a change;
     * switching it off delivers the records of open transactions again when they commit.
     *
     * @return completes when the change is durable. Refused as {@code UNSUPPORTED} by a queue of a
     *     whole topic
     */
    default CompletionStage<Void> readUncommitted(boolean enabled, Executor executor) {
        return CompletableFuture.failedFuture(
                new RefusedException(
                        Reason.UNSUPPORTED, "this queue reads committed records only"));
    }

    /**
     * Lets a lease expire {@code millis} from now; 0 releases the message.
     *
     * @return completes once the result outlives kill -9
     */
    default CompletionStage<QueueLease.Result> renewLease(
            QueueLease lease, long millis, Executor executor) {
        return CompletableFuture.completedFuture(QueueLease.Result.EXPIRED); // it has no leases
    }

    /**
     * Ends a lease.
     *
     * @return completes once the result outlives kill -9
     */
    default CompletionStage<QueueLease.Result> endLease(
            QueueLease lease, QueueLease.Outcome outcome, Executor executor) {
        return CompletableFuture.completedFuture(QueueLease.Result.EXPIRED); // it has no leases
    }

    /**
     * Reports that clients cannot reach the queue for a while. The current leases stay valid, but
     * their expiry counts as no return unless they are renewed first. A restart of the broker has
     * the same effect.
     */
    default void interruptLeases() {
        // It has no leases.
    }

    /**
     * How a queue stands in one partition.
     *
     * @param firstUnsettled the lowest offset that is not settled; {@code endOffset} if all are
     * @param unsettled messages that wait, are not due or are with consumers; of what the queue has
     *     not read yet every offset counts
     * @param endOffset the partition's high watermark
     */
    record Position(int partition, long firstUnsettled, long unsettled, long endOffset) {}
}
