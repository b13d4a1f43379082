// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.Feed;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.queue.StoredQueue.Place;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

/**
 * How one queue stands in one partition: how far it has looked, and which messages are left, alive
 * or dead, as sets of offsets; everything else is done or was never the queue's. Used on the lane.
 */
final class Backlog {
    private final QueueReader queue;
    private final PartitionKey key;
    private final Progress progress;
    private final PartitionChanges changes = new PartitionChanges();
    private final ActiveMessages active;
    private @Nullable DeadLetters dead;
    private boolean lost;

    /** Whether it is to be noted. */
    boolean dirty;

    Backlog(QueueReader queue, PartitionKey key, Place from) {
        this.queue = queue;
        this.key = key;
        this.progress = new Progress(queue, from, queue.start(key));
        this.active = new ActiveMessages(this, from);
        if (!from.dead().isEmpty()) {
            dead = new DeadLetters(this, from.dead());
        }
    }

    QueueReader queue() {
        return queue;
    }

    PartitionKey key() {
        return key;
    }

    Progress progress() {
        return progress;
    }

    ActiveMessages active() {
        return active;
    }

    /** Null: none is dead. */
    @Nullable DeadLetters deadLetters() {
        return dead;
    }

    /** The same, made if need be. */
    DeadLetters dead() {
        DeadLetters known = dead;
        if (known == null) {
            known = new DeadLetters(this, new OffsetsByLevel());
            dead = known;
        }
        return known;
    }

    /** Whether a message was done with, or dead, before the queue came to it. */
    boolean doneBefore(long offset) {
        return progress.doneBefore().contains(offset) || dead != null && dead.contains(offset);
    }

    /** A message is dead, and kept. */
    void bury(long offset, DeathReason reason) {
        if (queue.notes().durable()) {
            changes.die(DeadLetters.level(reason), offset);
        }
        dead().add(offset, reason);
        changed();
    }

    /** Nothing is left of a message, alive or dead. */
    void settled(long offset) {
        active.inFlight().forget(offset);
        if (queue.notes().durable()) {
            changes.settle(offset);
        }
        changed();
    }

    /** Where it reads on behind a start: the log may have lost its end with the power. */
    long resumeAt(Partition partition) {
        long end = Progress.end(partition);
        if (progress.unsettled()) {
            return end;
        }
        if (progress.looked() > end) {
            active.cut(end);
            if (dead != null) {
                dead.cut(end);
            }
        }
        active.cutLeases(end);
        active.inFlight().cut(end);
        if (progress.beforeStart(end)) {
            queue.startAt(key, end);
            queue.lane().execute(queue.notes()::again);
        }
        return progress.cut(end);
    }

    /** See {@link io.mortise.spi.queue.TopicQueue#seek}; {@code offset} lies in the log. */
    void seek(Feed feed, long offset) {
        active.dispatcher().consumers().revoke(active);
        active.cut(0);
        if (dead != null) {
            dead.dispatcher().consumers().revoke(dead);
            dead.cut(0);
        }
        active.inFlight().cut(0);
        progress.beginAt(feed, offset);
        active.retell();
    }

    /** Whether nothing is left, alive or dead. */
    private boolean empty() {
        boolean none = dead == null || dead.size() == 0 && !dead.listed;
        return none
                && active.size() == 0
                && !active.listed
                && active.inFlight().returns().isEmpty();
    }

    /** Whether it only got what lay elsewhere, and that is done with. */
    boolean spent() {
        return progress.feed() == null && progress.looked() == Long.MAX_VALUE && empty();
    }

    /** Whether there is nothing to remember but how far it has looked. */
    boolean idle() {
        return empty()
                && progress.feed() != null
                && !progress.behind()
                && !progress.beforeStart(progress.feed().committed())
                && !progress.position().inTransaction()
                && active.inFlight().handed() <= progress.looked()
                && !queue.idleMark().beyond(key, progress.looked());
    }

    /** Whether that was told, too, if anything is. */
    boolean mayRest() {
        return idle() && !dirty && (changes.idle() || !queue.notes().durable());
    }

    /** Its topic is deleted. */
    void lose() {
        lost = true;
        end();
    }

    boolean lost() {
        return lost;
    }

    /** Nothing is read any more. */
    void end() {
        active.end();
        if (dead != null) {
            dead.end();
        }
        progress.end();
    }

    // What is noted.

    PartitionChanges changes() {
        return changes;
    }

    void changed() {
        queue.notes().dirty(this);
    }

    /** Whether a start would have much to look at again. */
    boolean lookDue() {
        return idle() ? !changes.idle() : changes.lookDue(progress.looked());
    }

    /** Whether an {@link IdleMark} would wrongly say that nothing is left here. */
    boolean wokeUp() {
        return changes.idle() && !idle();
    }

    /** Whether it takes less room to say all than what changed. */
    boolean wholeDue() {
        long left = active.size() + (dead == null ? 0 : dead.size());
        return changes.wholeDue(left, progress.looked());
    }
}
