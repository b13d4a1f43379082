// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.BatchWalk.BatchAction;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.MessageBatches;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.delivery.read.CommitOrder;
import io.mortise.kernel.delivery.read.LogCursor;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.delivery.read.TruncationDetector;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Delivers new records of one partition to the live subscribers on one event loop. Visible records
 * go to all subscribers in {@link CommitOrder}. QoS 0 messages go to subscribers that keep no
 * position before they are durable. Each record is decoded once for all subscribers, and the {@link
 * FeedRunner} schedules the feeds. Confined to that event loop.
 */
public final class Feed implements LogCursor.Reader, PartitionOrder.Reader {

    private final DeliveryLoop owner;
    private final Topic topic;
    private final Partition partition;
    private final PartitionKey key;
    private final BatchWalk.Source source;
    private final LogCursor cursor;
    private final TruncationDetector cuts;
    private final Registration advances;
    private final Registration appends;
    private final PartitionOrder stamps;
    private final FeedRunner.Entry entry;
    private final Visible visible;
    private final Ahead ahead;
    private final CommitOrder order;

    private long sequenced;

    /** The bounds of a range that contains only QoS 0 messages that were already offered. */
    private long doneFrom;

    private long doneTo;

    /** The readers that wait for the feed to advance or for more records to become visible. */
    private Set<LogCursor.Reader> waiting = Set.of();

    // The feed's offset and the visible end offset at the time when the readers began to wait.
    private long waitingAt;
    private long waitingEnd;

    /** A lower bound for the offsets of all transactions that have yet to be offered. */
    private long neededFrom;

    /** The value of {@link #neededFrom} once the feed has reached {@link #stableUntil}. */
    private long stableFrom;

    private long stableUntil;

    /** Batches loaded from disk that the next run will offer, or null. */
    private @Nullable FetchedBatches loaded;

    private boolean closed;

    private volatile @Nullable Consumer<PartitionKey> onNextAdvance;

    Feed(DeliveryLoop owner, Topic topic, Partition partition, long from) {
        this.owner = owner;
        this.topic = topic;
        this.partition = partition;
        this.key = PartitionKey.of(partition);
        this.source = new BatchWalk.Source(partition);
        this.cursor = owner.cursor(partition, Visibility.COMMITTED, this);
        this.cuts = new TruncationDetector(partition);
        this.order = new CommitOrder(LogPosition.at(from));
        this.sequenced = from;
        this.stamps = owner.services().order().of(topic, partition.index());
        this.visible = new Visible();
        this.ahead = new Ahead();
        this.entry = owner.runner().new Entry(this);
        this.advances = partition.onAdvance(Visibility.COMMITTED, Runnable::run, _ -> advanced());
        this.appends =
                owner.sees() == Visibility.SEQUENCED
                        ? partition.onAdvance(Visibility.SEQUENCED, Runnable::run, _ -> appended())
                        : () -> {};
        stamps.addReader(this);
        requestRun();
    }

    /** Returns the topic that this feed reads. */
    public Topic topic() {
        return topic;
    }

    /** Returns the partition that this feed reads. */
    public Partition partition() {
        return partition;
    }

    /** Returns the key of the partition that this feed reads. */
    public PartitionKey key() {
        return key;
    }

    BatchWalk.Source source() {
        return source;
    }

    /**
     * Returns the offset below which all visible records have been offered to all live subscribers.
     */
    public long committed() {
        return order.offset();
    }

    /**
     * Returns the feed's position: {@link #committed}, and the progress within a transaction that
     * commits there, if any.
     */
    public LogPosition position() {
        return order.position();
    }

    /**
     * Returns true if the feed has offered part of the transaction whose marker is at {@link
     * #committed}.
     */
    public boolean inTransaction() {
        return order.inTransaction();
    }

    /** Returns a copy of the commit order for a reader that stops at the record being offered. */
    CommitOrder fork(LogPosition offered) {
        return order.fork(offered);
    }

    /**
     * Returns a lower bound for the offsets that have yet to be offered, including those of open
     * transactions. For a lagging feed, the bound only advances over successive calls.
     */
    public long neededFrom() {
        // Read before the end offset, so that a transaction that ends in between is below the end.
        long stable = partition.lastStableOffset();
        long end = cursor.end();
        if (committed() >= Math.min(end, stableUntil)) {
            neededFrom = committed() >= end ? stable : stableFrom;
            stableFrom = stable;
            stableUntil = end;
        }
        return Math.min(neededFrom, committed());
    }

    /**
     * Returns the offset below which QoS 0 messages have been offered to live subscribers that keep
     * no position.
     */
    public long sequenced() {
        return Math.max(committed(), sequenced);
    }

