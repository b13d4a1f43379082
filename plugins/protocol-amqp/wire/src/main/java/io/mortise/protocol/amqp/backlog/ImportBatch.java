// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.backlog;

import io.mortise.protocol.amqp.backlog.SourceQueue.Delivery;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.mapping.ImportedMessage;
import io.mortise.protocol.amqp.mapping.ImportedMessage.Destination;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Appends the deliveries of one batch as they arrive, and acknowledges those that have become
 * durable at its end. A crash in between leaves them in both brokers. Not thread-safe. Blocks.
 */
final class ImportBatch implements SourceQueue.Receiver {
    /** The bytes that may wait for the disk, beyond which no further delivery is read. */
    static final int MAX_UNWRITTEN_BYTES = 4 << 20;

    private final TargetQueue target;
    private final Destination destination;
    private final Clock clock;
    private final List<Appended> appended = new ArrayList<>();

    /** The number of appended messages whose outcome has been awaited. */
    private int awaited;

    private long bytes;
    private long unwrittenBytes;
    private @Nullable String refusal;

    private record Appended(long tag, boolean lifetimeRestarts, CompletableFuture<Void> durable) {}

    /**
     * The messages that have left RabbitMQ.
     *
     * @param bytes the size of all appended messages
     * @param refusal why a message was not stored, or null
     */
    record Outcome(int moved, int restartedLifetimes, long bytes, @Nullable String refusal) {}

    ImportBatch(TargetQueue target, Destination destination, Clock clock) {
        this.target = target;
        this.destination = destination;
        this.clock = clock;
    }

    @Override
    public void accept(Delivery delivery) throws Obstacle, InterruptedException {
        int bodyBytes = delivery.content().body().readableBytes();
        if (!target.fits(bodyBytes)) {
            requireDurable();
            target.awaitRoom(bodyBytes);
        }
        ImportedMessage message = convert(delivery);
        appended.add(
                new Appended(
                        delivery.tag(),
                        message.lifetimeRestarts(),
                        target.append(message.headers(), delivery.content().body())));
        int size = bodyBytes + delivery.content().properties().asBuffer().readableBytes();
        bytes += size;
        unwrittenBytes += size;
        // The topic may refuse a large message, which later ones must not overtake.
        if (size > MemoryBudget.SMALL_BYTES || unwrittenBytes > MAX_UNWRITTEN_BYTES) {
            requireDurable();
        }
    }

    private ImportedMessage convert(Delivery delivery) throws Obstacle {
        try {
            return ImportedMessage.of(
                    delivery.exchange(),
                    delivery.routingKey(),
                    delivery.content().properties(),
                    destination,
                    clock.wallMillis());
        } catch (AmqpException invalid) {
            throw new Obstacle("the next message is invalid here: " + invalid.replyText());
        }
    }

    private void requireDurable() throws Obstacle, InterruptedException {
        awaitAppends();
        if (refusal != null) {
            throw new Obstacle(refusal);
        }
    }

    private void awaitAppends() throws InterruptedException {
        // Waiting for the last one first spares a wake-up for each of the others.
        for (Appended each : appended.subList(awaited, appended.size()).reversed()) {
            try {
                each.durable().get();
            } catch (ExecutionException refused) {
                Throwable cause = refused.getCause() == null ? refused : refused.getCause();
                refusal = "a message was refused here: " + cause.getMessage();
            }
        }
        awaited = appended.size();
        unwrittenBytes = 0;
    }

    /** Waits for all appends, and acknowledges the messages that are durable in the queue. */
    Outcome settle(SourceQueue source) throws Obstacle, InterruptedException {
        awaitAppends();
        target.recount();
        List<Appended> stored =
                appended.stream().filter(it -> !it.durable().isCompletedExceptionally()).toList();
        if (refusal != null) {
            stored.forEach(it -> source.acknowledge(it.tag(), false));
        } else if (!stored.isEmpty()) {
            source.acknowledge(stored.getLast().tag(), true);
        }
        int restarted = (int) stored.stream().filter(Appended::lifetimeRestarts).count();
        return new Outcome(stored.size(), restarted, bytes, refusal);
    }
}
