// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.feed.BacklogMerge;
import io.mortise.kernel.delivery.lookup.PickingReader;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.offset.StragglerOrder;
import io.mortise.kernel.queue.offset.Timed;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.timer.TimerWheel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The ready messages of one source and priority, in delivery order. They are read from the log when
 * a consumer has capacity, or to find the age of the first one. Confined to the queue's executor
 * ({@link QueueExecutor}).
 */
public final class ReadyQueue extends BacklogMerge.Input
        implements PickingReader.Picker, Timed, SkippedMessages.Line {
    /** A position in the ready messages, which must learn of their changes. */
    interface Cursor {
        void added(long offset);

        void removed(long offset);

        /**
         * Called when the messages from {@code from} (inclusive) to {@code to} (exclusive) were
         * removed.
         */
        void removed(long from, long to);
    }

    private final MessageSource source;
    private final int priority;
    private final Offsets waiting;

    /** The positions of selectors and browsers in these messages. */
    private List<Cursor> cursors = List.of();

    private @Nullable PickingReader picking;
    private boolean hands;

    /** Null unless the messages are stragglers, whose offsets are not in order. */
    private @Nullable StragglerOrder stragglers;

    /** An upper bound for the offsets of the ready messages. */
    private long last;

    /** No consumer accepts the ready messages below this offset. */
    private long skippedBelow;

    /** The start time of the first skipped message. */
    private long skippedMillis;

    // The offset and start time of the first message, as last seen.
    private long seen = -1;
    private long seenMillis;

    /** The timer for the first message's expiry, if the queue has a time to live. */
    private int timer = TimerWheel.NONE;

    private long timerMillis;

    public ReadyQueue(MessageSource source, int priority, Offsets waiting) {
        this.priority = priority;
        this.source = source;
        this.waiting = waiting;
        this.last = Long.MAX_VALUE;
    }

    MessageSource source() {
        return source;
    }

    int priority() {
        return priority;
    }

    void addCursor(Cursor cursor) {
        cursors = cursors.isEmpty() ? new ArrayList<>(2) : cursors;
        cursors.add(cursor);
    }

    void removeCursor(Cursor cursor) {
        cursors.remove(cursor);
    }

    public Offsets waiting() {
        return waiting;
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns the offset of the first ready message, or -1. */
    public long first() {
        return stragglers == null ? waiting.next(0) : stragglers.next(0);
    }

    /** Returns the offset of the first ready message that was not skipped, or -1. */
    private long head() {
        return skippedBelow == 0 ? first() : waiting.next(skippedBelow);
    }

    /** Continues behind the next message, and returns false if that is not possible. */
    boolean skip(RecordView record) {
        if (stragglers != null) {
            return false;
        }
        skippedMillis = hasSkipped() ? skippedMillis : record.startMillis();
        skippedBelow = record.offset() + 1;
        return true;
    }

    @Override
    public boolean hasSkipped() {
        return skippedBelow > 0 && !waiting.isEmpty() && first() < skippedBelow;
    }

    @Override
    public void offerSkippedAgain() {
        if (hasSkipped()) {
            skippedBelow = 0;
            nextIsUnknown();
            source.queue().firstMessageChanged();
            source.dispatcher().waits(source);
            proceed();
        }
    }

    @Override
    public void removeDeleted() {
        Partition partition = source.queue().executor().partition(source.key());
        if (partition != null) {
            gone(0, partition.logStartOffset());
        }
    }

    /** Called after a new message was added, to save reading it again for its key. */
    public void arrived(RecordView record) {
        if (waiting.size() == 1 && first() == record.offset()) {
            nextIs(record);
        }
    }

    /**
     * Adds a message.
     *
     * @param startMillis the time since which the message has been waiting, or -1 if it must be
     *     read from the log
     */
    public void add(long offset, long startMillis) {
        boolean behind = !waiting.isEmpty() && offset > last;
        boolean first = !hasRecords() || (!behind && offset < waiting.next(skippedBelow));
        if (!waiting.add(offset)) {
            return;
        }
        for (int i = 0; i < cursors.size(); i++) {
            cursors.get(i).added(offset);
        }
        skippedBelow = Math.min(skippedBelow, offset);
        last = behind || first && waiting.size() == 1 ? offset : last;
        source.waiting(1, source.sizeBytes(offset));
        if (stragglers != null) {
            stragglers.added(offset);
        }
        if (first || stragglers != null) {
            nextIsUnknown();
            source.queue().firstMessageChanged();
            disarm();
            if (startMillis >= 0) {
                see(offset, startMillis);
            }
        }
    }

    /** Removes a message and returns true if it was present. */
    public boolean remove(long offset) {
        boolean removed = waiting.remove(offset);
        if (removed) {
            for (int i = 0; i < cursors.size(); i++) {
                cursors.get(i).removed(offset);
            }
            source.waiting(-1, -source.sizeBytes(offset));
            if (waiting.isEmpty()) {
                disarm();
            }
            shrank();
        }
        return removed;
    }

    private void shrank() {
        if (waiting.isEmpty()) {
            leaveMerge();
        }
        if (source.listed) {
            source.dispatcher().changed(source);
        }
    }

    /**
     * Removes the messages from {@code from} (inclusive) to {@code to} (exclusive) and returns
     * their number.
     */
    public long remove(long from, long to) {
        long removed = 0;
        if (source.plain()) {
            removed = waiting.remove(from, to);
            cursors.forEach(cursor -> cursor.removed(from, to));
            source.waiting(-removed, 0);
        } else {
            for (long at = waiting.next(from); at >= 0 && at < to; at = waiting.next(at + 1)) {
                remove(at);
                source.gone(at);
                removed++;
            }
        }
        if (removed > 0) {
            disarm();
            shrank();
            source.requireSnapshot();
        }
        return removed;
    }

    // The first message.

    /** Returns the time since which the first message has been waiting, or -1 if it is unknown. */
    public long oldestMillis() {
        if (hasSkipped()) {
            return skippedMillis;
        }
        return !waiting.isEmpty() && first() == seen ? seenMillis : -1;
    }

    /** Returns true if the first message has been waiting longer than that of {@code other}. */
    public boolean isOlderThan(ReadyQueue other) {
        int order = Long.compare(oldestMillis(), other.oldestMillis());
        return order == 0 ? bound() < other.bound() : order < 0;
    }

    /** Records the key and start time of the first message, which was read but stays ready. */
    public void see(RecordView record) {
        nextIs(record);
        see(record.offset(), record.startMillis());
        source.queue().intake().sample(record);
    }

    private void see(long offset, long startMillis) {
        seen = offset;
        seenMillis = startMillis;
        long ttl = source.ttlMillis();
        if (ttl >= 0 && timer == TimerWheel.NONE) {
            timerMillis = source.ttlStartMillis(offset, startMillis) + ttl;
            timer = source.queue().executor().times().add(timerMillis, this, 0);
        }
    }

    /** Returns true if the first message must be read, to check its expiry or to report its age. */
    public boolean lookDue() {
        boolean late = timer == TimerWheel.NONE && source.ttlMillis() >= 0;
        return (late || source.queue().isAgeRequested() && oldestMillis() < 0) && hasRecords();
    }

    /** Returns true if a message before {@code key} may have exceeded the queue's time to live. */
    boolean mayHaveExpiredBefore(long key) {
        return hasRecords()
                && bound() < key
                && (timer == TimerWheel.NONE || timerMillis <= source.queue().nowMillis())
                && !isUnavailable();
    }

    /** Cancels the expiry timer, so that the first message is checked again. */
    public void disarm() {
        if (timer != TimerWheel.NONE) {
            source.queue().executor().times().remove(timer);
            timer = TimerWheel.NONE;
        }
    }

    @Override
    public void due(long number) {
        timer = TimerWheel.NONE;
        source.dispatcher().waits(source);
        proceed();
    }

    // Reading.

    @Override
    protected boolean hasRecords() {
        return skippedBelow == 0 ? !waiting.isEmpty() : head() >= 0;
    }

    @Override
    public boolean reading() {
        return picking != null && picking.reading();
    }

    @Override
    protected boolean isUnavailable() {
        return source.queue().executor().partition(source.key()) == null
                || (picking != null && picking.isUnavailable());
    }

    @Override
    public boolean step() {
        return step(true);
    }

    /** Stragglers are older than what is left of the batch that they were copied from. */
    @Override
    protected boolean winsTies() {
        return stragglers != null;
    }

    @Override
    public String toString() {
        Topic topic = source.queue().executor().services().topics().find(source.key().topic());
        return topic == null
                ? "a deleted topic"
                : "topic '" + topic.name() + "' partition " + source.key().index();
    }

    /**
     * Reads ready messages and delivers them.
     *
     * @param handsOut true if messages may be delivered; otherwise only expired ones are removed
     * @return true if another step should follow immediately
     */
    public boolean step(boolean handsOut) {
        hands = handsOut;
        if (waiting.isEmpty()) {
            return false;
        }
        if (picking == null) {
            QueueExecutor executor = source.queue().executor();
            Partition partition = executor.partition(source.key());
            if (partition == null) {
                source.dispatcher().retryLater(); // The partition has no leader yet.
                return false;
            }
            picking = new PickingReader(executor.delivery(), partition, this);
            if (source.queue().isFifo() && partition.topic().name().equals(TopicNames.STRAGGLERS)) {
                stragglers = new StragglerOrder(waiting);
            }
        }
        return picking.step();
    }

    @Override
    public long wanted(long from) {
        DeathOrder.Death death = source.dispatcher().deaths().first();
        if (death != null) {
            return equals(death.line()) && death.offset() >= from ? death.offset() : -1;
        }
        if (stragglers != null) {
            return stragglers.next(from);
        }
        long start = Math.max(from, skippedBelow);
        return hands ? source.next(this, start) : waiting.next(start);
    }

    /**
     * In key order, a message is wanted only after its predecessor has been taken. It must be in
     * the same read, because the consumer may lease the predecessor when the run ends, which blocks
     * the key.
     */
    @Override
    public long likelyAfter(long offset) {
        return source.queue().options().orderedByKey()
                ? waiting.next(offset + 1)
                : wanted(offset + 1);
    }

    @Override
    public boolean take(RecordView record) {
        source.queue().executor().delivery().touched(source.queue().owner());
        Dispatcher dispatcher = source.dispatcher();
        if (dispatcher.deaths().first() != null) {
            return source.take(this, record, true);
        }
        if (stragglers != null && stragglers.sort(record)) {
            return true;
        }

        if (source.queue().isFifo()
                && (record.offset() != head() || dispatcher.skippedComeFirst())) {
            proceed(); // An earlier message came back during the read.
            return false;
        }
        // A consumer may have gained capacity during the read; no further notification follows.
        boolean now =
                (hands || dispatcher.isTrimming() || dispatcher.handsOut(source))
                        && dispatcher.isNext(this, record);
        boolean taken = source.take(this, record, now);

        if (!taken) {
            see(record);
        }
        return taken;
    }

    @Override
    public void gone(long from, long to) {
        long missed = remove(from, to);
        if (missed > 0) {
            source.queue().counters().overtaken.add(missed);
        }
    }

    @Override
    public void proceed() {
        source.dispatcher().scheduleDispatch();
    }

    @Override
    public boolean wantsAborted() {
        return source.queue().readsUncommitted();
    }
}