    /** Returns the end (exclusive) of the offsets that are durable and can be offered. */
    public long visibleEnd() {
        return cursor.end();
    }

    /** Returns true if the feed is closed and offers no more records. */
    public boolean closed() {
        return closed;
    }

    void close() {
        closed = true;
        cursor.close();
        advances.close();
        appends.close();
        stamps.removeReader(this);
        closeLoaded();
        requestRun(); // Other feeds and readers may be waiting for this one.
    }

    /**
     * Sets the listener for the next advance of the log, replacing any earlier listener. It is
     * called on the thread that advances the log, before the feed runs, and may be called more than
     * once.
     */
    public void onNextAdvance(Consumer<PartitionKey> listener) {
        onNextAdvance = listener;
    }

    private void reportAdvance() {
        Consumer<PartitionKey> listener = onNextAdvance;
        if (listener != null) {
            onNextAdvance = null;
            listener.accept(key);
        }
    }

    private void appended() {
        reportAdvance();
        if (owner.runner().mayOfferEarly()) {
            requestRun();
        }
    }

    private void advanced() {
        reportAdvance();
        requestRun();
    }

    /** Returns the delivery loop that owns this feed. */
    public DeliveryLoop owner() {
        return owner;
    }

    /** Includes the feed in the event loop's next run. Thread-safe. */
    @Override
    public void activate() {
        entry.activate();
    }

    @Override
    public void resume() {
        requestRun();
    }

    /** Requests a run of this feed. Thread-safe. */
    @Override
    public void requestRun() {
        activate();
        owner.runner().schedule();
    }

    /** Offers the records that are ready without waiting for the scheduled run. */
    public void run() {
        activate();
        owner.runner().run();
    }

    void beginRun(int budget) {

        reportAdvance();
        if (!closed) {
            visible.beginRun(budget);
        }
    }

    void beginAhead(int budget) {
        if (!closed) {
            ahead.beginRun(budget);
        }
    }

    /** Returns true if the feed must take part in the next run. */
    boolean endRun() {
        wakeReaders();
        visible.endRun();
        ahead.endRun();
        return visible.isBlocked() || ahead.isBlocked() || visible.hasRecords();
    }

    /** Resumes {@code reader} when the feed advances or the visible end offset changes. */
    void awaitChange(LogCursor.Reader reader, long visibleEnd) {
        if (waiting.isEmpty()) {
            waiting = new LinkedHashSet<>();
            waitingAt = committed();
            waitingEnd = visibleEnd;
        }
        waiting.add(reader);
    }

    private void wakeReaders() {
        if (!waiting.isEmpty()
                && (closed || committed() != waitingAt || cursor.end() != waitingEnd)) {
            Set<LogCursor.Reader> woken = waiting;
            waiting = Set.of();
            woken.forEach(LogCursor.Reader::resume);
        }
    }

    private void followCut() {
        long end = cuts.cut();
        order.truncateTo(end);
        sequenced = Math.min(sequenced, end);
        doneTo = Math.min(doneTo, end);
        ahead.durableOnly = ahead.durableOnly < end ? ahead.durableOnly : -1;
    }

    private void skipDone(long end) {
        if (committed() >= doneFrom && committed() < doneTo && !owner.anyKeepsPosition()) {
            order.doneBelow(Math.min(end, doneTo));
        }
    }

    @Override
    public void loaded(FetchedBatches batches) {
        loaded = batches;
        run();
    }

    private void closeLoaded() {
        if (loaded != null) {
            loaded.close();
            loaded = null;
        }
    }

    @Override
    public void lost(long from, long to) {
        owner.lost(this, order.lose(to));
    }

    private void done(long from, long to) {
        if (from != doneTo || doneTo <= committed()) {
            doneFrom = from;
        }
        doneTo = to;
    }

    private void offerTo(RecordView record, Target target, boolean early) {
        Target effective = target.forMessage(record);
        if (effective == null) {
            return;
        }
        Subscriber subscriber = target.subscriber();
        if (record.expired() && !subscriber.handlesExpiry()) {
            return;
        }
        owner.touched(subscriber);
        if (!early && owner.runner().hasEarlier(subscriber, record.orderStamp())) {
            owner.runner().detachedAt(record.orderStamp());
            subscriber.detach(this, record);
        } else {
            subscriber.offer(this, record, effective, early);
        }
    }

    /** Offers the visible records. */
    private final class Visible extends FeedPass {
        /** True while the current batch is offered only to readers of uncommitted records. */
        private boolean uncommitted;

        private long end;

        Visible() {
            super(Feed.this, owner.runner().visible());
        }

        @Override
        boolean hasRecords() {
            return !closed && committed() < end;
        }

