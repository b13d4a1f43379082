// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.spi.queue.QueueConsumer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Messages that a transaction has taken from one consumer, to acknowledge them if it commits. Until
 * it ends they neither go back to their queue nor move to another log. Any thread; stages complete
 * on the queue's lane and never fail.
 */
public final class ReservedMessages {
    private final QueueReader queue;
    private final List<MessageSource> sources = new ArrayList<>();
    private final List<QueuedMessage> messages = new ArrayList<>();
    private boolean complete = true;

    ReservedMessages(QueueReader queue) {
        this.queue = queue;
    }

    /**
     * Takes messages, behind all that the consumer has asked for so far.
     *
     * @return completes once a later process would know them
     */
    public static CompletableFuture<ReservedMessages> of(
            QueueConsumer consumer, Collection<Long> tags) {
        return ((ConsumerEnd) consumer).reserve(tags);
    }

    void add(MessageSource source, long offset) {
        var message = new QueuedMessage(queue.notes().key(), source.key(), offset);
        sources.add(source);
        messages.add(message);
        queue.lane().reserved().add(message);
    }

    void missed() {
        complete = false;
    }

    /** False if the consumer did not have one of them any more. */
    public boolean complete() {
        return complete;
    }

    /** Which they are. */
    public List<QueuedMessage> messages() {
        return messages;
    }

    /**
     * Acknowledges them, or gives them back.
     *
     * @return completes once that is durable, with false if the queue has ended without noting it
     */
    public CompletableFuture<Boolean> end(boolean acknowledge) {
        var noted = new CompletableFuture<Boolean>();
        queue.lane()
                .execute(
                        () -> {
                            for (int i = 0; i < messages.size(); i++) {
                                end(sources.get(i), messages.get(i), acknowledge);
                            }
                            queue.notes()
                                    .whenDurable(
                                            refusal ->
                                                    noted.complete(
                                                            refusal == null && !queue.ended()));
                        });
        return noted;
    }

    private void end(MessageSource source, QueuedMessage message, boolean acknowledge) {
        queue.lane().reserved().remove(message);
        if (queue.ended()) {
            return;
        }
        if (acknowledge) {
            source.done(message.offset());
        } else {
            source.comeBack(message.offset(), ReturnReason.RELEASED);
        }
        source.dispatcher().goOnIfWaiting();
    }
}
