// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.append;

import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;

/**
 * The place in the {@link AppendOrder} of a batch that no {@link PartitionWriter} builds. Once it
 * is stamped, later batches of the partition wait until {@link #appended} or {@link #abandon} is
 * called. Confined to its serial executor.
 */
public final class StampedAppend {
    private final PartitionOrder.Ticket ticket;
    private final Executor executor;
    private @Nullable Runnable onTurn;
    private boolean ended;

    /**
     * Creates the place of a batch.
     *
     * @param executor runs the task of {@link #onTurn}
     */
    public StampedAppend(
            AppendOrder order, Topic topic, int partition, int firstRank, Executor executor) {
        this.ticket = order.of(topic, partition).new Ticket(firstRank);
        this.executor = executor;
    }

    /** Returns the stamp of a new round that consists of these batches. */
    public static long stamp(AppendOrder order, List<StampedAppend> batches, int highestRank) {
        long stamp = order.stamp(batches.stream().map(it -> it.ticket).toList(), highestRank);
        order.noteQos0();
        // Event loops do not block behind a parked ticket.
        batches.forEach(it -> it.ticket.park(it::wake));
        return stamp;
    }

    /** Runs a task when the partition's earlier batches have been appended. */
    public void onTurn(Runnable task) {
        onTurn = task;
        check();
    }

    private void wake() {
        executor.execute(this::check);
    }

    private void check() {
        Runnable task = onTurn;
        if (task != null && !ended && ticket.awaitTurn(this::wake)) {
            onTurn = null;
            task.run();
        }
    }

    public void appended(long endOffset) {
        ended = true;
        ticket.appended(endOffset);
    }

    /** Gives up the place. Does nothing if the batch was appended or abandoned. */
    public void abandon() {
        if (!ended) {
            ended = true;
            ticket.leave();
        }
    }
}
