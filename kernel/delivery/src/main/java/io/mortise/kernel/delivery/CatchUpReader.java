// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.kernel.delivery.BatchWalk.Verdict;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.postings.Selection;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Visibility;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/**
 * One session's own place in one partition while it does not keep up with the feed: reads the log
 * in {@link CommitOrder}, in bounded steps, and holds no records between them. Once it reaches the
 * feed's place the session is live again; the feed's and this reader's messages are never the same.
 * What {@link Postings} say that nobody wants it passes over. Used on the loop.
 */
public final class CatchUpReader extends BacklogMerge.Input implements LogCursor.Reader {
    /** What became of an offer. */
    public enum Outcome {
        /** It is done with, delivered or not wanted. */
        DONE,
        /** It must wait, and all behind it. */
        WAIT
    }

    /** The session. */
    public interface Taker extends Subscriber {
        /** Offers a message, in order. */
        Outcome take(CatchUpReader reader, RecordView record, Target target);

        /** So many offsets went by retention before the session came to them. */
        void overtaken(long offsets);

        /** Something was read: go on with the next step. */
        void goOn();
    }

    private final Taker taker;
    private final Feed feed;
    private final LogCursor cursor;
    private final CutWatch cuts;
    private final BatchWalk.Bookmark bookmark = new BatchWalk.Bookmark();

    private final BatchWalk.Choice wantedOnly = this::nextWanted;
    private final BatchWalk.Visitor visible = new Visible();
    private final CommitOrder order;
    private Set<Long> finished = Set.of();

    /** What it looks for; null: it reads everything. */
    private @Nullable Selection selection;

    private int selectedAt = -1;

    /** Where it asked the postings for more last. */
    private long askedAt = -1;

    private long qos0Next;
    private long limit;
    private int looked;
    private boolean stopped;

    /** Asks the postings. */
    private boolean asking;

    private boolean ended;

    /**
     * @param from what is done with
     * @param qos0Next QoS 0 messages below it were delivered ahead, or missed
     */
    public CatchUpReader(Taker taker, Feed feed, LogPosition from, long qos0Next) {
        this(taker, feed, new CommitOrder(from), qos0Next);
    }

    private CatchUpReader(Taker taker, Feed feed, CommitOrder order, long qos0Next) {
        this.taker = taker;
        this.feed = feed;
        this.cursor = new LogCursor(feed.owner(), feed.partition(), Visibility.COMMITTED, this);
        this.cuts = new CutWatch(feed.partition());
        this.order = order;
        this.qos0Next = qos0Next;
    }

    /**
     * For one that cannot take what the feed is offering at this moment.
     *
     * @param from before that record; the feed's own position if it is offered early
     */
    public static CatchUpReader leaving(Taker taker, Feed feed, LogPosition from, long qos0Next) {
        return new CatchUpReader(taker, feed, feed.fork(from), qos0Next);
    }

    /** Whose place in the log it competes with. */
    public Feed feed() {
        return feed;
    }

    /** All that became visible below is done with. */
    public long next() {
        return order.offset();
    }

    /** What is done with: {@link #next}, and perhaps a part of a transaction there. */
    public LogPosition position() {
        return order.position();
    }

    /** QoS 0 messages below it were delivered ahead, or missed. */
    public long qos0Next() {
        return qos0Next;
    }

    /** Passes over records that were finished out of order. */
    public void passOver(Set<Long> offsets) {
        finished = new HashSet<>(offsets);
    }

    /** Ends it: what is still being read is dropped. */
    public void end() {
        ended = true;
        cursor.close();
    }

    /** Whether the session may be fed live again. */
    public boolean caughtUp() {
        boolean level = next() == feed.committed() && !awaitsFeed() && !reading();
        // A lagging feed must not offer QoS 0 messages that an earlier connection has passed over.
        boolean pastMissed = !taker.keepsPosition() || next() >= qos0Next;
        return feed.closed() || (level && pastMissed && !hasRecordsAhead());
    }

