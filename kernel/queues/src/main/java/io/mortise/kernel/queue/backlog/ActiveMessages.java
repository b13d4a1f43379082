// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.core.AttachedConsumer;
import io.mortise.kernel.queue.core.Dispatcher;
import io.mortise.kernel.queue.core.KeyOrder;
import io.mortise.kernel.queue.core.MessageSource;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.core.ReadyQueue;
import io.mortise.kernel.queue.core.ReturnReason;
import io.mortise.kernel.queue.offset.InFlightMessages;
import io.mortise.kernel.queue.offset.OffsetTable;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.store.StoredLease;
import io.mortise.kernel.queue.store.StoredQueue.PartitionState;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.QueueOptions;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The active messages of one queue in one partition: those that are ready, in flight or delayed.
 * {@link MessageAttributes} are kept only for messages that have any. Confined to the queue's
 * executor ({@code QueueExecutor}).
 */
public final class ActiveMessages extends MessageSource {
    /** A time to live that starts this much later than its record says is stored without delay. */
    private static final long STORED_POSTPONEMENT_MILLIS = 1_000;

    private final Backlog backlog;
    private final ReadyQueues lines;
    private final InFlightMessages inFlight;
    private @Nullable MessageAttributes messageAttributes;

    /** Null if the queue is not ordered by key. */
    private @Nullable KeyOrder order;

    /** The start of the time to live for a late message that a consumer returns unseen. */
    private long unseenStartMillis;

    /** Null until the first message is leased. */
    private @Nullable Leases leases;

    ActiveMessages(Backlog backlog, PartitionState from) {
        this.backlog = backlog;
        this.inFlight =
                new InFlightMessages(from.handed, from.idle ? from.looked : 0, from.returns);
        if (from.leases != null) {
            from.leases.forEach((offset, lease) -> restoreLease(from, offset, lease));
        }
        updateOrder();
        this.lines = new ReadyQueues(this, from.left());
        if (from.messageAttributes != null) {
            restore(from.left(), from.messageAttributes);
        }
        waiting(lines.size(), 0);
    }

    private void restoreLease(PartitionState from, long offset, StoredLease lease) {
        if (!from.left().remove(offset)) {
            from.done().add(offset); // Recovery has yet to read it, and must skip it.
        }
        inFlight.give(offset);
        queue().limits().inFlight(1);
        createLeases().restore(offset, lease);
    }

    private void updateOrder() {
        String header = options().orderHeader();
        if (!options().orderedByKey()) {
            order = null;
        } else if (order == null || !order.header().equals(header)) {
            order = new KeyOrder(dispatcher().consumers(), header, inFlight.inFlight());
        }
    }

    /**
     * Restores the stored attributes, and moves delayed and prioritized messages out of {@code
     * left} into their own sets.
     */
    private void restore(Offsets left, ByteBuf stored) {
        MessageAttributes read = getOrCreateAttributes();
        read.read(stored.duplicate(), queue().limits(), left);
        read.dues.each(left::remove);
        queue().limits().delayed(read.dues.size());
        read.eachPriority(
                (priority, offset) -> {
                    if (left.remove(offset)) {
                        lines.of(priority).waiting().add(offset);
                    }
                });
        lines.each(set -> set.each(offset -> waiting(0, read.sizeBytes(offset))));
    }

    @Override
    public QueueState queue() {
        return backlog.queue();
    }

    private QueueOptions options() {
        return queue().options();
    }

    @Override
    public Dispatcher dispatcher() {
        return queue().dispatcher();
    }

    @Override
    public PartitionKey key() {
        return backlog.key();
    }

    @Override
    public boolean isActive() {
        return true;
    }

    public ReadyQueues lines() {
        return lines;
    }

    public InFlightMessages inFlight() {
        return inFlight;
    }

    /** Returns the message attributes, or null if no message has needed any. */
    @Nullable MessageAttributes messageAttributes() {
        return messageAttributes;
    }

    /** Returns the message attributes, creating them if necessary. */
    MessageAttributes getOrCreateAttributes() {
        MessageAttributes known = messageAttributes;
        if (known == null) {
            known = new MessageAttributes(queue().executor().times(), this::due, this::expired);
            messageAttributes = known;
        }
        return known;
    }

    // Arrival, expiry and overflow.

