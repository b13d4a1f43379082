// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.core.AttachedConsumer;
import io.mortise.kernel.queue.core.Dispatcher;
import io.mortise.kernel.queue.core.MessageSource;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.core.ReadyQueue;
import io.mortise.kernel.queue.core.ReturnReason;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.offset.OffsetsByLevel;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/**
 * The dead letters of one queue in one partition, kept until a dead-letter consumer settles them.
 * Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class DeadLetters extends MessageSource {
    /** The reasons, indexed by level - 1. Levels are stored, so the order must never change. */
    private static final List<DeathReason> REASONS =
            List.of(
                    DeathReason.REJECTED,
                    DeathReason.EXPIRED,
                    DeathReason.OVERFLOW,
                    DeathReason.DELIVERY_LIMIT);

    private final Backlog backlog;

    /** The offsets of all dead letters, by reason. */
    private final OffsetsByLevel reasons;

    private final ReadyQueue line;
    private final Offsets inFlight = new Offsets();

    /**
     * Creates the dead letters of a partition.
     *
     * @param reasons the existing dead letters, by reason
     */
    DeadLetters(Backlog backlog, OffsetsByLevel reasons) {
        this.backlog = backlog;
        this.reasons = reasons;
        this.line = new ReadyQueue(this, 0, new Offsets());
        reasons.each((level, offset) -> line.add(offset, -1));
    }

    /** Returns the level that represents a reason in storage. */
    static int level(DeathReason reason) {
        return REASONS.indexOf(reason) + 1;
    }

    OffsetsByLevel reasons() {
        return reasons;
    }

    /** Adds a dead letter and schedules its delivery. */
    void add(long offset, DeathReason reason) {
        dispatcher().died(line, offset, reason);
        reasons.add(level(reason), offset);
        line.add(offset, -1);
        dispatcher().waits(this);
        dispatcher().scheduleDispatch();
    }

    boolean contains(long offset) {
        return reasons.of(offset) > 0;
    }

    public long size() {
        return line.waiting().size() + inFlight.size();
    }

    /** Returns the offset after the last dead letter. */
    public long endOffset() {
        return Math.max(line.waiting().end(), inFlight.end());
    }

    /** Moves a dead letter that was copied to offset {@code there} of {@code to}. */
    void move(long offset, DeadLetters to, long there) {
        to.reasons.add(reasons.remove(offset), there);
        if (inFlight.remove(offset)) {
            to.inFlight.add(there);
            dispatcher().consumers().moved(this, offset, to, there);
        } else if (line.remove(offset)) {
            to.line.add(there, -1);
            dispatcher().waits(to);
        }
    }

    /** Removes the dead letters at or after {@code end} when the log is truncated. */
    void cut(long end) {
        line.remove(end, Long.MAX_VALUE);
        reasons.remove(end, Long.MAX_VALUE);
    }

    /** Subtracts these dead letters from the counts when the queue ends. */
    void end() {
        queue().limits().dead(-size());
    }

    @Override
    public QueueState queue() {
        return backlog.queue();
    }

    @Override
    public Dispatcher dispatcher() {
        return queue().deadLetterDispatcher();
    }

    @Override
    public PartitionKey key() {
        return backlog.key();
    }

    @Override
    public boolean isActive() {
        return false;
    }

    @Override
    public long headArrival() {
        return Long.MAX_VALUE;
    }

    @Override
    public void dropHead() {
        throw new IllegalStateException("the length limit does not apply to dead letters");
    }

    @Override
    public void lease(long offset, long token, long millis) {
        throw new IllegalStateException("a dead letter cannot be leased");
    }

    @Override
    public boolean waits() {
        return !line.isEmpty();
    }

    @Override
    public boolean isBlocked() {
        return false;
    }

    @Override
    public int top() {
        return 0;
    }

    @Override
    public void collect(int minPriority, Consumer<ReadyQueue> into) {
        if (!line.isEmpty()) {
            into.accept(line);
        }
    }

    @Override
    public boolean needsStep() {
        return false;
    }

    @Override
    public boolean isReading() {
        return line.reading();
    }

    @Override
    public boolean isSearching() {
        return false;
    }

    @Override
    public boolean step(boolean hands) {
        return hands && line.step(true);
    }

    @Override
    public long next(ReadyQueue line, long from) {
        return line.waiting().next(from);
    }

    @Override
    public boolean take(ReadyQueue from, RecordView record, boolean hands) {
        if (hands && queue().dispatcher().mayHaveExpiredBefore(record)) {
            queue().dispatcher().scheduleDispatch();
            dispatcher().resumeAfterPause();
            return false;
        }
        boolean taken = hands && dispatcher().consumers().hand(this, record);
        if (taken) {
            delivered(from, record);
            if (!inFlight.contains(record.offset())) {
                done(record.offset()); // No consumer is authorized to read the message.
            }
        }
        return taken;
    }

    @Override
    public void delivered(ReadyQueue from, RecordView record) {
        from.remove(record.offset());
    }

    @Override
    public boolean isExpired(RecordView record) {
        return false;
    }

    @Override
    public long ttlMillis() {
        return -1;
    }

    @Override
    public boolean plain() {
        return false;
    }

    @Override
    public void waiting(long more, long bytes) {
        queue().limits().dead(more);
    }

    @Override
    public void gone(long offset) {
        reasons.remove(offset);
        backlog.settled(offset);
    }

    @Override
    public void requireSnapshot() {
        backlog.active().requireSnapshot();
    }

    @Override
    public long sizeBytes(long offset) {
        return 0;
    }

    @Override
    public void handOut(long offset, AttachedConsumer consumer) {
        inFlight.add(offset);
        queue().limits().dead(1);
    }

    @Override
    public void done(long offset) {
        if (inFlight.remove(offset)) {
            queue().limits().dead(-1);
        }
        reasons.remove(offset);
        backlog.settled(offset);
    }

    @Override
    public void reject(long offset) {
        requeue(offset, ReturnReason.FAILED);
    }

    @Override
    public void requeue(long offset, ReturnReason how, long minDelayMillis) {
        if (inFlight.remove(offset)) {
            queue().limits().dead(-1);
            dispatcher().deaths().clear();
            if (how.isCounted()) {
                backlog.active().countReturn(offset);
            } else if (how == ReturnReason.GIVEN_BACK) {
                backlog.active().inFlight().markGivenBack(offset);
            }
            line.add(offset, -1);
            dispatcher().waits(this);
        }
    }

    @Override
    public int returns(long offset) {
        return backlog.active().returns(offset);
    }

    @Override
    public byte @Nullable [] note(long offset) {
        return backlog.note(offset);
    }

    @Override
    public void setNote(long offset, byte[] note) {
        backlog.setNote(offset, note);
    }

    @Override
    public boolean wasGivenBack(long offset) {
        return backlog.active().wasGivenBack(offset);
    }

    @Override
    public @Nullable DeathReason death(long offset) {
        int level = reasons.of(offset);
        return level == 0 ? null : REASONS.get(level - 1);
    }
}
