// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

/** What is left of a partition's oldest messages in one queue, dead or alive. Used on the lane. */
final class Stragglers {
    private final Backlog backlog;
    private final ActiveMessages active;

    Stragglers(Backlog backlog) {
        this.backlog = backlog;
        this.active = backlog.active();
    }

    /** Whether some below an offset must stay: others of their key come behind them. */
    boolean keepPlaces(long below) {
        long first = nextAlive(0);
        return backlog.queue().options().orderedByKey() && first >= 0 && first < below;
    }

    /** The first that is left at or past {@code from}, or -1. */
    long next(long from) {
        DeadLetters dead = backlog.deadLetters();
        long next = nextAlive(from);
        return dead == null ? next : first(next, dead.reasons().next(from));
    }

    /** The same of those that are not dead. */
    long nextAlive(long from) {
        long next = first(active.lines().next(from), active.inFlight().inFlight().next(from));
        MessageAttributes messageAttributes = active.messageAttributes();
        return messageAttributes == null ? next : first(next, messageAttributes.dues.next(from));
    }

    private static long first(long one, long other) {
        return one < 0 || other >= 0 && other < one ? other : one;
    }

    /** How many are left below an offset, counted to {@code most}. */
    long count(long below, long most) {
        long count = 0;
        for (long at = next(0); at >= 0 && at < below && count < most; at = next(at + 1)) {
            count++;
        }
        return count;
    }

    /** A message lies elsewhere now, at {@code there} of another partition or of this one. */
    void move(long offset, Backlog to, long there) {
        if (next(offset) != offset) {
            return; // it was settled meanwhile
        }
        QueueReader queue = backlog.queue();
        if (queue.lane()
                .reserved()
                .contains(new QueuedMessage(queue.notes().key(), backlog.key(), offset))) {
            return; // a transaction names it by this place; it is copied again later
        }
        DeadLetters dead = backlog.deadLetters();
        to.active().inFlight().came(there, Math.abs(active.inFlight().returns(offset)));
        if (dead != null && dead.contains(offset)) {
            dead.move(offset, to.dead(), there);
        } else {
            moveLiving(offset, to, there);
        }
        backlog.settled(offset);
        to.active().retell();
    }

    private void moveLiving(long offset, Backlog to, long there) {
        MessageAttributes messageAttributes = active.messageAttributes();
        int priority = messageAttributes == null ? 0 : messageAttributes.priority(offset);
        boolean waited = active.lines().of(priority).remove(offset);
        if (messageAttributes != null) {
            messageAttributes.move(offset, to.active().made(), there);
        }
        if (active.inFlight().end(offset)) {
            to.active().inFlight().give(there);
            active.dispatcher().consumers().moved(active, offset, to.active(), there);
        } else if (waited) {
            to.active().lines().of(priority).add(there, -1);
            to.active().dispatcher().waits(to.active());
        }
    }
}