    /**
     * Adds a message to the queue.
     *
     * @param live true if the message has just been published, so that it may be delivered
     *     immediately
     */
    public void arrive(RecordView record, boolean live) {
        long ttl = TimeToLive.shorter(queue(), record.lifetimeMillis());
        if (MessageAttributes.has(queue().limits(), record)) {
            getOrCreateAttributes().remember(queue().limits(), record);
            if (record.dueMillis() > queue().nowMillis()) {
                if (ttl != TimeToLive.UNLIMITED) {
                    getOrCreateAttributes().setStartMillis(record.offset(), record.startMillis());
                }
                delay(record.offset(), record.dueMillis());
                return;
            }
        }
        boolean held = messageAttributes != null && record.offset() >= messageAttributes.heldFrom;
        boolean starts =
                ttl != TimeToLive.UNLIMITED
                        && TimeToLive.startsOnArrival(queue(), record, live || held);
        boolean first = live && atOnce() && (starts || !isExpired(record, true));
        boolean handed =
                first && (order == null || order.isDeliverable(record)) && hand(null, record);
        if (starts && (!handed || inFlight.has(record.offset()))) {
            boolean awaited = !handed && dispatcher().consumers().haveCredit();
            startTimeToLive(
                    record.offset(), record.startMillis(), ttl, queue().nowMillis(), awaited);
            if (handed) {
                endDispatchTime(record);
                unseenStartMillis =
                        Math.max(
                                unseenStartMillis,
                                TimeToLive.dispatchStart(
                                        record.startMillis(), ttl, queue().nowMillis()));
            }
        }
        if (!handed && isExpired(record, true)) {
            die(record.offset(), DeathReason.EXPIRED);
        } else if (!handed) {
            await(record.offset(), record.startMillis());
            lines.of(queue().limits().priorityOf(record)).arrived(record);
        }
    }

    /**
     * Records that the queue leaves a record, and those after it, unread for a stalled partition.
     */
    public void holdBack(RecordView record) {
        if (TimeToLive.shorter(queue(), record.lifetimeMillis()) != TimeToLive.UNLIMITED) {
            getOrCreateAttributes().heldFrom = record.offset();
            requireSnapshot();
        }
    }

    /**
     * Starts a delivered message's time to live now, if it was given time to reach its consumer.
     */
    private void endDispatchTime(RecordView record) {
        long start = messageAttributes == null ? 0 : messageAttributes.startMillis(record.offset());
        long now = Math.max(queue().nowMillis(), record.startMillis());
        if (start > now) {
            unseenStartMillis = Math.max(unseenStartMillis, start);
            getOrCreateAttributes().postpone(record.offset(), start, now);
        }
    }

    /**
     * Gives a message its time to reach a consumer again, because a busy connection returned it.
     */
    private void resumeDispatchTime(long offset) {
        long start =
                messageAttributes == null
                        ? OffsetTable.NONE
                        : messageAttributes.startMillis(offset);
        if (start != OffsetTable.NONE && unseenStartMillis > Math.max(start, queue().nowMillis())) {
            getOrCreateAttributes().postpone(offset, start, unseenStartMillis);
        }
    }

    /** See {@link TimeToLive#start}. */
    private void startTimeToLive(
            long offset, long recordMillis, long ttl, long now, boolean awaitsDispatch) {
        long start = TimeToLive.start(queue(), recordMillis, ttl, now, awaitsDispatch);
        if (start > recordMillis) {
            getOrCreateAttributes().postpone(offset, recordMillis, start);
        }
        if (start - recordMillis >= STORED_POSTPONEMENT_MILLIS) {
            backlog.changed();
        }
    }

    @Override
    public long ttlStartMillis(long offset, long recordMillis) {
        return messageAttributes == null
                ? recordMillis
                : Math.max(recordMillis, messageAttributes.startMillis(offset));
    }

    /**
     * Returns true if a new message may be delivered immediately: no message is ahead of it and the
     * queue's limits allow a delivery.
     */
    private boolean atOnce() {
        if (queue().isFifo()) {
            return queue().limits().ready() == 0 && !dispatcher().isSearching() && !queue().full();
        }
        boolean first =
                options().maxPriority() == 0 ? lines.size() == 0 : queue().limits().ready() == 0;
        return first && !queue().full();
    }

