// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.append;

import io.mortise.kernel.record.OrderStamp;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The open batches of one event loop, at most one for each partition. They share one {@link
 * OrderStamp} and are appended together: at the end of the loop iteration, when one is full, or
 * when the ranks are exhausted. Confined to that event loop.
 */
public final class AppendRound {
    /**
     * With this many open batches, starting a new round costs more than a header on each record.
     */
    private static final int MANY_BATCHES = 8;

    private final LoopTurn turn;
    private final AppendOrder order;
    private final List<PartitionWriter> writers = new ArrayList<>();
    private final List<PartitionOrder.Ticket> tickets = new ArrayList<>();
    private final ArrayDeque<Runnable> callbacks = new ArrayDeque<>();
    private final Runnable flushTask = this::flush;
    private long number;
    private int highestRank;
    private boolean hasQos0;

    public AppendRound(LoopTurn turn, AppendOrder order) {
        this.turn = turn;
        this.order = order;
    }

    LoopTurn turn() {
        return turn;
    }

    AppendOrder order() {
        return order;
    }

    /** Returns a number that changes with each flush. */
    long number() {
        return number;
    }

    /** Returns true if a record may have this rank. Otherwise the round must be flushed first. */
    boolean reserveRank(int rank) {
        boolean allowed =
                writers.size() < MANY_BATCHES
                        ? rank < OrderStamp.HEADER_RANK
                        : rank <= OrderStamp.MAX_RANK;
        highestRank = allowed ? Math.max(highestRank, rank) : highestRank;
        return allowed;
    }

    /** Adds a writer that has opened a batch. */
    void add(PartitionWriter writer, PartitionOrder.Ticket ticket) {
        if (writers.isEmpty()) {
            turn.atEnd(flushTask);
        }
        writers.add(writer);
        tickets.add(ticket);
    }

    /** Records that an open batch has a message that readers may get before it is durable. */
    void addQos0() {
        hasQos0 = true;
    }

    void flush() {
        if (writers.isEmpty()) {
            return;
        }
        number++;
        long stamp = order.stamp(tickets, highestRank);
        highestRank = 0;
        if (hasQos0) {
            hasQos0 = false;
            order.noteQos0();
        }
        for (int i = 0; i < writers.size(); i++) {
            writers.get(i).submitOpenBatch(stamp);
        }
        writers.clear();
        tickets.clear();
        runCallbacks();
    }

    /**
     * Defers a callback to {@link #runCallbacks}, because it may publish while other event loops
     * are waiting to append.
     */
    void addCallback(Runnable callback) {
        callbacks.add(callback);
    }

    void runCallbacks() {
        for (Runnable next = callbacks.poll(); next != null; next = callbacks.poll()) {
            next.run();
        }
    }
}