    @Override
    protected boolean hasRecords() {
        if (!reading()) {
            followCut();
        }
        return !feed.closed() && (next() < feed.committed() || awaitsFeed() || hasRecordsAhead());
    }

    private boolean hasRecordsAhead() {
        return !taker.keepsPosition() && Math.max(next(), qos0Next) < feed.sequenced();
    }

    @Override
    public boolean isUnavailable() {
        return cursor.isUnavailable();
    }

    @Override
    public String toString() {
        return "topic '" + feed.topic().name() + "' partition " + feed.key().index();
    }

    /**
     * Makes one step, as far as the session takes messages.
     *
     * @return whether another step is worth making at once
     */
    @Override
    public boolean step() {
        if (reading() || feed.closed()) {
            return false;
        }
        followCut();
        cursor.passOverGone(order.next());
        if (next() < feed.committed()) {
            return visibleStep();
        }
        if (next() == feed.committed() && !awaitsFeed()) {
            return hasRecordsAhead() && aheadStep();
        }
        feed.awaitChange(this, feed.visibleEnd());
        return false;
    }

    /** Skips the records that the postings in memory already rule out. Reads nothing. */
    public void skipUnwanted() {
        followCut();
        cursor.passOverGone(order.next());
        if (next() < Math.min(feed.committed(), feed.visibleEnd())
                && select()
                && !order.inTransaction()) {
            order.doneBelow(nextWanted(next()));
        }
    }

    /** Nobody joins the feed in the middle of a transaction: it reads that one behind the feed. */
    private boolean awaitsFeed() {
        return order.inTransaction() || next() == feed.committed() && feed.inTransaction();
    }

    /** Returns true while a read is in progress. {@link Taker#goOn} is called when it completes. */
    @Override
    public boolean reading() {
        return asking || cursor.reading();
    }

    /** Neither retention nor damage waits for sessions. */
    @Override
    public void lost(long from, long to) {
        long lost = order.lose(Math.min(to, feed.committed())); // the feed passes over the rest
        if (lost > 0) {
            taker.overtaken(lost);
        }
    }

    @Override
    public void goOn() {
        if (!ended) {
            taker.goOn();
        }
    }

    /** It may have begun at an end that was not durable. */
    private void followCut() {
        long end = cuts.cut();
        order.cut(end);
        qos0Next = Math.min(qos0Next, end);
    }

    private boolean visibleStep() {
        long end = feed.visibleEnd();
        if (next() >= end) {
            feed.awaitChange(this, end);
            return false;
        }
        int bytes = order.beginRead(LogReader.STEP_BYTES);
        if (select() && !order.inTransaction()) {
            long before = next();
            order.doneBelow(nextWanted(before));
            if (next() == feed.committed()) {
                return next() > before;
            }
            if (findOut()) {
                return false;
            }
            bytes = LogReader.stepBytes(next(), nextWanted(next() + 1), bytes);
        }
        FetchedBatches batches = cursor.read(order.next(), bytes);
        return batches != null && show(batches);
    }

    /** Whether it looks for something that postings can tell. */
    private boolean select() {
        Interest interest = feed.owner().interest(taker);
        if (interest == null) {
            return false;
        }
        if (interest.version() != selectedAt) {
            if (selection != null) {
                order.forgetPassed(); // it has seen only what other filters matched
            }
            selectedAt = interest.version();
            selection = interest.in(feed, postings());
        } else if (selection != null) {
            selection.renew();
        }
        return selection != null;
    }

    private Postings postings() {
        return feed.owner().services().postings();
    }

    private long nextWanted(long from) {
        Selection known = selection;
        return known == null ? from : known.next(from, feed.committed());
    }

    /**
     * @return whether it has to wait for what the postings say of the next record
     */
    private boolean findOut() {
        Selection known = selection;
        long next = next();
        boolean pays =
                known != null
                        && next != askedAt // that came to nothing
                        && !known.knows(next)
                        && postings().worthwhile(next, feed.committed());
        if (pays) {
            askedAt = next;
            asking = true;
            postings()
                    .extend(
                            feed.partition(),
                            next,
                            () -> feed.owner().turn().execute(this::foundOut));
        }
        return pays;
    }