    @Override
    public boolean isExpired(RecordView record) {
        return isExpired(record, true);
    }

    /**
     * Returns true if a message's time to live has passed.
     *
     * @param includesOwn false to consider only the queue's time to live
     */
    private boolean isExpired(RecordView record, boolean includesOwn) {
        long ttl =
                TimeToLive.shorter(
                        queue(), includesOwn ? record.lifetimeMillis() : TimeToLive.UNLIMITED);
        return ttl != TimeToLive.UNLIMITED
                && queue().nowMillis() - ttlStartMillis(record.offset(), record.startMillis())
                        >= ttl;
    }

    /**
     * Adds a message to the ready messages, at the position of its offset.
     *
     * @param startMillis see {@link ReadyQueue#add}
     */
    private void await(long offset, long startMillis) {
        if (order != null) {
            order.await(offset);
        }

        lines.of(messageAttributes == null ? 0 : messageAttributes.priority(offset))
                .add(offset, startMillis);
        dispatcher().waits(this);
        queue().trim();
    }

    private void delay(long offset, long untilMillis) {
        getOrCreateAttributes().dues.add(offset, untilMillis);
        queue().limits().delayed(1);
    }

    private boolean due(long offset) {
        queue().limits().delayed(-1);
        boolean cameBack = inFlight.counted(offset) > 0;
        long now = queue().executor().times().nowMillis();
        if (!cameBack) {
            startWhenDue(offset, now);
        }
        await(offset, cameBack ? -1 : now);
        dispatcher().scheduleDispatch();
        return true;
    }

    /** Starts the time to live of a delayed message, whose timer may have fired late. */
    private void startWhenDue(long offset, long now) {
        MessageAttributes attributes = getOrCreateAttributes();
        long dueMillis = attributes.startMillis(offset);
        if (dueMillis != OffsetTable.NONE && queue().retains()) {
            long own =
                    attributes.expiries.contains(offset)
                            ? attributes.expiries.atMillis(offset) - dueMillis
                            : TimeToLive.UNLIMITED;
            boolean awaited = dispatcher().consumers().haveCredit();
            startTimeToLive(offset, dueMillis, TimeToLive.shorter(queue(), own), now, awaited);
        }
    }

    private boolean expired(long offset) {
        if (inFlight.has(offset) || getOrCreateAttributes().dues.contains(offset)) {
            return false; // Check again later: the message may become ready.
        }
        if (lines.of(getOrCreateAttributes().priority(offset)).remove(offset)) {
            die(offset, DeathReason.EXPIRED);
        }
        return true;
    }

    @Override
    public long headArrival() {
        ReadyQueue head = lines.head();
        return head == null ? Long.MAX_VALUE : getOrCreateAttributes().arrival(head.first());
    }

    @Override
    public void dropHead() {
        ReadyQueue head = lines.head();
        if (head != null) {
            trim(head, head.first());
        }
    }

    /** Drops the queue's first message, or returns false if the queue is within its limit. */
    private boolean trim(ReadyQueue from, long offset) {
        if (!queue().limits().overflows()) {
            dispatcher().scheduleDispatch();
            return false;
        }
        from.remove(offset);
        die(offset, DeathReason.OVERFLOW);
        return true;
    }

    /** Dead-letters or discards a message that is neither ready nor in flight. */
    private void die(long offset, DeathReason reason) {
        queue().counters().died(reason);
        if (options().keepsDead()) {
            forget(offset);
            backlog.addDeadLetter(offset, reason);
        } else {
            queue().counters().dropped(reason);
            queue().executor().drops().add(queue().spec().name(), reason);
            done(offset);
        }
    }

    // Dispatching.

    @Override
    public boolean waits() {
        return backlog.progress().behind() || lines.size() > 0;
    }

    @Override
    public boolean isBlocked() {
        return order != null
                && !backlog.progress().behind()
                && order.next(lines.of(0).waiting(), 0) < 0;
    }

    @Override
    public int top() {
        return lines.top();
    }

    @Override
    public void collect(int minPriority, Consumer<ReadyQueue> into) {
        lines.collect(minPriority, into);
    }

    @Override
    public boolean needsStep() {
        return backlog.progress().behind() || lines.any(ReadyQueue::lookDue);
    }

