// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordCopy;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * The messages of one queue and partition that go to one kind of consumer: either the active
 * messages or the dead letters. Confined to the queue's executor ({@code QueueExecutor}).
 */
public abstract class MessageSource extends PendingSource {
    public abstract QueueState queue();

    public abstract Dispatcher dispatcher();

    public abstract PartitionKey key();

    /** Returns true for active messages, and false for dead letters. */
    public abstract boolean isActive();

    // Ready messages.

    /**
     * Returns the arrival number of the oldest ready message of the highest priority, or {@link
     * Long#MAX_VALUE} if the length limit can drop none.
     */
    public abstract long headArrival();

    /** Drops the message of {@link #headArrival} if the queue exceeds its length limit. */
    public abstract void dropHead();

    /** Returns true if no ready message can be delivered until another message is settled. */
    public abstract boolean isBlocked();

    /** Returns the highest priority among the ready messages. */
    public abstract int top();

    /** Visits the non-empty ready queues of {@code minPriority} and above. */
    public abstract void collect(int minPriority, Consumer<ReadyQueue> into);

    /** Returns true if older records of the partition still have to be searched for messages. */
    public abstract boolean isSearching();

    /** Returns the first deliverable offset of a ready queue at or after {@code from}, or -1. */
    public abstract long next(ReadyQueue line, long from);

    /**
     * Processes a message that was read for a ready queue.
     *
     * @param hands true if the message may be delivered
     * @return false if the message and all later ones must wait; true if it was removed or skipped
     */
    public abstract boolean take(ReadyQueue line, RecordView record, boolean hands);

    /** Returns true if a ready message's time to live has passed. */
    public abstract boolean isExpired(RecordView record);

    /** Removes a ready message that a consumer has just received. */
    public abstract void delivered(ReadyQueue line, RecordView record);

    /** Returns the queue's message time to live in milliseconds, or -1 if unlimited. */
    public abstract long ttlMillis();

    /**
     * Returns the start of a message's time to live.
     *
     * @param recordMillis the later of the message's timestamp and its due time
     */
    public long ttlStartMillis(long offset, long recordMillis) {
        return recordMillis;
    }

    /** Returns true if no per-message state exists, so that offsets can be removed in bulk. */
    public abstract boolean plain();

    /** Adjusts the number and size of ready messages by the given, possibly negative, amounts. */
    public abstract void waiting(long more, long bytes);

    /** Removes the state of a ready message that was dropped or deleted from the log. */
    public abstract void gone(long offset);

    /** Requires a snapshot at the next write, because the changes cannot be stored as a delta. */
    public abstract void requireSnapshot();

    /** Returns a message's payload size in bytes, or 0 if it is not tracked. */
    public abstract long sizeBytes(long offset);

    // In-flight messages.

    /** Records that a message was delivered to a consumer. */
    public abstract void handOut(long offset, AttachedConsumer consumer);

    /** Leases an {@linkplain #isActive active} message that its consumer has given up. */
    public abstract void lease(long offset, long token, long millis);

    /** Removes a message that was acknowledged or is to be discarded. */
    public abstract void done(long offset);

    /** Handles a consumer's rejection of a message. */
    public abstract void reject(long offset);

    /** Requeues an in-flight message at its original position. */
    public final void requeue(long offset, ReturnReason how) {
        requeue(offset, how, 0);
    }

    /** Like {@link #requeue(long, ReturnReason)}, with a delay, which dead letters do not have. */
    public abstract void requeue(long offset, ReturnReason how, long minDelayMillis);

    /** See {@link io.mortise.spi.queue.QueueDelivery#note}. */
    public abstract byte @Nullable [] note(long offset);

    /** Sets a note that the queue's budget has counted. */
    public abstract void setNote(long offset, byte[] note);

    /**
     * Returns a message's return count, or -1 if it may have been delivered an unknown number of
     * times.
     */
    public abstract int returns(long offset);

    /** Returns true if a consumer has given the message back since the broker started. */
    public abstract boolean wasGivenBack(long offset);

    /** Returns the reason why a message was dead-lettered, or null if it is active. */
    public abstract @Nullable DeathReason death(long offset);

    /** Adds the copy of a message to a batch, with its delivery history. */
    final void addTo(DeliveryBatch batch, RecordCopy copy, long offset) {
        batch.add(copy, key(), returns(offset), wasGivenBack(offset), death(offset));
        byte[] note = note(offset);
        if (note != null) {
            batch.setLastNote(note);
        }
    }
}
