// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The messages of one queue and partition that go to one kind of consumer: either the active
 * messages or the dead letters. Confined to the queue's executor ({@link QueueExecutor}).
 */
abstract class MessageSource {
    /** True if this source is in its dispatcher's list of sources with pending work. */
    boolean listed;

    abstract QueueReader queue();

    abstract Dispatcher dispatcher();

    abstract PartitionKey key();

    // Ready messages.

    /** Returns true if this source has ready messages or unread records. */
    abstract boolean waits();

    /** Returns true if no ready message can be delivered until another message is settled. */
    abstract boolean isBlocked();

    /** Returns the highest priority among the ready messages. */
    abstract int top();

    /** Adds the non-empty ready queues of {@code minPriority} and above to {@code into}. */
    abstract void collect(int minPriority, List<ReadyQueue> into);

    /** Returns true if older records of the partition still have to be searched for messages. */
    abstract boolean isSearching();

    /**
     * Performs one step of reading and dispatching.
     *
     * @param hands true if a consumer has capacity
     * @return true if another step should follow immediately
     */
    abstract boolean step(boolean hands);

    /** Returns the first deliverable offset of a ready queue at or after {@code from}, or -1. */
    abstract long next(ReadyQueue line, long from);

    /**
     * Processes a message that was read for a ready queue.
     *
     * @param hands true if the message may be delivered
     * @return false if the message and all later ones must wait; true if it was removed or skipped
     */
    abstract boolean take(ReadyQueue line, RecordView record, boolean hands);

    /** Returns the queue's message time to live in milliseconds, or -1 if unlimited. */
    abstract long ttlMillis();

    /** Returns true if no per-message state exists, so that offsets can be removed in bulk. */
    abstract boolean plain();

    /** Adjusts the number and size of ready messages by the given, possibly negative, amounts. */
    abstract void waiting(long more, long bytes);

    /** Removes the state of a ready message that was dropped or deleted from the log. */
    abstract void gone(long offset);

    /** Requires a snapshot at the next write, because the changes cannot be stored as a delta. */
    abstract void requireSnapshot();

    /** Returns a message's payload size in bytes, or 0 if it is not tracked. */
    abstract long sizeBytes(long offset);

    // In-flight messages.

    /** Records that a message was delivered to a consumer. */
    abstract void handOut(long offset, AttachedConsumer consumer);

    /** Removes a message that was acknowledged or is to be discarded. */
    abstract void done(long offset);

    /** Handles a consumer's rejection of a message. */
    abstract void reject(long offset);

    /** Requeues an in-flight message at its original position. */
    abstract void requeue(long offset, ReturnReason how);

    /**
     * Returns a message's return count, or -1 if it may have been delivered an unknown number of
     * times.
     */
    abstract int returns(long offset);

    /** Returns the reason why a message was dead-lettered, or null if it is active. */
    abstract @Nullable DeathReason death(long offset);
}