    @Override
    public boolean isReading() {
        return backlog.progress().isReading() || lines.any(ReadyQueue::reading);
    }

    @Override
    public boolean isSearching() {
        return backlog.progress().isCatchingUp();
    }

    @Override
    public boolean step(boolean hands) {
        boolean wasBehind = backlog.progress().behind();
        boolean more = backlog.progress().catchUp();
        if (wasBehind && !backlog.progress().behind()) {
            caughtUp();
        }
        return lines.step(hands) || more;
    }

    private void caughtUp() {
        if (messageAttributes != null && messageAttributes.heldFrom != Long.MAX_VALUE) {
            messageAttributes.heldFrom = Long.MAX_VALUE;
            requireSnapshot();
        }
        queue().trim();
    }

    @Override
    public long next(ReadyQueue line, long from) {
        Offsets waiting = line.waiting();
        return order == null ? waiting.next(from) : order.next(waiting, from);
    }

    @Override
    public boolean take(ReadyQueue from, RecordView record, boolean hands) {
        // Unless the message is next, its own timer removes it, in order with other partitions.
        if (isExpired(record, hands)) {
            from.remove(record.offset());
            die(record.offset(), DeathReason.EXPIRED);
            return true;
        }
        if (hands && dispatcher().isTrimming()) {
            return trim(from, record.offset());
        }
        if (hands && order != null && !order.isDeliverable(record)) {
            if (record.offset() == from.first()) {
                from.see(record);
            }
            return true;
        }
        return hands && (hand(from, record) || dispatcher().skip(from, record));
    }

    /**
     * Delivers a message to a consumer that has capacity. If the queue is ordered by key, the
     * caller must have checked that the key order allows it.
     */
    private boolean hand(@Nullable ReadyQueue from, RecordView record) {
        if (queue().limits().saturated()) {
            return false;
        }
        AttachedConsumer holder = order == null ? null : order.holder(record.offset());
        boolean taken;
        if (holder == null) {
            taken = dispatcher().consumers().hand(this, record);
        } else {
            taken = dispatcher().consumers().give(holder, this, record);
        }
        if (taken && from != null) {
            delivered(from, record);
        }
        return taken;
    }

    @Override
    public void delivered(ReadyQueue line, RecordView record) {
        line.remove(record.offset());
        endDispatchTime(record);
    }

    @Override
    public long ttlMillis() {
        return options().messageTtlMillis();
    }

    @Override
    public boolean plain() {
        return messageAttributes == null
                && order == null
                && !inFlight.hasHistory()
                && backlog.notes() == null
                && !dispatcher().scans().tracksMessages();
    }

    @Override
    public void waiting(long more, long bytes) {
        queue().limits().ready(more, bytes);
    }

    @Override
    public void gone(long offset) {
        forget(offset);
        backlog.forget(offset);
    }

    private void forget(long offset) {
        dispatcher().scans().forget(this, offset);
        if (messageAttributes != null) {
            messageAttributes.forget(offset);
        }
        if (order != null) {
            order.forget(offset);
        }
    }

    @Override
    public void requireSnapshot() {
        backlog.changes().retell();
        backlog.changed();
    }

    @Override
    public long sizeBytes(long offset) {
        return messageAttributes == null ? 0 : messageAttributes.sizeBytes(offset);
    }

    // In-flight messages.

    @Override
    public void handOut(long offset, AttachedConsumer consumer) {
        inFlight.give(offset);
        if (order != null) {
            order.give(offset, consumer);
        }
        queue().limits().inFlight(1);
        backlog.changed();
    }

    @Override
    public void lease(long offset, long token, long millis) {
        if (order != null) {
            order.lease(offset);
        }
        createLeases().add(offset, token, millis);
    }

    /** Returns null if no message was leased. */
    public @Nullable Leases leases() {
        return leases;
    }

    private Leases createLeases() {
        if (leases == null) {
            leases = new Leases(backlog);
        }
        return leases;
    }

    /** Frees the table of leases. Only for a partition that was stored as idle. */
    void dropLeases() {
        leases = null;
    }

    /** See {@link Leases#cut}. */
    void cutLeases(long from) {
        if (leases != null) {
            leases.cut(from);
        }
    }

