// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.kernel.delivery.BatchWalk.Verdict;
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
 * One partition's way to the live subscribers of one loop: what is visible goes to all of them, in
 * {@link CommitOrder}, and QoS 0 messages go ahead to those that keep no position. Woken once per
 * advance, decodes once for all. Used on that loop.
 */
public final class Feed implements Runnable, LogCursor.Reader {
    private static final int RUN_BYTES = 512 * 1024;

    private final DeliveryLoop owner;
    private final Topic topic;
    private final Partition partition;
    private final PartitionKey key;
    private final BatchWalk.Source source;
    private final LogCursor cursor;
    private final CutWatch cuts;
    private final Registration advances;
    private final BatchWalk.Visitor visible = new Visible();
    private final BatchWalk.Visitor ahead = new Ahead();
    private final CommitOrder order;

    private long sequenced;

    /** What lies between these was QoS 0 alone and handed out: nothing is left to do there. */
    private long doneFrom;

    private long doneTo;

    /** Readers that cannot go on before the feed does, or before more is visible. */
    private Set<CatchUpReader> waiting = Set.of();

    // Where the feed was then, and where what is visible ended.
    private long waitingAt;
    private long waitingEnd;

    /** No transaction that is still to be offered has records below. */
    private long neededFrom;

    /** The same once the feed has come to {@link #stableUntil}. */
    private long stableFrom;

    private long stableUntil;

    private boolean onlyQos0;
    private boolean scheduled;
    private boolean closed;

    private volatile @Nullable Consumer<PartitionKey> onNextAdvance;

    Feed(DeliveryLoop owner, Topic topic, Partition partition, long from) {
        this.owner = owner;
        this.topic = topic;
        this.partition = partition;
        this.key = PartitionKey.of(partition);
        this.source = new BatchWalk.Source(partition);
        this.cursor = new LogCursor(owner.reader(), partition, Visibility.COMMITTED, this);
        this.cuts = new CutWatch(partition);
        this.order = new CommitOrder(LogPosition.at(from));
        this.sequenced = from;
        this.advances = partition.onAdvance(owner.sees(), this::wake, moved -> advanced());
        schedule();
    }

    /** The topic it reads. */
    public Topic topic() {
        return topic;
    }

    /** The partition it reads. */
    public Partition partition() {
        return partition;
    }

    /** Names that partition. */
    public PartitionKey key() {
        return key;
    }

    BatchWalk.Source source() {
        return source;
    }

    /** Everything that became visible below was offered to every live subscriber. */
    public long committed() {
        return order.offset();
    }

    /** How far it has come: to {@link #committed}, and perhaps into a transaction there. */
    public LogPosition position() {
        return order.position();
    }

    /** Whether it has offered a part of the transaction whose marker is at {@link #committed}. */
    public boolean inTransaction() {
        return order.inTransaction();
    }

    /** For a reader that stays at the record which is being offered. */
    CommitOrder fork(LogPosition offered) {
        return order.fork(offered);
    }

    /**
     * Nothing that is still to be offered lies below, transactions that are open included. Of a
     * feed that lags, this moves from one call to the next.
     */
    public long neededFrom() {
        long stable = partition.lastStableOffset(); // first: what ends meanwhile is below the end
        long end = cursor.end();
        if (committed() >= Math.min(end, stableUntil)) {
            neededFrom = committed() >= end ? stable : stableFrom;
            stableFrom = stable;
            stableUntil = end;
        }
        return Math.min(neededFrom, committed());
    }

    /** QoS 0 messages below were offered to live subscribers that keep no position. */
    public long sequenced() {
        return Math.max(committed(), sequenced);
    }

    /** What becomes visible below can be offered: it is durable. */
    public long visibleEnd() {
        return cursor.end();
    }

    /** Whether it ended; then nothing more comes. */
    public boolean closed() {
        return closed;
    }

    void close() {
        closed = true;
        cursor.close();
        advances.close();
    }

    /**
     * Has a listener told of the next advance of the log, in place of an earlier listener. It is
     * called on the thread that advances the log, before the feed runs, and may be called more than
     * once.
     */
    public void onNextAdvance(Consumer<PartitionKey> listener) {
        onNextAdvance = listener;
    }

    private void wake(Runnable task) {
        reportAdvance();
        owner.turn().loop().execute(task);
    }

    private void reportAdvance() {
        Consumer<PartitionKey> listener = onNextAdvance;
        if (listener != null) {
            onNextAdvance = null;
            listener.accept(key);
        }
    }

    private void advanced() {
        if (!scheduled && !cursor.reading() && !closed) {
            run();
        }
    }

