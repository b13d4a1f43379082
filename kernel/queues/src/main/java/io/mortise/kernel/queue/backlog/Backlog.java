// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.executor.QueueStateWriter;
import io.mortise.kernel.queue.offset.OffsetsByLevel;
import io.mortise.kernel.queue.offset.PartitionChanges;
import io.mortise.kernel.queue.store.StoredQueue.PartitionState;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.queue.DeathReason;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The state of one queue in one partition: its read position and the offsets of its remaining
 * active and dead messages. All other records before that position are settled or never belonged to
 * the queue. Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class Backlog extends QueueStateWriter.Entry {
    private final QueueState queue;
    private final PartitionKey key;
    private final ReadPosition progress;
    private final PartitionChanges changes = new PartitionChanges();
    private final ActiveMessages active;
    private @Nullable DeadLetters dead;

    /** Null until a message gets a note. */
    private @Nullable MessageNotes notes;

    private boolean lost;

    Backlog(QueueState queue, PartitionKey key, PartitionState from) {
        this.queue = queue;
        this.key = key;
        this.progress = new ReadPosition(queue, from, queue.start(key));
        this.notes = from.notes.isEmpty() ? null : new MessageNotes(queue.noteBudget(), from.notes);
        this.active = new ActiveMessages(this, from);
        if (!from.dead().isEmpty()) {
            dead = new DeadLetters(this, from.dead());
        }
    }

    public QueueState queue() {
        return queue;
    }

    public PartitionKey key() {
        return key;
    }

    public ReadPosition progress() {
        return progress;
    }

    public ActiveMessages active() {
        return active;
    }

    /** Returns the dead letters, or null if there have been none. */
    public @Nullable DeadLetters deadLetters() {
        return dead;
    }

    /** Returns the dead letters, creating the empty set if necessary. */
    DeadLetters dead() {
        DeadLetters known = dead;
        if (known == null) {
            known = new DeadLetters(this, new OffsetsByLevel());
            dead = known;
        }
        return known;
    }

    /** Returns the notes, or null if there are none. */
    @Nullable MessageNotes notes() {
        return notes == null || notes.isEmpty() ? null : notes;
    }

    byte @Nullable [] note(long offset) {
        return notes == null ? null : notes.get(offset);
    }

    /** Sets a note that the queue's budget has counted. */
    void setNote(long offset, byte[] note) {
        notes = notes == null ? new MessageNotes(queue.noteBudget(), Map.of()) : notes;
        notes.put(offset, note);
        changed();
    }

    /** Removes the delivery history and the note of a message. */
    void forget(long offset) {
        active.inFlight().forget(offset);
        if (notes != null) {
            notes.remove(offset);
        }
    }

    /** Removes the notes at or after an offset. */
    void cutNotes(long from) {
        if (notes != null) {
            notes.cut(from);
        }
    }

    /** Returns true if a message was already settled or dead before the queue read it. */
    public boolean doneBefore(long offset) {
        return progress.doneBefore().contains(offset) || dead != null && dead.contains(offset);
    }

    /** Removes a message that is ready, or that recovery has yet to read. */
    public void acknowledgeRecovered(long offset) {
        boolean wasReady = active.lines().remove(offset, offset + 1) > 0;
        if (!wasReady && (progress.behind() || progress.feed() == null)) {
            progress.doneBefore().add(offset);
            active.requireSnapshot();
        }
    }

    /** Keeps a message as a dead letter. */
    void addDeadLetter(long offset, DeathReason reason) {
        if (queue.writer().durable()) {
            changes.die(DeadLetters.level(reason), offset);
        }
        dead().add(offset, reason);
        changed();
    }

    /** Records that an active or dead message has left the queue for good. */
    void settled(long offset) {
        forget(offset);
        if (queue.writer().durable()) {
            changes.settle(offset);
        }
        changed();
    }

    /**
     * Returns the offset at which reading resumes after a restart, and drops the state of records
     * that the log lost, for example in a power failure.
     */
    public long resumeAt(Partition partition) {
        long end = ReadPosition.end(partition);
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
        cutNotes(end);
        if (progress.beforeStart(end)) {
            queue.startAt(key, end);
            queue.executor().execute(queue.writer()::writeSnapshot);
        }
        return progress.cut(end);
    }

    /** See {@link io.mortise.spi.queue.TopicQueue#seek}; {@code offset} must be within the log. */
    public void seek(Feed feed, long offset) {
        active.dispatcher().consumers().revoke(active);
        active.cut(0);
        if (dead != null) {
            dead.dispatcher().consumers().revoke(dead);
            dead.cut(0);
        }
        active.inFlight().cut(0);
        cutNotes(0);
        progress.beginAt(feed, offset);
        active.requireSnapshot();
    }

    /** Returns true if no active or dead message remains. */
    private boolean empty() {
        boolean none = dead == null || dead.size() == 0 && !dead.isListed();
        return none
                && active.size() == 0
                && !active.isListed()
                && active.inFlight().returns().isEmpty();
    }

    /** Returns true if this backlog only held copied stragglers and all of them are settled. */
    public boolean spent() {
        return progress.feed() == null && progress.looked() == Long.MAX_VALUE && empty();
    }

    /** Returns true if the read position is the only state that must be kept. */
    boolean idle() {
        return empty()
                && progress.feed() != null
                && !progress.behind()
                && !progress.beforeStart(progress.feed().committed())
                && !progress.position().inTransaction()
                && active.inFlight().handed() <= progress.looked()
                && !queue.idleCheckpoint().beyond(key, progress.looked());
    }

    /** Returns true if this backlog is idle and, for a durable queue, was written as idle. */
    boolean mayRest() {
        return idle() && !isDirty() && (changes.idle() || !queue.writer().durable());
    }

    /** Closes this backlog because its topic was deleted or it is no longer needed. */
    public void lose() {
        lost = true;
        end();
    }

    boolean lost() {
        return lost;
    }

    /** Stops reading and releases the messages. */
    void end() {
        active.end();
        cutNotes(0);
        if (dead != null) {
            dead.end();
        }
        progress.end();
    }

    // Persistence.

    public PartitionChanges changes() {
        return changes;
    }

    @Override
    protected void writeUpdate(ByteBuf out) {
        BacklogEvents.writeUpdate(out, this);
    }

    void changed() {
        queue.writer().dirty(this);
    }

    /**
     * Returns true if the read position should be stored, so that recovery has less to read again.
     */
    public boolean lookDue() {
        return idle()
                ? !changes.idle()
                : changes.lookDue(progress.looked()) || isStoredPositionUploaded();
    }

    /** A recovery from there would have to wait for the object store. */
    private boolean isStoredPositionUploaded() {
        Feed feed = progress.feed();
        return feed != null
                && !progress.behind()
                && changes.storedPosition()
                        < Math.min(progress.looked(), feed.partition().remoteEndOffset());
    }

    /**
     * Returns true if the partition is stored as idle but no longer is, so that an {@code
     * IdleCheckpoint} would skip its messages.
     */
    public boolean wokeUp() {
        return changes.idle() && !idle();
    }

    /** Returns true if a snapshot should be written instead of a delta. */
    boolean isSnapshotDue() {
        long left = active.size() + (dead == null ? 0 : dead.size());
        return changes.wholeDue(left, progress.looked()) || isStoredPositionUploaded();
    }
}
