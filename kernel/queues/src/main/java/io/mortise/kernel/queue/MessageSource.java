// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.RecordView;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Messages of one queue and partition that one kind of consumers gets: active ones, or dead ones.
 * Used on the lane.
 */
abstract class MessageSource {
    /** Whether it stands among those that have something to hand out. */
    boolean listed;

    abstract QueueReader queue();

    abstract Dispatcher dispatcher();

    abstract PartitionKey key();

    // What waits.

    /** Whether there is something to do. */
    abstract boolean waits();

    /** Whether nobody may get any of what waits before something else is settled. */
    abstract boolean heldUp();

    /** The highest priority of what waits. */
    abstract int top();

    /** Adds the lines of a priority and above that have messages. */
    abstract void collect(int minPriority, List<ReadyQueue> into);

    /** Returns true if older records of the partition still have to be searched for messages. */
    abstract boolean isSearching();

    /**
     * Makes a step.
     *
     * @param hands whether a consumer has room
     * @return whether another is worth making at once
     */
    abstract boolean step(boolean hands);

    /** The first message of a line that may be handed out, at or past {@code from}; -1: none. */
    abstract long next(ReadyQueue line, long from);

    /**
     * Shows a message of a line.
     *
     * @param hands whether it may be handed out
     * @return false if it waits, and all behind it; otherwise it was removed, or passed over
     */
    abstract boolean take(ReadyQueue line, RecordView record, boolean hands);

    /** Messages may wait for so long; -1: for ever. */
    abstract long ttlMillis();

    /** Whether nothing is known of any message but that it is there. */
    abstract boolean plain();

    /** So many more messages wait in a line, fewer if negative. */
    abstract void waiting(long more, long bytes);

    /** What waited is dropped, or gone from the log: forget what there is to know of it. */
    abstract void gone(long offset);

    /** More has gone so than can be told one by one. */
    abstract void retell();

    /** A message's payload, as far as it has to be known. */
    abstract long sizeBytes(long offset);

    // With consumers.

    /** A consumer gets a message. */
    abstract void handOut(long offset, AttachedConsumer consumer);

    /** It is acknowledged, or nobody is to have it. */
    abstract void done(long offset);

    /** A consumer wants nobody to have it. */
    abstract void reject(long offset);

    /** It comes back to its place. */
    abstract void comeBack(long offset, ReturnReason how);

    /** How often it came back; -1: a consumer may have had it, nobody knows how often. */
    abstract int returns(long offset);

    /** Why it is dead; null if it lives. */
    abstract @Nullable DeathReason death(long offset);
}