    /** The loop that it belongs to. */
    public DeliveryLoop owner() {
        return owner;
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            owner.turn().loop().execute(this);
        }
    }

    @Override
    public void run() {
        scheduled = false;
        reportAdvance();
        if (cursor.reading() || closed) {
            return;
        }
        followCut();
        owner.beginRun();
        int budget = deliverVisible(RUN_BYTES);
        boolean level = !cursor.reading() && budget > 0 && !order.back();
        if (level && owner.sees() == Visibility.SEQUENCED) {
            budget = deliverAhead(budget);
        }
        owner.endRun();
        wakeReaders();
        if (!cursor.reading() && budget <= 0) {
            schedule();
        }
    }

    /** Has {@code reader} go on when the feed has moved, or what is visible ends elsewhere. */
    void awaitChange(CatchUpReader reader, long visibleEnd) {
        if (waiting.isEmpty()) {
            waiting = new LinkedHashSet<>();
            waitingAt = committed();
            waitingEnd = visibleEnd;
        }
        waiting.add(reader);
    }

    private void wakeReaders() {
        if (!waiting.isEmpty() && (committed() != waitingAt || cursor.end() != waitingEnd)) {
            Set<CatchUpReader> woken = waiting;
            waiting = Set.of();
            woken.forEach(CatchUpReader::goOn);
        }
    }

    private void followCut() {
        long end = cuts.cut();
        order.cut(end);
        sequenced = Math.min(sequenced, end);
        doneTo = Math.min(doneTo, end);
    }

    private int deliverVisible(int runBytes) {
        int budget = runBytes;
        long end = cursor.end();
        skipDone(end);
        cursor.passOverGone(order.next());
        while (committed() < end && budget > 0) {
            FetchedBatches batches =
                    cursor.read(order.next(), order.beginRead(LogReader.STEP_BYTES));
            if (batches == null) {
                return budget;
            }
            budget -= Math.max(1, batches.sizeInBytes());
            if (!show(batches)) {
                return budget;
            }
            skipDone(end);
        }
        return budget;
    }

    private void skipDone(long end) {
        if (committed() >= doneFrom && committed() < doneTo && !owner.anyKeepsPosition()) {
            order.doneBelow(Math.min(end, doneTo));
        }
    }

    /**
     * @return false if there was nothing
     */
    private boolean show(FetchedBatches batches) {
        try (batches) {
            if (batches.sizeInBytes() == 0) {
                return false;
            }
            long end;
            do {
                end = owner.walk().walk(batches, source, order.next(), owner.nowMillis(), visible);
            } while (order.walked(batches, end));
            return true;
        }
    }

    @Override
    public void loaded(FetchedBatches batches) {
        owner.beginRun();
        show(batches);
        owner.endRun();
        schedule();
    }

    @Override
    public void lost(long from, long to) {
        owner.lost(this, order.lose(to));
    }

    @Override
    public void goOn() {
        schedule();
    }

    private int deliverAhead(int runBytes) {
        int budget = runBytes;
        long end = partition.logEndOffset();
        sequenced = Math.min(sequenced(), Math.max(end, committed()));
        while (sequenced < end && budget > 0) {
            FetchedBatches batches =
                    owner.reader()
                            .poll(partition, sequenced, LogReader.STEP_BYTES, Visibility.SEQUENCED);
            if (batches == null) {
                return budget; // comes with what is visible
            }
            try (batches) {
                if (batches.sizeInBytes() == 0) {
                    return budget;
                }
                budget -= batches.sizeInBytes();
                long from = sequenced;
                onlyQos0 = true;
                sequenced = owner.walk().walk(batches, source, from, owner.nowMillis(), ahead);
                if (onlyQos0) {
                    done(from, sequenced);
                }
                if (sequenced < batches.nextOffset()) {
                    return budget; // a transaction: it comes with what is visible, and what follows
                }
            }
        }
        return budget;
    }

    private void done(long from, long to) {
        if (from != doneTo || doneTo <= committed()) {
            doneFrom = from;
        }
        doneTo = to;
    }

    private void offer(RecordView record, Target target, boolean early) {
        Target effective = target.forMessage(record);
        if (effective == null) {
            return;
        }
        if (!record.expired() || target.subscriber().judgesLifetimes()) {
            owner.touched(target.subscriber());
            target.subscriber().offer(this, record, effective, early);
        }
    }

    /** Sees what is visible. */
    private final class Visible implements BatchWalk.Visitor {
        /** True while the current batch is shown only to readers of uncommitted records. */
        private boolean uncommitted;

        @Override
        public Verdict meets(BatchWalk.Source of, ByteBuf batch, int index) {
            Verdict verdict = order.meets(batch, index, Long.MAX_VALUE);
            uncommitted = order.postponed(verdict, batch, index) && owner.anyReadsUncommitted();
            return uncommitted ? Verdict.SHOW : verdict;
        }

        @Override
        public boolean visit(RecordView record) {
            order.label(record);
            boolean handedOut = record.publishedQos() == 0 && record.visibleAt() < sequenced;
            Match match = owner.match(record);
            for (Target target : match.targets()) {
                if (uncommitted && !owner.readsUncommitted(target.subscriber())) {
                    continue;
                }
                if (target.allowed() && !(handedOut && !target.subscriber().keepsPosition())) {
                    offer(record, target, false);
                }
            }
            return true;
        }
    }

    /** Sees what may not be visible yet: only QoS 0 of the broker's own batches is of interest. */
    private final class Ahead implements BatchWalk.Visitor {
        @Override
        public Verdict meets(BatchWalk.Source of, ByteBuf batch, int index) {
            if (MessageBatches.special(batch, index)) {
                return Verdict.STOP;
            }
            boolean mayHoldQos0 = BatchFormat.brokerBuilt(batch, index);
            onlyQos0 &= mayHoldQos0;
            return mayHoldQos0 ? Verdict.SHOW : Verdict.PASS;
        }

        @Override
        public boolean visit(RecordView record) {
            if (record.publishedQos() != 0) {
                onlyQos0 = false;
                return true;
            }
            for (Target target : owner.match(record).targets()) {
                if (target.allowed() && !target.subscriber().keepsPosition()) {
                    offer(record, target, true);
                }
            }
            return true;
        }
    }
}
