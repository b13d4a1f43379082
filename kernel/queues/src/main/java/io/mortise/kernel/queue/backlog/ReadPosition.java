// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.feed.CatchUpReader;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.FeedRunner;
import io.mortise.kernel.delivery.feed.Feeds;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.store.StoredQueue;
import io.mortise.kernel.queue.store.StoredQueue.PartitionState;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

/**
 * A queue's read position in one partition. Confined to the queue's executor ({@code
 * QueueExecutor}).
 */
public final class ReadPosition {
    private final QueueState queue;

    /** Null while no filter of the queue can match in the partition, or it has no leader. */
    private @Nullable Feed feed;

    /** Reads the records between the queue's position and the feed. Null when caught up. */
    private @Nullable CatchUpReader behind;

    /** The stamp of the next record if it waits for an earlier one of another partition. */
    private long heldStamp = OrderStamp.NONE;

    private boolean awaitsFeeds;

    /** The offsets that are already acknowledged but have not been read again yet. */
    private Offsets doneBefore;

    // The two parts of the LogPosition that applies while there is no feed.
    private long looked;
    private long within;

    /**
     * The start offset. Earlier records do not belong to the queue, even if the feed offers them.
     */
    private long first;

    /** The {@link #end(Partition)} of the partition when catching up began. */
    private long recoveredEnd;

    ReadPosition(QueueState queue, PartitionState from, long first) {
        this.queue = queue;
        this.first = first;
        this.looked = from.looked;
        this.within = from.within;
        this.doneBefore = from.done();
    }

    /**
     * Starts following a partition's feed.
     *
     * @param from the offset of the first unread record
     */
    public void follow(Feed opened, long from) {
        feed = opened;
        within = from == looked ? within : LogPosition.OUTSIDE;
        looked = Math.max(from, 0);
        var position = new LogPosition(looked, within);
        if (looked < opened.committed() || position.inTransaction()) {
            recoveredEnd = end(opened.partition());
            behind = new CatchUpReader(queue.owner(), opened, position, 0);
        }
    }

    /**
     * Leaves the feed before a record that must wait for a stalled partition. The record is read
     * when the wait has ended, so that its time to live does not start earlier.
     */
    public void detach(Feed left, RecordView record) {
        behind = CatchUpReader.leaving(queue.owner(), left, record.position(), 0);
        heldStamp = record.orderStamp();
    }

    /**
     * Returns true if a record that catching up reads is from before the last start or failover.
     */
    public boolean isRecovered(long offset) {
        return offset < recoveredEnd;
    }

    /** Returns true while catching up waits for the disk. */
    boolean isReading() {
        return behind != null && behind.reading();
    }

    /** Returns true if catching up must stop before a record, because an earlier one is pending. */
    public boolean holdsBack(RecordView record) {
        heldStamp = record.orderStamp();
        if (isHeldBack()) {
            awaitFeeds();
            return true;
        }
        heldStamp = OrderStamp.NONE;
        return false;
    }

    private boolean isHeldBack() {
        return heldStamp != OrderStamp.NONE && runner().hasEarlier(queue.owner(), heldStamp);
    }

    private FeedRunner runner() {
        return queue.executor().delivery().runner();
    }

    private void awaitFeeds() {
        if (!awaitsFeeds) {
            awaitsFeeds = true;
            runner().afterNextRun(
                            () -> {
                                awaitsFeeds = false;
                                queue.owner().proceed();
                            });
        }
    }

    /** Resets the position, so that the queue's messages are those from {@code offset} on. */
    void beginAt(Feed opened, long offset) {
        end();
        behind = null;
        heldStamp = OrderStamp.NONE;
        doneBefore = new Offsets();
        first = offset;
        within = LogPosition.OUTSIDE;
        follow(opened, offset);
    }

    /** Returns the start offset, or 0 if none was set. */
    public long first() {
        return first;
    }

    /** Returns true if an offset is below the start offset. */
    public boolean beforeStart(long offset) {
        return offset < first;
    }

    /**
     * Returns the offset at which the previous leadership ended. It may be below a stored position
     * if the log lost its tail in a power failure.
     */
    public static long end(Partition partition) {
        return Feeds.leadershipStart(partition);
    }

    /**
     * Applies a truncation of the log at {@code end} and returns the offset at which reading
     * resumes.
     */
    long cut(long end) {
        doneBefore.remove(end, Long.MAX_VALUE);
        first = Math.min(first, end);
        within = looked < end ? within : LogPosition.OUTSIDE;
        return Math.min(looked, end);
    }

    /** Returns true if the queue's initial position in this partition is not determined yet. */
    public boolean unsettled() {
        return feed == null && looked == StoredQueue.UNSETTLED;
    }

    /** Defers the initial position until the partition has a leader. */
    public void unsettle() {
        feed = null;
        looked = StoredQueue.UNSETTLED;
    }

    public @Nullable Feed feed() {
        return feed;
    }

    /** Returns true if the queue is still reading older records and has not reached its feed. */
    public boolean behind() {
        return behind != null;
    }

    /**
     * Returns true if the queue is behind its feed and may find messages there that precede its
     * ready ones. Records that are held back follow all messages that are ready meanwhile.
     */
    boolean isCatchingUp() {
        return behind != null && !behind.isUnavailable() && !isHeldBack();
    }

    /**
     * Returns the read position: {@link #looked}, and possibly a position within the transaction
     * that commits there.
     */
    LogPosition position() {
        if (behind != null) {
            return behind.position();
        }
        if (feed == null) {
            return new LogPosition(looked, within);
        }
        return beforeStart(feed.committed()) ? LogPosition.at(first) : feed.position();
    }

    /** Returns a lower bound for the offsets that the queue still has to read. */
    public long neededFrom() {
        // A reader that is behind cannot know where the transactions ahead of it began.
        return behind != null || feed == null ? 0 : feed.neededFrom();
    }

    /** Returns the offset below which the queue has read all records that became visible. */
    public long looked() {
        if (behind != null) {
            return behind.next();
        }
        return feed == null ? looked : Math.max(first, feed.committed());
    }

    /**
     * Performs one step of catching up with the feed.
     *
     * @return true if another step should follow immediately
     */
    boolean catchUp() {
        if (behind == null) {
            return false;
        }
        if (isHeldBack()) {
            awaitFeeds();
            return false;
        }
        heldStamp = OrderStamp.NONE;
        boolean more = behind.step();
        joinFeedIfCaughtUp(behind);
        return more;
    }

    /** Catches up as far as that is possible without reading the log. */
    public void skipUnwanted() {
        if (behind != null) {
            behind.skipUnwanted();
            joinFeedIfCaughtUp(behind);
        }
    }

    private void joinFeedIfCaughtUp(CatchUpReader reader) {
        if (reader.caughtUp()) {
            reader.end();
            behind = null;
            doneBefore = new Offsets();
        }
    }

    /** Returns the offsets that are already settled but have not been read again yet. */
    public Offsets doneBefore() {
        return doneBefore;
    }

    /** Stops the catch-up reader. */
    void end() {
        if (behind != null) {
            behind.end();
        }
    }
}
