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
 * Tells when the dead letters that a queue has now are where they were to go. On the lane of their
 * publisher.
 */
final class DeadLetterCompletion {
    /** Nobody waits for longer. */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Queue queue;
    private final Executor lane;
    private final Scheduler scheduler;
    private final List<Waiting> waiting = new ArrayList<>(0);
    private boolean looking;

    /** Letters that have left the queue, ever. */
    private long departed;

    /** Those that no queue took, until they are tried again. */
    private int held;

    /** Those that never were in the queue, since it refused them. */
    private int refused;

    DeadLetterCompletion(Queue queue, Executor lane, Scheduler scheduler) {
        this.queue = queue;
        this.lane = lane;
        this.scheduler = scheduler;
    }

    private static final class Waiting {
        private final CompletableFuture<Void> told;
        private final boolean forHeld;

        /** All that were there are gone when so many have departed; -1: not known yet. */
        private long last = -1;

        Waiting(CompletableFuture<Void> told, boolean forHeld) {
            this.told = told;
            this.forHeld = forHeld;
        }
    }

    /**
     * Waits.
     *
     * @param forHeld also for those that no queue takes now
     */
    void await(boolean forHeld, CompletableFuture<Void> told) {
        waiting.add(new Waiting(told, forHeld));
        if (!looking) {
            look();
        }
    }

    /** A letter has left the queue. */
    void departed() {
        departed++;
        changed();
    }

    /** No queue took a letter (1), or it is tried again (-1). */
    void held(int change) {
        held += change;
        changed();
    }

    /** A message that the queue refused is on its way (1), or was (-1). */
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

    /** Nobody publishes them any more. */
    void end() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(each -> each.told.complete(null));
    }
}
