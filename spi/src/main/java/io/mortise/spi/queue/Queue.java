// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.StoredMessage;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A queue of the messages that were published while one of its filters matched them. Each message
 * is in the queue once, even if several filters match, and the messages of a partition keep their
 * order.
 *
 * <p>Methods may be called from any thread and return immediately. Calls from one thread take
 * effect in order. Stages complete on the given executor, or fail there with a {@link
 * io.mortise.spi.RefusedException}. After the queue is deleted, they fail with {@code
 * UNKNOWN_RESOURCE}.
 */
@ProviderType
public interface Queue {
    /** Returns the specification with which the queue was declared, with its current options. */
    QueueSpec spec();

    /** Returns the current filters, in the order in which they were added. */
    List<QueueFilter> filters();

    /**
     * Adds a filter, so that the queue receives matching messages that are published from now on.
     * Earlier messages are not added. A filter without wildcards matches exactly one address.
     * Adding an existing filter has no effect.
     *
     * @return a stage that completes once the filter applies to all further publishes and, for a
     *     durable queue, would survive a broker crash. If the selector is invalid, the stage fails
     *     with {@code INVALID_REQUEST} and a message that gives the problem and its position
     */
    CompletionStage<Void> addFilter(QueueFilter filter, Executor executor);

    /** Adds a filter without a selector. See {@link #addFilter(QueueFilter, Executor)}. */
    default CompletionStage<Void> addFilter(AddressFilter addresses, Executor executor) {
        return addFilter(new QueueFilter(addresses), executor);
    }

    /**
     * Removes a filter, so that it adds no messages that are published from now on. Messages that
     * are already in the queue remain. Removing a filter that does not exist has no effect.
     */
    CompletionStage<Void> removeFilter(QueueFilter filter, Executor executor);

    /** Removes a filter without a selector. See {@link #removeFilter(QueueFilter, Executor)}. */
    default CompletionStage<Void> removeFilter(AddressFilter addresses, Executor executor) {
        return removeFilter(new QueueFilter(addresses), executor);
    }

    /**
     * Attaches a consumer, which receives messages as soon as they are available. {@link
     * QueueListener#closed} is called if the consumer is refused or the queue becomes unavailable.
     */
    QueueConsumer consume(ConsumerSpec spec, QueueListener listener);

    /**
     * Like {@link #consume}, for a consumer that may read only some of the messages. The others
     * stay in the queue for other consumers, and do not hold back later messages. They are tested
     * again when the {@linkplain io.mortise.spi.security.Security#version access rules change}.
     *
     * @param readable tests a borrowed message. It is called on a thread of the broker, never
     *     concurrently, and must neither block nor throw
     */
    QueueConsumer consumeReadable(
            ConsumerSpec spec, QueueListener listener, Predicate<StoredMessage> readable);

    /**
     * Makes a queue with a single user drop the messages that this user may not read, instead of
     * keeping them for other consumers. A message is tested when it arrives, and again if no
     * consumer takes it. Dropped messages are counted, and do not become dead letters. The test is
     * not stored across a restart of the broker.
     *
     * @param readable as for {@link #consumeReadable}
     */
    void dropUnreadable(Predicate<StoredMessage> readable);

    /**
     * Keeps each group of messages with one consumer. A message's group is the value that a {@link
     * Selector} sees under the given identifier; a message without one belongs to no group. The
     * first consumer that gets a message of a group also gets the later ones that it selects, until
     * it has stopped consuming and has no unsettled message. While that consumer is full, the
     * messages behind the group's next one wait too.
     *
     * <p>Call it before consumers are attached. It is not stored across a restart of the broker.
     *
     * @throws RefusedException with {@code UNSUPPORTED} for a {@link TopicQueue} or a queue that is
     *     ordered by key
     */
    void groupBy(String identifier);

    /**
     * Attaches a consumer to the dead messages of a queue that {@linkplain QueueOptions#keepsDead
     * keeps} them. Acknowledging a dead message removes it. A message that is released or rejected
     * stays dead and is delivered again.
     *
     * <p>These consumers compete only with each other, and are not included in the queue's consumer
     * count. In all other respects this behaves like {@link #consume}.
     */
    QueueConsumer consumeDead(ConsumerSpec spec, QueueListener listener);

    /**
     * Returns true if a publisher may add a message, and false while the queue is full and
     * {@linkplain QueueOptions.Overflow#REFUSE refuses} messages. The result is a snapshot:
     * publishes in progress may still take the queue over its limit.
     */
    boolean accepts();

    /**
     * Changes the queue's options, for existing messages and consumers as well as new ones. A new
     * acknowledgement timeout is measured from now. Dead messages that are already kept remain.
     *
     * @return a stage that completes once the options apply and, for a durable queue, would survive
     *     a broker crash
     */
    CompletionStage<Void> change(QueueOptions options, Executor executor);

    /**
     * Returns the queue's statistics. They include every message that was acknowledged to its
     * publisher before this call, and every earlier settlement by the calling thread.
     */
    CompletionStage<QueueCounts> counts(Executor executor);

    /**
     * Reads the oldest ready message for monitoring, without delivering it.
     *
     * @param mapper extracts a value from the borrowed message. It runs on a thread of the broker
     *     and must not block
     * @return a stage with the value, which is empty if no message is ready, or if the message is
     *     only in the object store or cannot be read within a few seconds
     */
    <T> CompletionStage<Optional<T>> peek(Function<StoredMessage, T> mapper, Executor executor);

    /**
     * Drops all ready messages. Messages that are in flight to consumers remain.
     *
     * @return a stage with the number of dropped messages
     */
    CompletionStage<Long> purge(Executor executor);

    /**
     * Deletes the queue and notifies its consumers through {@link QueueListener#closed}. The
     * messages remain in their topics.
     *
     * @param ifUnused true to refuse with {@code IN_USE} if the queue has consumers
     * @param ifEmpty true to refuse with {@code IN_USE} if the queue has ready or dead messages
     * @return a stage with the number of messages that were ready
     */
    CompletionStage<Long> delete(boolean ifUnused, boolean ifEmpty, Executor executor);

    /**
     * Like {@link #consumeReadable}, for a consumer that receives only the messages that a selector
     * selects. It gets them in the queue's order, and holds up no messages that it does not select.
     * Its priority is guaranteed only among consumers with the same selector.
     *
     * @throws RefusedException with {@code INVALID_REQUEST} if the selector is invalid, or with
     *     {@code UNSUPPORTED} for a {@link TopicQueue} or a queue that is ordered by key
     */
    QueueConsumer consumeSelected(
            ConsumerSpec spec,
            QueueListener listener,
            Predicate<StoredMessage> readable,
            Selector selector);

    /**
     * Offers a listener the ready messages in delivery order, and then those that arrive later,
     * without removing them. No message is offered again once the listener has accepted it. Delayed
     * and unsettled messages are offered when they become ready.
     *
     * @param loop as in {@link ConsumerSpec}
     * @param readable as for {@link #consumeReadable}
     * @throws RefusedException with {@code INVALID_REQUEST} if the selector is invalid
     */
    QueueBrowser browse(
            Executor loop,
            QueueListener listener,
            Predicate<StoredMessage> readable,
            @Nullable Selector selector);
}
