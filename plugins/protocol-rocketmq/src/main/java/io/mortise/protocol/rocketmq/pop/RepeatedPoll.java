// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.mapping.MessageMapping;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the messages of an earlier attempt from the log again, for a poll that repeats its attempt
 * id. Confined to the poll's event loop.
 */
final class RepeatedPoll {
    private final Services services;
    private final Topic topic;
    private final Poll poll;
    private final List<Popped> messages = new ArrayList<>();

    private RepeatedPoll(Services services, Topic topic, Poll poll) {
        this.services = services;
        this.topic = topic;
        this.poll = poll;
    }

    /**
     * Returns the messages with receipts for the poll, without those that are no longer in the log.
     * The stage completes on the poll's event loop.
     */
    static CompletionStage<List<Popped>> read(
            Services services, Topic topic, Poll poll, List<Attempts.Delivery> deliveries) {
        var repeated = new RepeatedPoll(services, topic, poll);
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        for (Attempts.Delivery delivery : deliveries) {
            done = done.thenComposeAsync(_ -> repeated.new Read(delivery).start(), poll.loop);
        }
        return done.thenApply(_ -> repeated.messages);
    }

    private final class Read implements Records.Visitor {
        private final Attempts.Delivery delivery;
        private final Receipt receipt;
        private final Records.Reader reader;
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        Read(Attempts.Delivery delivery) {
            Receipt earlier = delivery.receipt();
            this.delivery = delivery;
            this.receipt =
                    new Receipt(
                            earlier.partition(),
                            earlier.offset(),
                            poll.popMillis,
                            poll.invisibleMillis);
            this.reader =
                    services.records()
                            .reader(Catalog.partition(topic, receipt.partition()), poll.loop);
        }

        CompletionStage<Void> start() {
            reader.read(receipt.offset(), 1, this);
            return done;
        }

        @Override
        public boolean visit(StoredMessage stored) {
            if (stored.offset() == receipt.offset() && poll.refusal(stored) == null) {
                messages.add(
                        new Popped(
                                MessageMapping.message(stored),
                                stored.timestampMillis(),
                                delivery.returns(),
                                receipt));
            }
            return false;
        }

        @Override
        public void ended(long nextOffset, @Nullable Refusal refusal) {
            reader.close();
            if (refusal == null) {
                done.complete(null);
            } else {
                done.completeExceptionally(refusal.asException());
            }
        }
    }
}
