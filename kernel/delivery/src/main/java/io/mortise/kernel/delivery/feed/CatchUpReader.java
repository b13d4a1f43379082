// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.BatchWalk.BatchAction;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.delivery.read.CommitOrder;
import io.mortise.kernel.delivery.read.LogCursor;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.delivery.read.TruncationDetector;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.postings.Selection;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Visibility;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/**
 * Reads one partition for a session that has fallen behind the feed. It reads in {@link
 * CommitOrder} in bounded steps, and retains no records between steps. When it reaches the feed's
 * position, the session returns to live delivery; no message is delivered by both the feed and this
 * reader. Records that the {@link Postings} rule out are skipped. Confined to the session's event
 * loop.
 */
public final class CatchUpReader extends BacklogMerge.Input implements LogCursor.Reader {
    /** The result of offering a message. */
    public enum Outcome {
        /** The message was delivered or is not wanted. */
        DONE,
        /** The message and all later messages must wait. */
        WAIT
    }

    /** The session that receives the messages. */
    public interface Receiver extends Subscriber {
        /** Offers the next message to the session. */
        Outcome take(CatchUpReader reader, RecordView record, Target target);

        /** Reports the number of offsets that were lost to retention or damage before delivery. */
        void onOffsetsLost(long offsets);

        /** Called when a read has completed and the next step can run. */
        void proceed();
    }

    private final Receiver taker;
    private final Feed feed;
    private final LogCursor cursor;
    private final TruncationDetector cuts;
    private final BatchWalk.Bookmark bookmark = new BatchWalk.Bookmark();

    private final BatchWalk.Choice wantedOnly = this::nextWanted;
    private final BatchWalk.Visitor visible = new Visible();
    private final CommitOrder order;
    private Set<Long> finished = Set.of();

    /** The postings query for the session's filters, or null to read all records. */
    private @Nullable Selection selection;

    private int selectedAt = -1;

    /** The offset for which indexing was last requested from the postings. */
    private long askedAt = -1;

    private long qos0Next;
    private long limit;
    private int looked;
    private boolean stopped;

    /** True while the reader waits for the postings to index more records. */
    private boolean asking;

    private boolean ended;

    /**
     * Creates a reader.
     *
     * @param from the position up to which all records have been processed
     * @param qos0Next the offset below which QoS 0 messages were delivered early or missed
     */
    public CatchUpReader(Receiver taker, Feed feed, LogPosition from, long qos0Next) {
        this(taker, feed, new CommitOrder(from), qos0Next);
    }

    private CatchUpReader(Receiver taker, Feed feed, CommitOrder order, long qos0Next) {
        this.taker = taker;
        this.feed = feed;
        this.cursor = feed.owner().cursor(feed.partition(), Visibility.COMMITTED, this);
        this.cuts = new TruncationDetector(feed.partition());
        this.order = order;
        this.qos0Next = qos0Next;
    }

    /**
     * Creates a reader for a session that cannot accept the record that the feed is offering.
     *
     * @param from the position before that record, or the feed's own position if the record is
     *     offered before it is durable
     */
    public static CatchUpReader leaving(
            Receiver taker, Feed feed, LogPosition from, long qos0Next) {
        return new CatchUpReader(taker, feed, feed.fork(from), qos0Next);
    }

    /** Returns the feed that this reader is catching up with. */
    public Feed feed() {
        return feed;
    }

    /** Returns the offset below which all records that became visible have been processed. */
    public long next() {
        return order.offset();
    }

    /**
     * Returns the reader's position: {@link #next}, and the progress within a transaction that
     * commits there, if any.
     */
    public LogPosition position() {
        return order.position();
    }

    /** Returns the offset below which QoS 0 messages were delivered early or missed. */
    public long qos0Next() {
        return qos0Next;
    }

    /** Sets the offsets to skip because their delivery completed out of order. */
    public void skipOffsets(Set<Long> offsets) {
        finished = new HashSet<>(offsets);
    }

    /** Returns those offsets of {@link #skipOffsets} that the reader has not passed yet. */
    public Set<Long> skippedOffsetsAhead() {
        Set<Long> ahead = new HashSet<>(finished);
        ahead.removeIf(offset -> offset < position().recordOffset());
        return ahead;
    }

    /** Closes the reader. The result of a read in progress is discarded. */
    public void end() {
        ended = true;
        cursor.close();
        leaveMerge();
    }

