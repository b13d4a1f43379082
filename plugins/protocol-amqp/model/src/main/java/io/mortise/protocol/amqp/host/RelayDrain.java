// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Refusals;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueCounts;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Waits until the messages that are in the {@link RelayQueue} now have been routed. Confined to the
 * lane of the relay.
 *
 * <p>The queue is first in, first out. If it holds N messages at some moment, they have all been
 * routed once N more messages are settled, or once the queue is empty. The first condition ends the
 * wait while publishers keep the queue from becoming empty. The second ends it if another version
 * of the plugin consumes the queue. Held messages have their route already, and count on neither
 * side.
 */
final class RelayDrain {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_STALL_SECONDS = 30;

    private final Queue queue;
    private final LongSupplier routedCount;
    private final LongSupplier heldCount;
    private final ProtocolContext context;
    private final Executor lane;
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private long targetCount = Long.MAX_VALUE;
    private long minRemaining = Long.MAX_VALUE;
    private long progressNanos;

    /**
     * Creates a wait.
     *
     * @param routedCount supplies the number of messages that the relay has routed and settled
     * @param heldCount supplies the number of held messages among those in flight
     */
    RelayDrain(
            Queue queue,
            LongSupplier routedCount,
            LongSupplier heldCount,
            ProtocolContext context,
            Executor lane) {
        this.queue = queue;
        this.routedCount = routedCount;
        this.heldCount = heldCount;
        this.context = context;
        this.lane = lane;
    }

    /** Starts waiting. The stage fails with {@code BUSY} if the relay stops making progress. */
    CompletionStage<Void> start() {
        lane.execute(this::count);
        return drained;
    }

    private void count() {
        var _ =
                queue.counts(lane)
                        .whenCompleteAsync(
                                (counts, failure) -> {
                                    if (failure == null) {
                                        check(counts);
                                    } else if (Refusals.isMissingResource(failure)) {
                                        drained.complete(null);
                                    } else {
                                        drained.completeExceptionally(failure);
                                    }
                                },
                                lane);
    }

    private void check(QueueCounts counts) {
        long routed = routedCount.getAsLong();
        long unrouted = counts.ready() + counts.inFlight() - heldCount.getAsLong();
        targetCount = Math.min(targetCount, routed + unrouted);
        long remaining = targetCount - routed;
        long now = context.clock().nanoTime();
        if (remaining < minRemaining) {
            minRemaining = remaining;
            progressNanos = now;
        }
        if (remaining <= 0) {
            drained.complete(null);
        } else if (TimeUnit.NANOSECONDS.toSeconds(now - progressNanos) < MAX_STALL_SECONDS) {
            context.scheduler().schedule(() -> lane.execute(this::count), CHECK_NANOS);
        } else {
            drained.completeExceptionally(
                    new RefusedException(
                            Reason.BUSY,
                            "the routing cannot change now: %d earlier messages have waited %d s for their queues"
                                    .formatted(remaining, MAX_STALL_SECONDS)));
        }
    }
}
