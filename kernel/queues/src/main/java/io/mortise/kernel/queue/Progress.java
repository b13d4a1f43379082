// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.CatchUpReader;
import io.mortise.kernel.delivery.Feed;
import io.mortise.kernel.delivery.Feeds;
import io.mortise.kernel.delivery.LogPosition;
import io.mortise.kernel.queue.StoredQueue.Place;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

/** How far a queue has looked at what is published to one partition. Used on the lane. */
final class Progress {
    private final QueueReader queue;

    /** Null while no filter of the queue may match here, or nobody leads the partition. */
    private @Nullable Feed feed;

    /** Reads what was published while nobody looked. */
    private @Nullable CatchUpReader behind;

    /** What was acknowledged of that. */
    private Offsets doneBefore;

    // Where it stands without a feed: a LogPosition.
    private long looked;
    private long within;

    /** Nothing below is the queue's, though its feed may still offer it. */
    private long first;

    Progress(QueueReader queue, Place from, long first) {
        this.queue = queue;
        this.first = first;
        this.looked = from.looked;
        this.within = from.within;
        this.doneBefore = from.done();
    }

    /**
     * A partition that is read from now on.
     *
     * @param from the first record that was not looked at
     */
    void follow(Feed opened, long from) {
        feed = opened;
        within = from == looked ? within : LogPosition.OUTSIDE;
        looked = Math.max(from, 0);
        var position = new LogPosition(looked, within);
        if (looked < opened.committed() || position.inTransaction()) {
            behind = new CatchUpReader(queue, opened, position, 0);
        }
    }

    /** Forgets how far it came: the queue's messages are those from {@code offset} on. */
    void beginAt(Feed opened, long offset) {
        end();
        behind = null;
        doneBefore = new Offsets();
        first = offset;
        within = LogPosition.OUTSIDE;
        follow(opened, offset);
    }

    /** Where it was told to begin; 0 if it never was. */
    long first() {
        return first;
    }

    /** Whether an offset lies below where it was told to begin. */
    boolean beforeStart(long offset) {
        return offset < first;
    }

    /** Where the last leader's time ended: the log may have lost its end with the power. */
    static long end(Partition partition) {
        return Feeds.leadershipStart(partition);
    }

    /** The log was cut at {@code end}; returns where it reads on. */
    long cut(long end) {
        doneBefore.remove(end, Long.MAX_VALUE);
        first = Math.min(first, end);
        within = looked < end ? within : LogPosition.OUTSIDE;
        return Math.min(looked, end);
    }

    /** Whether nobody knows yet where the queue begins here. */
    boolean unsettled() {
        return feed == null && looked == StoredQueue.UNSETTLED;
    }

    /** Nobody leads the partition, and the queue wants what is published when somebody does. */
    void unsettle() {
        feed = null;
        looked = StoredQueue.UNSETTLED;
    }

    @Nullable Feed feed() {
        return feed;
    }

    /** Whether what its feed offers is still to come. */
    boolean behind() {
        return behind != null;
    }

    /** Returns true if it is behind in a partition that can be read. */
    boolean isCatchingUp() {
        return behind != null && !behind.isUnavailable();
    }

    /** What was looked at: {@link #looked}, and perhaps a part of a transaction there. */
    LogPosition position() {
        if (behind != null) {
            return behind.position();
        }
        if (feed == null) {
            return new LogPosition(looked, within);
        }
        return beforeStart(feed.committed()) ? LogPosition.at(first) : feed.position();
    }

    /** Nothing that is still to be looked at lies below. */
    long neededFrom() {
        // Who is behind does not know how far back the transactions reach that it will come to.
        return behind != null || feed == null ? 0 : feed.neededFrom();
    }

    /** Everything that became visible below was looked at. */
    long looked() {
        if (behind != null) {
            return behind.next();
        }
        return feed == null ? looked : Math.max(first, feed.committed());
    }

    /**
     * Makes a step towards its feed.
     *
     * @return whether another is worth making at once
     */
    boolean catchUp() {
        if (behind == null) {
            return false;
        }
        boolean more = behind.step();
        joinFeedIfCaughtUp(behind);
        return more;
    }

    /** Catches up as far as that is possible without reading the log. */
    void skipUnwanted() {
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

    /** Done with already, of what is still to be looked at. */
    Offsets doneBefore() {
        return doneBefore;
    }

    /** Nothing is read any more. */
    void end() {
        if (behind != null) {
            behind.end();
        }
    }
}
