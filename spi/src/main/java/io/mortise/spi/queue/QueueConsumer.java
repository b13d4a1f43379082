// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * A consumer of a queue. All methods must be called on the consumer's event loop, and return
 * immediately. Deliveries are identified by their {@link QueueDelivery#tag}. A tag that is unknown
 * or already settled is ignored.
 */
@ProviderType
public interface QueueConsumer {
    /** Acknowledges a message, so that it is never delivered again. */
    void acknowledge(long tag);

    /** Acknowledges all unsettled messages of this consumer up to and including {@code tag}. */
    void acknowledgeUpTo(long tag);

    /**
     * Returns a message to its original position in the queue, to be delivered again to any
     * consumer. If that exceeds the queue's delivery limit, the message becomes dead instead.
     */
    void release(long tag);

    /**
     * Returns a message that the consumer failed to process. This differs from {@link #release}
     * only in how {@link QueueOptions#retryDelay} applies.
     */
    void fail(long tag);

    /**
     * Rejects a message, so that it becomes dead with {@link DeathReason#REJECTED} and is not
     * delivered to another consumer.
     */
    void reject(long tag);

    /**
     * Sets the acknowledgement deadline of a message, overriding the queue's timeout.
     *
     * @param millis the time from now until the deadline. With -1 there is no deadline, and with 0
     *     the message returns to the queue immediately
     */
    void renew(long tag, long millis);

    /**
     * Turns a delivery of a {@link TopicQueue} into a lease, which no longer depends on this
     * consumer or counts towards its prefetch. The message stays in flight until {@link
     * TopicQueue#endLease} is called, or until the lease expires and the message is released. The
     * lease survives a broker crash once {@link #settled} completes.
     *
     * <p>For other queues and for dead messages, this is the same as {@link #renew}.
     *
     * @param token a non-negative token; see {@link QueueLease#token}
     * @param millis the duration, at least 1
     */
    void lease(long tag, long token, long millis);

    /**
     * Returns a stage that completes on the consumer's event loop once all settlements made before
     * this call would survive a broker crash. For a queue that is not durable, it completes once
     * they have taken effect.
     */
    CompletionStage<Void> settled();

    /**
     * Changes the maximum number of unsettled messages for this consumer. With 0 it is offered
     * none, but still counts as a consumer.
     *
     * <p>A message that the listener declines may be overtaken on its way to another consumer. A
     * protocol with credit avoids that by setting exactly the unsettled messages plus the credit,
     * even if that is 0, and by lowering the value before it settles a message. A consumer of
     * {@link Queue#consumeReadable} or {@link Queue#consumeSelected} can start without credit:
     * attach it with a prefetch of 1, and set 0 in the same task.
     *
     * <p>If a message is released, failed or given back while the value is 0, the messages that are
     * still on their way to the listener return to the queue too, uncounted, so that they cannot
     * overtake it. This does not apply to a consumer that uses {@link #take}.
     */
    void prefetch(int messages);

    /**
     * Requests the next message, regardless of the prefetch. Either a message is delivered or
     * {@link QueueListener#empty} is called.
     */
    void take();

    /** Resumes delivery after {@link QueueListener#deliver} returned false. */
    void resume();

    /**
     * Returns true if this consumer receives messages, and false while another consumer is the
     * queue's {@linkplain QueueOptions#singleActiveConsumer single active consumer}. The result may
     * change at any time.
     */
    boolean active();

    /**
     * Stops delivery to this consumer. It keeps its unsettled messages until it settles them or is
     * closed. Messages that have not yet reached the listener return to the queue.
     */
    void cancel();

    /**
     * Closes the consumer and returns all its unsettled messages to their original positions in one
     * step. Has no effect after {@link QueueListener#closed} was called.
     */
    void close();

    /**
     * Returns a message that the client has not processed. Unlike {@link #release}, this counts
     * neither towards the delivery limit nor in {@link QueueDelivery#returns}, and no retry delay
     * applies.
     */
    void giveBack(long tag);

    /**
     * Returns a message to its original position for the other consumers. This consumer is not
     * offered it again, and continues with the messages behind it. The exclusion ends when the
     * message leaves the queue or this consumer closes.
     *
     * <p>A consumer of {@link Queue#consumeReadable} or {@link Queue#consumeSelected} can exclude
     * 10 000 messages at a time, unless its queue is ordered by key or reads a whole topic. Other
     * consumers can exclude none.
     *
     * @param failed true to count the attempt like {@link #fail}, false to return the message like
     *     {@link #giveBack}
     * @return false if the consumer cannot exclude another message, which then remains unsettled
     */
    boolean exclude(long tag, boolean failed);

    /**
     * Stores a note with an unsettled message, in place of an earlier one. It is as durable as the
     * queue, and later {@linkplain QueueDelivery#note deliveries} have it, also those of the dead
     * message. Call it only if the broker's feature level is at least 19.
     *
     * @param note taken
     * @return false if the note has more than 8 KB, or the queue's notes would exceed 4 MB
     */
    boolean setNote(long tag, byte[] note);

    /**
     * Returns a message that is not delivered again before a delay has passed. A restart of the
     * broker may end the delay early.
     *
     * @param failed true to count the attempt like {@link #fail}, false to return the message like
     *     {@link #giveBack}
     */
    void retryAfter(long tag, long millis, boolean failed);

    /**
     * Restarts the {@linkplain QueueOptions#acknowledgeWithinMillis acknowledgement timeout} of all
     * unsettled messages whenever this consumer settles its oldest one. A client that works through
     * a large prefetch then times out only if it stops, or if it leaves a message behind.
     */
    void extendDeadlinesOnProgress();

    /**
     * Returns a stage that completes on the consumer's event loop once the consumer has been
     * offered all ready messages that it selects and has capacity for. That includes each message
     * whose publish or commit had completed before this call. The stage also completes if the
     * listener declines a message, or the consumer ends. It waits at most 3 s for a partition that
     * is not open, and 30 s in all. It never fails.
     */
    CompletionStage<Void> caughtUp();
}
