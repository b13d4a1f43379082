// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.BacklogMerge;
import io.mortise.kernel.delivery.CatchUpReader;
import io.mortise.kernel.delivery.Feed;
import io.mortise.kernel.delivery.Feeds;
import io.mortise.kernel.delivery.LogPosition;
import io.mortise.kernel.delivery.PartitionKey;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Where one connected session reads: a {@link CatchUpReader} for each partition in which it is
 * behind, the feed's own place in all others. Used on its loop.
 */
final class ReadingPlaces {

    /** A session that has searched thousands of partitions does not keep room for their readers. */
    private static final int SHRINK_FACTOR = 16;

    private final OnlineSession session;
    private final SessionSubscriptions subscriptions;
    private final ResumedState resumed;
    private final Journal journal;

    private final ArrayList<CatchUpReader> readers = new ArrayList<>(0);
    private Map<Feed, CatchUpReader> readersByFeed = new HashMap<>();
    private int peakReaders;

    /** Null while the session has never been behind. */
    private @Nullable BacklogMerge merge;

    /**
     * What the session's log says. Positions in partitions without a feed are all explicit here.
     */
    private SavedPositions saved;

    ReadingPlaces(
            OnlineSession session,
            SessionSubscriptions subscriptions,
            ResumedState resumed,
            Journal journal) {
        this.session = session;
        this.subscriptions = subscriptions;
        this.resumed = resumed;
        this.journal = journal;

        this.saved = resumed.positions();
    }

    /** Whether it keeps up with every feed. */
    boolean allLive() {
        return readers.isEmpty();
    }

    int partitionsBehind() {
        return readers.size();
    }

    /** Whether it is behind in that partition. */
    boolean behind(Feed feed) {
        return readersByFeed.containsKey(feed);
    }

    /** Called when a feed offers a message that the session leaves to an existing reader. */
    void backlogGrew() {
        if (readers.size() > 1) {
            merge().reset();
        }
    }

    private void add(CatchUpReader reader) {
        readers.add(reader);
        merge().reset();
        readersByFeed.put(reader.feed(), reader);
        peakReaders = Math.max(peakReaders, readers.size());
    }

    SavedPositions saved() {
        return saved;
    }

    void saved(SavedPositions positions) {
        saved = positions;
    }

    // Taking up.

    /** Goes on in every partition where the session was. */
    void takeUp(PositionTable newest) {
        PositionTable table = resumed.takeTable();
        Set<PartitionKey> partitions;
        if (subscriptions.coversManyTopics()) {
            partitions = possiblyDifferentFrom(newest);
            newest.addDifferences(table, partitions);
        } else {
            partitions = subscriptions.partitions();
        }
        for (PartitionKey partition : partitions) {
            Feed feed = session.context().delivery.feeds().of(partition);
            LogPosition position = saved.in(partition, table);
            if (feed != null) {
                resume(feed, place(feed, position));
            } else if (position != null) {
                saved.explicit().put(partition, position);
            }
        }
    }

    /**
     * Returns the partitions in which a session that {@linkplain
     * SessionSubscriptions#coversManyTopics covers many topics} may not be at the offset of a
     * table.
     */
    Set<PartitionKey> possiblyDifferentFrom(PositionTable table) {
        Set<PartitionKey> partitions =
                ChangedPartitions.of(session.context().delivery).since(table);
        partitions.addAll(saved.explicit().keySet());
        partitions.addAll(resumed.partitionsWithFinished());
        readers.forEach(reader -> partitions.add(reader.feed().key()));
        return partitions;
    }

    private void resume(Feed feed, LogPosition place) {
        boolean live =
                place.offset() == feed.partition().logEndOffset()
                        && place.equals(feed.position())
                        && !needsReader(feed, place);
        if (!live) {
            readFrom(feed, place);
        }
    }

    /**
     * A partition is read from now on.
     *
     * @return whether the session is behind in it
     */
    boolean takeUp(Feed feed) {
        LogPosition known = saved.explicit().get(feed.key());
        LogPosition place = place(feed, known);
        if (known != null && known.offset() == StoredSession.UNSETTLED) {
            saved.explicit().put(feed.key(), place);
            journal.note(SessionEvents.positions(Map.of(feed.key(), place)));
        }
        boolean behind = needsReader(feed, place);
        if (behind) {
            readFrom(feed, place);
        }
        return behind;
    }

    private boolean needsReader(Feed feed, LogPosition place) {
        return place.offset() < feed.committed()
                || place.inTransaction()
                || !resumed.finished(feed.key()).isEmpty();
    }

