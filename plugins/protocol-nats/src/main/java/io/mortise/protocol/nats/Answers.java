// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Session;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Answers the commands of one connection in order, although publishes complete in any order. Unlike
 * {@code OrderedAnswers}, it allocates nothing for a publish. Confined to one event loop.
 */
final class Answers {
    /** Receives the results of publishes in order. */
    interface Listener {
        void published(Address address, @Nullable Refusal refusal);

        /** Called after one or more commands were answered. */
        void answered();
    }

    /** The unused entries of an event loop. */
    static final class Pool {
        private static final int MAX_ENTRIES = 65_536;

        private final ArrayDeque<Entry> unused = new ArrayDeque<>();
    }

    private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);
    private final Pool pool;
    private final Listener listener;

    private boolean running;
    private boolean stepPending;

    /** The number of entries that have completed behind a pending step since the last merge. */
    private int completedBehindStep;

    Answers(Pool pool, Listener listener) {
        this.pool = pool;
        this.listener = listener;
    }

    int pending() {
        return entries.size();
    }

    /** Reserves the answer of a publish, and returns its callback. */
    Session.PublishCallback publishing(Address address) {
        Entry entry = add();
        entry.address = address;
        return entry;
    }

    /** Runs a task once all earlier commands are answered. */
    void then(Runnable task) {
        Entry entry = add();
        entry.task = task;
        entry.completed(null);
    }

    /** Like {@link #then}, but later answers wait until the step has run its argument. */
    void thenAwait(Consumer<Runnable> step) {
        then(
                () -> {
                    stepPending = true;
                    step.accept(
                            () -> {
                                stepPending = false;
                                advance();
                            });
                });
    }

    private Entry add() {
        Entry unused = pool.unused.pollLast();
        Entry entry = unused == null ? new Entry() : unused;
        entry.owner = this;
        entries.add(entry);
        return entry;
    }

    private void advance() {
        if (running) {
            return;
        }
        running = true;
        while (!stepPending && !entries.isEmpty() && entries.element().complete) {
            Entry entry = entries.remove();
            if (entry.task == null) {
                for (long i = 0; i <= entry.merged; i++) {
                    listener.published(requireNonNull(entry.address), entry.refusal);
                }
            } else {
                entry.task.run();
            }
            entry.clear();
            if (pool.unused.size() < Pool.MAX_ENTRIES) {
                pool.unused.add(entry);
            }
        }
        if (stepPending && ++completedBehindStep > entries.size() / 4) {
            mergeConfirmations();
        }
        running = false;
        listener.answered();
    }

    /**
     * Merges adjacent publishes that have succeeded. A step can wait for a long backlog, and a
     * client that publishes a result for each message would otherwise reach the limit of unanswered
     * commands.
     */
    private void mergeConfirmations() {
        completedBehindStep = 0;
        Entry previous = null;
        for (int left = entries.size(); left > 0; left--) {
            Entry entry = entries.remove();
            if (previous != null && previous.isConfirmation() && entry.isConfirmation()) {
                previous.merged += 1 + entry.merged;
            } else {
                entries.add(entry);
                previous = entry;
            }
        }
    }

    private static final class Entry implements Session.PublishCallback {
        private @Nullable Answers owner;
        private @Nullable Address address;
        private @Nullable Refusal refusal;
        private @Nullable Runnable task;
        private boolean complete;

        /** The number of further successful publishes that this entry stands for. */
        private long merged;

        boolean isConfirmation() {
            return complete && task == null && refusal == null;
        }

        @Override
        public void completed(@Nullable Refusal result) {
            refusal = result;
            complete = true;
            requireNonNull(owner).advance();
        }

        void clear() {
            owner = null;
            address = null;
            refusal = null;
            task = null;
            complete = false;
            merged = 0;
        }
    }
}
