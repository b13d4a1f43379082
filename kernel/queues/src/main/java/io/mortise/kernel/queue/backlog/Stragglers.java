// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.offset.QueuedMessage;

/**
 * A view of the active and dead messages that remain in one queue and partition, used to find and
 * move the oldest ones. Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class Stragglers {
    private final Backlog backlog;
    private final ActiveMessages active;

    public Stragglers(Backlog backlog) {
        this.backlog = backlog;
        this.active = backlog.active();
    }

    /**
     * Returns true if messages below an offset must not be moved, because the queue is ordered by
     * key.
     */
    public boolean keepPlaces(long below) {
        long first = nextAlive(0);
        return backlog.queue().options().orderedByKey() && first >= 0 && first < below;
    }

    /** Returns the first active or dead message at or after {@code from}, or -1. */
    public long next(long from) {
        DeadLetters dead = backlog.deadLetters();
        long next = nextAlive(from);
        return dead == null ? next : first(next, dead.reasons().next(from));
    }

    /** Returns the first active message at or after {@code from}, or -1. */
    public long nextAlive(long from) {
        long next = first(active.lines().next(from), active.inFlight().inFlight().next(from));
        MessageAttributes messageAttributes = active.messageAttributes();
        return messageAttributes == null ? next : first(next, messageAttributes.dues.next(from));
    }

    private static long first(long one, long other) {
        return one < 0 || other >= 0 && other < one ? other : one;
    }

    /** Counts the remaining messages below an offset, stopping at {@code most}. */
    public long count(long below, long most) {
        long count = 0;
        for (long at = next(0); at >= 0 && at < below && count < most; at = next(at + 1)) {
            count++;
        }
        return count;
    }

    /**
     * Moves the state of a message that was copied to offset {@code there} of {@code to}, which may
     * be the same partition.
     */
    public void move(long offset, Backlog to, long there) {
        if (next(offset) != offset) {
            return; // The message was settled during the copy.
        }
        QueueState queue = backlog.queue();
        if (queue.executor()
                .reserved()
                .contains(new QueuedMessage(queue.writer().key(), backlog.key(), offset))) {
            return; // A transaction refers to this offset; the message is copied again later.
        }
        DeadLetters dead = backlog.deadLetters();
        to.active().inFlight().came(there, Math.abs(active.inFlight().returns(offset)));
        if (active.wasGivenBack(offset)) {
            to.active().inFlight().markGivenBack(there);
        }
        byte[] note = backlog.note(offset);
        if (note != null) {
            queue.noteBudget().add(note);
            to.setNote(there, note);
        }
        if (dead != null && dead.contains(offset)) {
            dead.move(offset, to.dead(), there);
        } else {
            moveLiving(offset, to, there);
        }
        backlog.settled(offset);
        to.active().requireSnapshot();
    }

    private void moveLiving(long offset, Backlog to, long there) {
        MessageAttributes messageAttributes = active.messageAttributes();
        int priority = messageAttributes == null ? 0 : messageAttributes.priority(offset);
        boolean waited = active.lines().of(priority).remove(offset);
        if (messageAttributes != null) {
            messageAttributes.move(offset, to.active().getOrCreateAttributes(), there);
        }
        active.dispatcher().scans().moved(active, offset, to.active(), there);
        if (active.inFlight().end(offset)) {
            to.active().inFlight().give(there);
            active.dispatcher().consumers().moved(active, offset, to.active(), there);
        } else if (waited) {
            to.active().lines().of(priority).add(there, -1);
            to.active().dispatcher().waits(to.active());
        }
    }
}