    /** A topic that it knows nothing of was made after it subscribed. */
    private static LogPosition place(Feed feed, @Nullable LogPosition known) {
        if (known == null) {
            return LogPosition.at(feed.partition().logStartOffset());
        }
        return known.offset() == StoredSession.UNSETTLED
                ? LogPosition.at(Feeds.leadershipStart(feed.partition()))
                : known;
    }

    /** Takes up a resumed session's place in a partition. */
    private void readFrom(Feed feed, LogPosition from) {
        CatchUpReader reader =
                new CatchUpReader(session, feed, from, feed.partition().logEndOffset());
        reader.passOver(resumed.finished(feed.key()));
        add(reader);
    }

    /**
     * What was published before the subscription is not for it. What is noted may be less: offsets
     * that are not durable yet can be given again.
     *
     * @return what to note
     */
    long beginHere(Feed feed) {
        long start = Feeds.subscriptionStart(feed.partition());
        if (feed.committed() < start) {
            add(new CatchUpReader(session, feed, LogPosition.at(start), start));
        }
        return Math.min(start, feed.partition().highWatermark());
    }

    /**
     * Returns the high watermarks of those partitions in which the session may still read older
     * records, now or after a crash.
     */
    Map<PartitionKey, Long> unreadEnds(Set<PartitionKey> partitions) {
        Map<PartitionKey, Long> ends = new HashMap<>();
        for (PartitionKey partition : partitions) {
            Feed feed = session.context().delivery.feeds().of(partition);
            if (feed != null && subscriptions.mayHold(feed.topic())) {
                LogPosition earliest =
                        journal.kept()
                                ? saved.explicit().getOrDefault(partition, LogPosition.at(0))
                                : position(feed);
                long end = feed.partition().highWatermark();
                if (earliest.offset() < end) {
                    ends.put(feed.key(), end);
                }
            }
        }
        return ends;
    }

    /** Called with the offsets that a new subscription is saved with. */
    void began(Map<PartitionKey, Long> offsets) {
        offsets.forEach(
                (partition, offset) -> saved.explicit().put(partition, LogPosition.at(offset)));
    }

    // Reading behind.

    /** The feed goes on without the session: see {@link CatchUpReader}. */
    void fallBehind(Feed feed, LogPosition next, long qos0Next) {
        add(CatchUpReader.leaving(session, feed, next, qos0Next));
    }

    /**
     * Reads the partitions in append order until the receiver is full.
     *
     * @return whether another round is worth making at once
     */
    boolean step() {
        boolean more = !readers.isEmpty() && merge().run(readers);
        readers.removeIf(this::over);
        if (readers.size() < peakReaders / SHRINK_FACTOR) {
            readers.trimToSize();
            readersByFeed = new HashMap<>(readersByFeed);
            peakReaders = readers.size();
        }
        return more;
    }

    BacklogMerge merge() {
        if (merge == null) {
            merge = new BacklogMerge(session.context().delivery, session, session::goOn);
        }
        return merge;
    }

    private boolean over(CatchUpReader reader) {
        boolean over = reader.caughtUp();
        if (over) {
            drop(reader);
        }
        return over;
    }

    // Letting go.

    /** Ends what no subscription wants any more. */
    void forgetUnwanted() {
        readers.removeIf(
                reader -> {
                    boolean unwanted = !subscriptions.mayHold(reader.feed().topic());
                    if (unwanted) {
                        drop(reader);
                    }
                    return unwanted || over(reader);
                });
        if (!readers.isEmpty()) {
            session.goOn(); // They may have been waiting for a reader that has ended.
        }
    }

    private void drop(CatchUpReader reader) {
        readersByFeed.remove(reader.feed());
        reader.end();
    }

    /** Ends all; the places are no longer known then. */
    void end() {
        readers.forEach(CatchUpReader::end);
        readers.clear();
        readersByFeed.clear();
    }

    /** Returns the position before the next message that the session is to get from a partition. */
    LogPosition position(Feed feed) {
        CatchUpReader reader = readersByFeed.get(feed);
        return reader == null ? feed.position() : reader.position();
    }

    /** Returns the positions in all partitions in which the session is behind. */
    Map<PartitionKey, LogPosition> positionsBehind() {
        Map<PartitionKey, LogPosition> positions = new HashMap<>();
        readers.forEach(reader -> positions.put(reader.feed().key(), reader.position()));
        return positions;
    }
}