    /** Returns true if the session can return to live delivery. */
    public boolean caughtUp() {
        boolean level = next() == feed.committed() && !awaitsFeed() && !reading();
        // A lagging feed must not offer QoS 0 messages that an earlier connection skipped.
        boolean pastMissed = !taker.keepsPosition() || next() >= qos0Next;
        return feed.closed() || (level && pastMissed && !hasRecordsAhead());
    }

    /**
     * Resumes a reader that is ahead of its feed when the feed advances. Otherwise it would rest
     * until a record matches, and retention could overtake it.
     */
    public void awaitFeedIfAhead() {
        if (next() > feed.committed()) {
            feed.awaitChange(this, feed.visibleEnd());
        }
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
     * Performs one read, and offers messages for as long as the session accepts them.
     *
     * @return true if another step can follow immediately
     */
    @Override
    public boolean step() {
        if (reading() || feed.closed()) {
            return false;
        }
        followCut();
        cursor.skipDeleted(order.next());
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
        cursor.skipDeleted(order.next());
        if (next() < Math.min(feed.committed(), feed.visibleEnd())
                && select()
                && !order.inTransaction()) {
            order.doneBelow(nextWanted(next()));
        }
    }

    /**
     * Returns true if the reader or the feed is in the middle of a transaction. A session cannot
     * rejoin the feed there, so it reads the transaction after the feed has offered it.
     */
    private boolean awaitsFeed() {
        return order.inTransaction() || next() == feed.committed() && feed.inTransaction();
    }

    /**
     * Returns true while a read is in progress. {@link Receiver#proceed} is called when it
     * completes.
     */
    @Override
    public boolean reading() {
        return asking || cursor.reading();
    }

    /**
     * Skips offsets that retention deleted or that are damaged, even if they were not delivered.
     */
    @Override
    public void lost(long from, long to) {
        long lost = order.lose(Math.min(to, feed.committed())); // the feed skips the remainder
        if (lost > 0) {
            taker.onOffsetsLost(lost);
        }
    }

    @Override
    public void resume() {
        if (!ended) {
            taker.proceed();
        }
    }

    /** Rewinds after a log truncation: the reader may have started at a non-durable offset. */
    private void followCut() {
        long end = cuts.cut();
        order.truncateTo(end);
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
            if (requestIndexing()) {
                return false;
            }
            bytes = LogReader.stepBytes(next(), nextWanted(next() + 1), bytes);
        }
        FetchedBatches batches = cursor.read(order.next(), bytes);
        return batches != null && show(batches);
    }

    /** Updates the selection, and returns true if the postings can narrow down the read. */
    private boolean select() {
        Interest interest = feed.owner().interest(taker);
        if (interest == null) {
            return false;
        }
        if (interest.version() != selectedAt) {
            if (selection != null) {
                // the reader has only seen batches that the old filters matched
                order.forgetPassed();
            }
            selectedAt = interest.version();
            selection = interest.in(feed.topic(), feed.partition(), postings());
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

    /** Requests indexing if it is worthwhile, and returns true if the reader must wait for it. */
    private boolean requestIndexing() {
        Selection known = selection;
        long next = next();
        boolean pays =
                known != null
                        && next != askedAt // the previous request for this offset had no result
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
            taker.proceed();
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
        // A reader that started inside a transaction keeps its position when it finds the marker.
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
            resume();
            return;
        }
        select(); // a filter may have been added during the read
        feed.owner().beginRun();
        boolean moved = show(batches);
        feed.owner().endRun();
        if (moved || !stopped) {
            taker.proceed(); // otherwise the event that the session waits for resumes the reader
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
        boolean over = record.expired() && !taker.handlesExpiry();
        if (handedOut || over || finished.contains(record.offset())) {
            return null;
        }
        Target target = feed.owner().target(record, taker);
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
                // The records are read once they are visible.
                feed.awaitChange(this, feed.visibleEnd());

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

    /** Visits the records that the feed has already offered. */
    private final class Visible implements BatchWalk.Visitor {
        @Override
        public BatchAction classify(BatchWalk.Source of, ByteBuf batch, int index) {
            BatchAction verdict = order.classify(batch, index, limit);
            return order.postponed(verdict, batch, index) && feed.owner().readsUncommitted(taker)
                    ? BatchAction.SHOW
                    : verdict;
        }

        @Override
        public boolean visit(RecordView record) {
            order.label(record);
            return visitVisible(record);
        }
    }
}
