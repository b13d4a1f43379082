// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.queue.offset.QueuedMessage;
import io.mortise.spi.queue.QueueConsumer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Messages that a transaction has taken over from one consumer, to acknowledge them if it commits.
 * Until it ends, they are neither requeued nor copied to another log. May be used from any thread;
 * stages complete on the queue's executor and never fail.
 */
public final class ReservedMessages {
    private final QueueState queue;
    private final List<MessageSource> sources = new ArrayList<>();
    private final List<QueuedMessage> messages = new ArrayList<>();
    private boolean complete = true;

    ReservedMessages(QueueState queue) {
        this.queue = queue;
    }

    /**
     * Reserves the messages with the given tags, after the consumer's earlier commands.
     *
     * @return a future that completes once the queue's state for these messages is durable
     */
    public static CompletableFuture<ReservedMessages> of(
            QueueConsumer consumer, Collection<Long> tags) {
        return ((ConsumerEndpoint) consumer).reserve(tags);
    }

    void add(MessageSource source, long offset) {
        var message = new QueuedMessage(queue.writer().key(), source.key(), offset);
        sources.add(source);
        messages.add(message);
        queue.executor().reserved().add(message);
    }

    void missed() {
        complete = false;
    }

    /** Returns false if the consumer no longer had one of the requested messages. */
    public boolean complete() {
        return complete;
    }

    /** Returns the reserved messages if their queue survives a restart, and otherwise none. */
    public List<QueuedMessage> durableMessages() {
        return queue.writer().durable() ? messages : List.of();
    }

    /**
     * Acknowledges or requeues the reserved messages.
     *
     * @return a future that completes with true once the change is durable, or with false if the
     *     queue ended without storing it
     */
    public CompletableFuture<Boolean> end(boolean acknowledge) {
        var noted = new CompletableFuture<Boolean>();
        queue.executor()
                .execute(
                        () -> {
                            for (int i = 0; i < messages.size(); i++) {
                                end(sources.get(i), messages.get(i), acknowledge);
                            }
                            queue.writer()
                                    .whenDurable(
                                            refusal ->
                                                    noted.complete(
                                                            refusal == null && !mayBeUnstored()));
                        });
        return noted;
    }

    private boolean mayBeUnstored() {
        return queue.ended() && queue.writer().durable();
    }

    private void end(MessageSource source, QueuedMessage message, boolean acknowledge) {
        queue.executor().reserved().remove(message);
        if (queue.ended()) {
            return;
        }
        if (acknowledge) {
            source.done(message.offset());
        } else {
            source.requeue(message.offset(), ReturnReason.RELEASED);
        }
        source.dispatcher().scheduleDispatchIfWaiting();
    }
}