    private void foundOut() {
        asking = false;
        if (!ended) {
            taker.goOn();
        }
    }

    private boolean show(FetchedBatches batches) {
        LogPosition before = position();
        long readFrom = order.next();
        try (batches) {
            limit = feed.committed();
            stopped = false;
            looked = 0;
            long end;
            do {
                end = Math.min(walk(batches), limit);
            } while (order.walked(batches, end));
            postings().looked(looked);
            if (stopped) {
                cursor.keepRest(batches, order.next());
            }
        }
        // Who began in the middle of a transaction keeps its position when it finds the marker.
        return !position().equals(before) || order.next() != readFrom;
    }

    private long walk(FetchedBatches batches) {
        return feed.owner()
                .walk()
                .walk(
                        batches,
                        feed.source(),
                        order.next(),
                        feed.owner().nowMillis(),
                        bookmark,
                        selection == null || order.inTransaction() ? null : wantedOnly,
                        visible);
    }

    @Override
    public void loaded(FetchedBatches batches) {
        if (feed.closed()) {
            batches.close();
            goOn();
            return;
        }
        select(); // a filter may have come meanwhile
        feed.owner().beginRun();
        boolean moved = show(batches);
        feed.owner().endRun();
        if (moved || !stopped) {
            taker.goOn(); // otherwise what it waits for says when to go on
        }
    }

    private boolean visitVisible(RecordView record) {
        looked++;
        if (record.offset() >= limit) {
            return false;
        }
        Target target = wanted(record);
        if (target == null) {
            passed(record);
        } else if (taker.take(this, record, target) == Outcome.WAIT) {
            stopped = true;
            return false;
        }
        order.doneBelow(record.offset() + 1);
        return true;
    }

    private @Nullable Target wanted(RecordView record) {
        boolean handedOut = record.publishedQos() == 0 && record.visibleAt() < qos0Next;
        boolean over = record.expired() && !taker.judgesLifetimes();
        if (handedOut || over || finished.contains(record.offset())) {
            return null;
        }
        Target target = feed.owner().match(record).targetOf(taker);
        return target == null || !target.allowed() ? null : target.forMessage(record);
    }

    private boolean aheadStep() {
        long from = Math.max(next(), qos0Next);
        long end = feed.sequenced();

        FetchedBatches batches =
                feed.owner()
                        .reader()
                        .poll(feed.partition(), from, LogReader.STEP_BYTES, Visibility.SEQUENCED);
        try (batches) {
            if (batches == null || batches.sizeInBytes() == 0) {
                feed.awaitChange(this, feed.visibleEnd()); // They are read when they are visible.

                return false;
            }
            limit = end;
            long reached =
                    feed.owner()
                            .walk()
                            .walk(
                                    batches,
                                    feed.source(),
                                    from,
                                    feed.owner().nowMillis(),
                                    bookmark,
                                    null,
                                    this::visitAhead);
            qos0Next = Math.min(reached, end);
        }
        return qos0Next > from;
    }

    private boolean visitAhead(RecordView record) {
        if (record.offset() >= limit) {
            return false;
        }
        if (record.publishedQos() != 0) {
            return true;
        }
        Target target = wanted(record);
        return target == null || taker.take(this, record, target) == Outcome.DONE;
    }

    /** Sees what the feed has offered already. */
    private final class Visible implements BatchWalk.Visitor {
        @Override
        public Verdict meets(BatchWalk.Source of, ByteBuf batch, int index) {
            Verdict verdict = order.meets(batch, index, limit);
            return order.postponed(verdict, batch, index) && feed.owner().readsUncommitted(taker)
                    ? Verdict.SHOW
                    : verdict;
        }

        @Override
        public boolean visit(RecordView record) {
            order.label(record);
            return visitVisible(record);
        }
    }
}
