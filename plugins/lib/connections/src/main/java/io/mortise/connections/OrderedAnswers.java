// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Sends the answers of one connection in the order of their requests, although the broker completes
 * them in any order. The owner bounds their number by pausing reads. Confined to the connection's
 * event loop.
 *
 * @param <T> the protocol's type of an answer
 */
public final class OrderedAnswers<T> {
    private final ArrayDeque<Slot> slots = new ArrayDeque<>();
    private final Consumer<T> sender;

    /**
     * Creates an empty queue.
     *
     * @param sender writes an answer. It may handle further requests after the write
     */
    public OrderedAnswers(Consumer<T> sender) {
        this.sender = sender;
    }

    /** Reserves the next position. The result must be called once, with the answer. */
    public Consumer<T> reserve() {
        var slot = new Slot();
        slots.add(slot);
        return slot;
    }

    /** Returns the number of answers that are reserved and not sent yet. */
    public int pending() {
        return slots.size();
    }

    private final class Slot implements Consumer<T> {
        private @Nullable T answer;

        @Override
        public void accept(T completed) {
            answer = completed;
            for (Slot next = slots.peek();
                    next != null && next.answer != null;
                    next = slots.peek()) {
                slots.remove();
                sender.accept(next.answer);
            }
        }
    }
}
