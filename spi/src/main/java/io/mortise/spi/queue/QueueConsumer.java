// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * One consumer of a queue. Every method is called on its loop and returns at once. Tags are those
 * of {@link QueueDelivery#tag}; one that is unknown or settled already is passed over.
 */
@ProviderType
public interface QueueConsumer {
    /** The message is done with and never delivered again. */
    void acknowledge(long tag);

    /** The same for every message up to {@code tag} that this consumer has not settled. */
    void acknowledgeUpTo(long tag);

    /**
     * Puts the message back to where it was in the queue, to be delivered again, to whichever
     * consumer. Past the queue's delivery limit it is dead instead.
     */
    void release(long tag);

    /**
     * The same, since the consumer failed with it: only {@link QueueOptions#retryDelay} makes a
     * difference.
     */
    void fail(long tag);

    /** Nobody is to have the message: it is dead ({@link DeathReason#REJECTED}). */
    void reject(long tag);

    /**
     * The message is to be acknowledged within {@code millis} from now, whatever the queue asks
     * for; -1: at any time. 0 gives it back at once.
     */
    void renew(long tag, long millis);

    /**
     * Turns a delivery of a {@link TopicQueue} into a lease, which no longer depends on this
     * consumer or counts towards its prefetch. The message stays in flight until {@link
     * TopicQueue#endLease} is called or the time is up, when it is released. The lease outlives
     * kill -9 once {@link #settled} completes. For other queues and for dead messages, this is the
     * same as {@link #renew}.
     *
     * @param token not negative; see {@link QueueLease#token}
     * @param millis the duration, at least 1
     */
    default void lease(long tag, long token, long millis) {
        renew(tag, millis);
    }

    /**
     * Completes on the loop once all that was settled before this call outlives kill -9; of an
     * ephemeral queue, once it has taken effect.
     */
    CompletionStage<Void> settled();

    /** Changes how many messages it may have unsettled. */
    void prefetch(int messages);

    /**
     * Asks for the next message whatever the prefetch says: it is delivered, or the listener hears
     * {@link QueueListener#empty}.
     */
    void take();

    /** The listener, which had answered false, can take again. */
    void resume();

    /**
     * Whether it gets messages: false while another is the queue's {@linkplain
     * QueueOptions#singleActiveConsumer single active consumer}. An answer of this moment.
     */
    default boolean active() {
        return true;
    }

    /**
     * Nothing more is delivered. What it has not settled stays with it, to be settled or closed;
     * what is on its way to the listener goes back.
     */
    void cancel();

    /**
     * Ends it: what it has not settled is released, in one go and at its old places. Does nothing
     * after {@link QueueListener#closed}.
     */
    void close();
}