    @Override
    public int returns(long offset) {
        return inFlight.returns(offset);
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
        return inFlight.wasGivenBack(offset);
    }

    @Override
    public @Nullable DeathReason death(long offset) {
        return null;
    }

    @Override
    public void done(long offset) {
        if (inFlight.end(offset)) {
            queue().limits().inFlight(-1);
        }
        forget(offset);
        backlog.settled(offset);
    }

    @Override
    public void reject(long offset) {
        if (inFlight.end(offset)) {
            queue().limits().inFlight(-1);
            die(offset, DeathReason.REJECTED);
        }
    }

    @Override
    public void requeue(long offset, ReturnReason how, long minDelayMillis) {
        if (!inFlight.end(offset)) {
            return;
        }
        queue().limits().inFlight(-1);
        boolean counts = how.isCounted();
        int limit = options().deliveryLimit();
        if (counts && limit >= 0 && inFlight.counted(offset) >= limit) {
            die(offset, DeathReason.DELIVERY_LIMIT);
            return;
        }
        if (counts) {
            countReturn(offset);
        } else if (how == ReturnReason.GIVEN_BACK) {
            inFlight.markGivenBack(offset);
        } else if (inFlight.returns(offset) == 0) {
            resumeDispatchTime(offset);
        }
        long delayMillis =
                Math.max(
                        minDelayMillis,
                        how.delayMillis(options().retryDelay(), inFlight.counted(offset)));
        if (delayMillis > 0) {
            if (order != null) {
                order.forget(offset);
            }
            delay(offset, queue().executor().times().nowMillis() + delayMillis);
        } else {
            await(offset, -1);
        }
    }

    /** Increments a message's return count and marks the change for storing. */
    void countReturn(long offset) {
        int count = inFlight.comeBack(offset);
        queue().counters().returned.add(1);
        if (queue().writer().durable()) {
            backlog.changes().comeBack(offset, count);
        }
        backlog.changed();
    }

    // Operations on all messages.

    /** Applies the queue's changed options. */
    public void change() {
        updateOrder();
        lines.lower(options().maxPriority());
        lines.disarm();
        dispatcher().waits(this);
    }

    /** Returns the number of ready, in-flight and delayed messages. */
    public long size() {
        return lines.size() + inFlight.inFlight().size() + delayed();
    }

    /** Returns the offset after the last ready, in-flight or delayed message. */
    public long endOffset() {
        var end = new LongAccumulator(Math::max, 0);
        lines.each(ready -> end.accumulate(ready.end()));
        eachUnready(offset -> end.accumulate(offset + 1));
        return end.get();
    }

    /** Visits the offsets of the in-flight and the delayed messages. */
    public void eachUnready(LongConsumer visitor) {
        inFlight.inFlight().each(visitor::accept);
        if (messageAttributes != null) {
            messageAttributes.dues.each(visitor::accept);
        }
    }

    private int delayed() {
        return messageAttributes == null ? 0 : messageAttributes.dues.size();
    }

    /**
     * Removes the leased, ready and delayed messages at or after {@code end} when the log is
     * truncated.
     */
    void cut(long end) {
        cutLeases(end);
        lines.remove(end, Long.MAX_VALUE);
        queue().limits().delayed(messageAttributes == null ? 0 : -messageAttributes.cut(end));
    }

    /** Cancels the timers and subtracts these messages from the queue's counts. */
    void end() {
        if (leases != null) {
            leases.close();
        }
        lines.disarm();
        waiting(-lines.size(), 0);
        queue().limits().inFlight(-inFlight.inFlight().size());
        queue().limits().delayed(-delayed());
        if (messageAttributes != null) {
            messageAttributes.end();
        }
    }

    /** Returns the estimated heap usage in bytes. */
    long sizeBytes() {
        long[] bytes = {inFlight.sizeBytes()};
        lines.each(each -> bytes[0] += each.sizeBytes());
        bytes[0] += order == null ? 0 : order.sizeBytes();
        MessageNotes notes = backlog.notes();
        bytes[0] += notes == null ? 0 : notes.sizeBytes();
        return bytes[0] + (messageAttributes == null ? 0 : messageAttributes.memoryBytes());
    }

    /** Frees the memory of empty offset sets. */
    public void trim() {
        lines.each(Offsets::trim);
        inFlight.inFlight().trim();
    }
}
