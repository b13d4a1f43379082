// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.queue.Queue;
import io.mortise.spi.runtime.Scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Notifies callers when the current dead letters of a queue have been forwarded. Confined to the
 * lane of the dead letter publisher.
 */
final class DeadLetterCompletion {
    /** The maximum time that a caller waits. */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Queue queue;
    private final Executor lane;
    private final Scheduler scheduler;
    private final List<Waiting> waiting = new ArrayList<>(0);
    private boolean looking;

    /** The total number of dead letters that have left the queue. */
    private long departed;

    /** The number of dead letters that no queue accepted and that await a retry. */
    private int held;

    /** The number of in-flight dead letters for messages that the full queue refused. */
    private int refused;

    DeadLetterCompletion(Queue queue, Executor lane, Scheduler scheduler) {
        this.queue = queue;
        this.lane = lane;
        this.scheduler = scheduler;
    }

    private static final class Waiting {
        private final CompletableFuture<Void> told;
        private final boolean forHeld;

        /**
         * The departure count at which the awaited dead letters are gone, or -1 if not yet known.
         */
        private long last = -1;

        Waiting(CompletableFuture<Void> told, boolean forHeld) {
            this.told = told;
            this.forHeld = forHeld;
        }
    }

    /**
     * Completes {@code told} when the current dead letters are forwarded, or after a timeout.
     *
     * @param forHeld whether to also wait for dead letters that no queue currently accepts
     */
    void await(boolean forHeld, CompletableFuture<Void> told) {
        waiting.add(new Waiting(told, forHeld));
        if (!looking) {
            look();
        }
    }

    /** Records that a dead letter has left the queue. */
    void departed() {
        departed++;
        changed();
    }

    /** Records that no queue accepted a dead letter (1), or that it is being retried (-1). */
    void held(int change) {
        held += change;
        changed();
    }

    /** Records that dead-lettering of a refused message has started (1) or ended (-1). */
    void refused(int change) {
        refused += change;
        changed();
    }

    private void changed() {
        if (!waiting.isEmpty() && !looking) {
            look();
        }
    }

    private void look() {
        looking = true;
        int asking = waiting.size();
        long before = departed + held;
        queue.counts(lane)
                .whenComplete(
                        (counts, failure) -> {
                            looking = false;
                            for (Waiting each : waiting.subList(0, asking)) {
                                judge(each, failure == null ? counts.dead() : 0);
                            }
                            waiting.removeIf(each -> each.told.isDone());
                            boolean outdated = asking < waiting.size() || before != departed + held;
                            if (!waiting.isEmpty() && outdated) {
                                look();
                            }
                        });
    }

    private void judge(Waiting each, long dead) {
        boolean none = dead <= (each.forHeld ? 0 : held) && refused == 0;
        if (none || each.last >= 0 && departed >= each.last) {
            each.told.complete(null);
        } else if (each.last < 0) {
            each.last = each.forHeld ? Long.MAX_VALUE : departed + dead;
            scheduler.schedule(() -> lane.execute(() -> giveUp(each)), MAX_NANOS);
        }
    }

    private void giveUp(Waiting each) {
        each.told.complete(null);
        waiting.remove(each);
    }

    /** Releases all waiting callers, because the dead letters are no longer forwarded. */
    void end() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(each -> each.told.complete(null));
    }
}