        @Override
        boolean awaitsStore() {
            return cursor.awaitsStore();
        }

        @Override
        boolean mayHaveStamps() {
            return committed() < stamps.stampedEnd() && !cursor.isUnavailable();
        }

        @Override
        long begin() {
            long firstPending = stamps.firstPending(Visibility.COMMITTED);
            if (committed() >= cursor.end()) {
                closeLoaded(); // The log was truncated during the read.
            }
            boolean idle = !cursor.reading() && loaded == null;
            if (idle) {
                followCut();
            }
            end = cursor.end();
            if (idle) {
                skipDone(end);
                cursor.skipDeleted(order.next());
            }
            return firstPending;
        }

        @Override
        void offer(FetchedBatches batches) {
            long reached;
            do {
                reached = walk(batches, order.next());
            } while (order.walked(batches, reached));
            if (isStopped()) {
                cursor.keepRest(batches, reached);
            } else {
                skipDone(end);
            }
        }

        @Override
        void moveTo(long offset) {
            order.doneBelow(offset);
        }

        @Override
        @Nullable FetchedBatches read() {
            FetchedBatches batches = loaded;
            loaded = null;
            return batches != null || cursor.reading()
                    ? batches
                    : cursor.read(order.next(), order.beginRead(LogReader.STEP_BYTES));
        }

        @Override
        public BatchAction classify(BatchWalk.Source of, ByteBuf batch, int index) {
            BatchAction verdict = order.classify(batch, index, Long.MAX_VALUE);
            uncommitted = order.postponed(verdict, batch, index) && owner.anyReadsUncommitted();
            return uncommitted ? BatchAction.SHOW : verdict;
        }

        @Override
        public boolean visit(RecordView record) {
            order.label(record);
            Target[] targets = targets(record);
            if (targets == null) {
                return false;
            }
            boolean handedOut = record.publishedQos() == 0 && record.visibleAt() < sequenced;
            for (Target target : targets) {
                if (uncommitted && !owner.readsUncommitted(target.subscriber())) {
                    continue;
                }
                if (target.allowed() && !(handedOut && !target.subscriber().keepsPosition())) {
                    offerTo(record, target, false);
                }
            }
            return true;
        }
    }

    /**
     * Offers QoS 0 messages before they are durable, up to the first transaction or the first
     * message of a higher QoS that they must not overtake.
     */
    private final class Ahead extends FeedPass {
        /** The offset of a record that only the visible pass may offer, or -1. */
        long durableOnly = -1;

        private boolean onlyQos0;

        private long end;

        Ahead() {
            super(Feed.this, owner.runner().ahead());
        }

        @Override
        boolean hasRecords() {
            return !closed && sequenced() < end;
        }

        @Override
        boolean mayHaveStamps() {
            return sequenced() < stamps.stampedEnd() && !cursor.isUnavailable();
        }

        @Override
        long begin() {
            long firstPending = stamps.firstPending(Visibility.SEQUENCED);
            end = partition.logEndOffset();
            sequenced = Math.min(sequenced(), Math.max(end, committed()));
            return firstPending;
        }

        @Override
        @Nullable FetchedBatches read() {
            boolean waitsForVisible =
                    cursor.reading() || order.isRewound() || sequenced == durableOnly;
            return waitsForVisible
                    ? null
                    : owner.reader()
                            .poll(partition, sequenced, LogReader.STEP_BYTES, Visibility.SEQUENCED);
        }

        @Override
        void offer(FetchedBatches batches) {
            onlyQos0 = true;
            moveTo(walk(batches, sequenced));
        }

        @Override
        void moveTo(long offset) {
            if (onlyQos0 && offset > sequenced) {
                done(sequenced, offset);
            }
            sequenced = offset;
        }

        @Override
        public BatchAction classify(BatchWalk.Source of, ByteBuf batch, int index) {
            if (MessageBatches.isTransactionalOrControl(batch, index)) {
                stop();
                return BatchAction.STOP;
            }
            boolean mayHoldQos0 = BatchFormat.brokerBuilt(batch, index);
            onlyQos0 &= mayHoldQos0;
            return mayHoldQos0 ? BatchAction.SHOW : BatchAction.PASS;
        }

        @Override
        public boolean visit(RecordView record) {
            Target[] targets = targets(record);
            if (targets == null) {
                return false;
            }
            boolean qos0 = record.publishedQos() == 0;
            for (Target target : targets) {
                if (target.allowed() && !target.subscriber().keepsPosition()) {
                    if (!qos0) {
                        durableOnly = record.offset();
                        stop();
                        return false;
                    }
                    offerTo(record, target, true);
                }
            }
            onlyQos0 &= qos0;
            return true;
        }
    }
}
