// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.BacklogMerge;
import io.mortise.kernel.delivery.feed.CatchUpReader;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.Feeds;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.kernel.postings.LevelIndex.Span;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the read positions of one connected session: a {@link CatchUpReader} for each partition in
 * which it is behind, and the feed's position in all others. Confined to the session's event loop.
 */
final class ReadingPlaces {

    /**
     * The reader collections are trimmed when they have shrunk by this factor, for example after a
     * search of thousands of partitions.
     */
    private static final int SHRINK_FACTOR = 16;

    private final OnlineSession session;
    private final SessionSubscriptions subscriptions;
    private final ResumedState resumed;
    private final Journal journal;

    private Map<Feed, CatchUpReader> readers = Collections.emptyMap();

    /** The readers that are not in the merge, because they are new or have nothing to read. */
    private final ArrayList<CatchUpReader> idle = new ArrayList<>(0);

    private int peakReaders;

    /** The tasks of {@link #afterBacklog}, or null if there never was one. */
    private @Nullable List<BacklogWait> waits;

    private record BacklogWait(Map<Feed, Long> endOffsets, Runnable task) {}

    /** Null unless the session is behind. */
    private @Nullable BacklogMerge merge;

    /**
     * The positions stored in the session log. Positions in partitions without a feed are always
     * explicit here.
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

    /** Returns true if the session keeps up with every feed. */
    boolean allLive() {
        return readers.isEmpty();
    }

    int partitionsBehind() {
        return readers.size();
    }

    /** Returns true if the session is behind in the feed's partition. */
    boolean behind(Feed feed) {
        return readers.containsKey(feed);
    }

    /** Called when a feed offers a message that the session leaves to an existing reader. */
    void backlogGrew() {
        if (readers.size() > 1) {
            merge().reset();
        }
    }

    private void add(CatchUpReader reader) {
        idle.add(reader);
        merge().reset();
        readers = readers.isEmpty() ? new LinkedHashMap<>() : readers;
        readers.put(reader.feed(), reader);
        peakReaders = Math.max(peakReaders, readers.size());
    }

    SavedPositions saved() {
        return saved;
    }

    void saved(SavedPositions positions) {
        saved = positions;
    }

    // Resuming.

    /**
     * Resumes reading every partition at the session's saved position.
     *
     * @param index rules out partitions that have no message for the session; may be null
     */
    void takeUp(PositionTable newest, @Nullable LevelIndex index) {
        PositionTable table = resumed.takeTable();
        Set<PartitionKey> partitions;
        if (!subscriptions.coversManyTopics()) {
            partitions = subscriptions.partitions();
        } else if (index == null) {
            partitions = possiblyDifferentFrom(newest);
            newest.addDifferences(table, partitions);
        } else {
            partitions =
                    ChangedPartitions.of(session.context().delivery)
                            .matchingSince(table, filters(), index, newest);
            partitions.addAll(saved.explicit().keySet());
            partitions.addAll(resumed.partitionsWithFinished());
        }
        Map<Feed, LogPosition> places = new LinkedHashMap<>();
        for (PartitionKey partition : partitions) {
            Feed feed = session.context().delivery.feeds().of(partition);
            LogPosition position = saved.in(partition, table);
            if (feed != null) {
                places.put(feed, place(feed, position));
            } else if (position != null) {
                saved.explicit().put(partition, position);
            }
        }
        if (index != null) {
            skipUnmatched(places, index);
        }
        places.forEach(this::resume);
    }

    private List<AddressFilter> filters() {
        return subscriptions.all().stream().map(Subscription::filter).toList();
    }

    /** Moves each position up to its feed if the index shows that nothing in between matches. */
    private void skipUnmatched(Map<Feed, LogPosition> places, LevelIndex index) {
        List<Feed> covered = new ArrayList<>();
        places.forEach(
                (feed, place) -> {
                    if (maySkip(feed, place)
                            && index.coverFromMemory(
                                    new Span(feed.partition(), place.offset(), feed.committed()))) {
                        covered.add(feed);
                    }
                });
        Set<Partition> matching = new HashSet<>(index.matching(filters()));
        for (Feed feed : covered) {
            if (!matching.contains(feed.partition())) {
                places.put(feed, feed.position());
            }
        }
    }

    /** Records that retention has deleted need a reader, which counts them. */
    private boolean maySkip(Feed feed, LogPosition place) {
        return place.offset() < feed.committed()
                && place.offset() >= feed.partition().logStartOffset()
                && !place.inTransaction()
                && !feed.inTransaction()
                && resumed.finished(feed.key()).isEmpty();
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
        readers.keySet().forEach(feed -> partitions.add(feed.key()));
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
     * Starts reading a partition whose feed has opened.
     *
     * @return true if the session is behind in that partition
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

    /**
     * Returns the position to resume at. A partition without a known position was created after the
     * subscription, so it is read from the start.
     */
    private static LogPosition place(Feed feed, @Nullable LogPosition known) {
        if (known == null) {
            return LogPosition.at(feed.partition().logStartOffset());
        }
        return known.offset() == StoredSession.UNSETTLED
                ? LogPosition.at(Feeds.leadershipStart(feed.partition()))
                : known;
    }

    /** Adds a catch-up reader at a resumed session's position in a partition. */
    private void readFrom(Feed feed, LogPosition from) {
        CatchUpReader reader =
                new CatchUpReader(session, feed, from, feed.partition().logEndOffset());
        reader.skipOffsets(resumed.finished(feed.key()));
        add(reader);
    }

    /**
     * Starts a new subscription at the end of a partition, skipping earlier records.
     *
     * @return the offset to save, which is at most the high watermark because offsets that are not
     *     durable yet can be reused
     */
    long beginHere(Feed feed) {
        long start = Feeds.subscriptionStart(feed.partition());
        if (feed.committed() < start) {
            add(new CatchUpReader(session, feed, LogPosition.at(start), start));
            session.proceed();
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

    /** Returns the offset below which QoS 0 messages were delivered early or missed. */
    private long qos0Next(Feed feed) {
        CatchUpReader reader = readers.get(feed);
        if (reader != null) {
            return reader.qos0Next();
        }
        return journal.kept() ? 0 : feed.sequenced();
    }

    /** See {@link Rewind.Positions#rewind}. */
    FilterStarts.Progress rewind(Feed feed, long offset) {
        var former = new FilterStarts.Progress(position(feed), qos0Next(feed));
        LogPosition from = former.position().min(LogPosition.at(offset));
        CatchUpReader reader = new CatchUpReader(session, feed, from, from.offset());
        CatchUpReader replaced = readers.get(feed);
        if (replaced != null) {
            reader.skipOffsets(replaced.skippedOffsetsAhead());
            drop(replaced);
            idle.remove(replaced);
        }
        add(reader);
        return former;
    }

    // Catching up.

    /** Detaches the session from a live feed and continues with a {@link CatchUpReader}. */
    void fallBehind(Feed feed, LogPosition next, long qos0Next) {
        add(CatchUpReader.leaving(session, feed, next, qos0Next));
    }

    /**
     * Reads the partitions in append order until the receiver is full.
     *
     * @return true if the caller should run another step immediately
     */
    boolean step() {
        if (readers.isEmpty()) {
            return false;
        }
        idle.removeIf(merge()::addIfHasRecords);
        boolean more = merge().run();
        idle.removeIf(this::over);
        if (readers.size() < peakReaders / SHRINK_FACTOR) {
            idle.trimToSize();
            readers = new LinkedHashMap<>(readers);
            peakReaders = readers.size();
        }
        if (readers.isEmpty()) {
            merge = null;
            readers = Collections.emptyMap();
            idle.trimToSize();
        }
        endWaits();
        return more;
    }

    /** Runs a task once the readers have reached the current positions of their feeds. */
    void afterBacklog(Runnable task) {
        if (readers.isEmpty()) {
            task.run();
            return;
        }
        Map<Feed, Long> endOffsets = new HashMap<>();
        readers.keySet().forEach(feed -> endOffsets.put(feed, feed.committed()));
        if (waits == null) {
            waits = new ArrayList<>(1);
        }
        waits.add(new BacklogWait(endOffsets, task));
        endWaits();
        session.proceed();
    }

    private void endWaits() {
        while (waits != null && !waits.isEmpty() && hasReached(waits.getFirst().endOffsets())) {
            session.context().turn.execute(waits.removeFirst().task());
        }
    }

    private boolean hasReached(Map<Feed, Long> endOffsets) {
        return endOffsets.entrySet().stream()
                .noneMatch(
                        end ->
                                behind(end.getKey())
                                        && position(end.getKey()).offset() < end.getValue());
    }

    BacklogMerge merge() {
        if (merge == null) {
            merge =
                    new BacklogMerge(
                            session.context().delivery,
                            session,
                            session::proceed,
                            reader -> idle.add((CatchUpReader) reader));
        }
        return merge;
    }

    private boolean over(CatchUpReader reader) {
        boolean over = reader.caughtUp();
        if (over) {
            drop(reader);
        } else {
            reader.awaitFeedIfAhead();
        }
        return over;
    }

    // Closing readers.

    /** Closes the readers that have caught up or that no subscription needs any more. */
    void forgetUnwanted() {
        for (CatchUpReader reader : List.copyOf(readers.values())) {
            if (!subscriptions.mayHold(reader.feed().topic()) || reader.caughtUp()) {
                drop(reader);
            }
        }
        idle.removeIf(reader -> !readers.containsKey(reader.feed()));
        endWaits();
        if (!readers.isEmpty()) {
            session.proceed(); // The others may have waited for a closed reader.
        }
    }

    private void drop(CatchUpReader reader) {
        readers.remove(reader.feed());
        reader.end();
    }

    /** Closes all readers. The positions are unknown afterwards. */
    void end() {
        readers.values().forEach(CatchUpReader::end);
        readers.clear();
        idle.clear();
    }

    /** Returns the position before the next message that the session is to get from a partition. */
    LogPosition position(Feed feed) {
        CatchUpReader reader = readers.get(feed);
        return reader == null ? feed.position() : reader.position();
    }

    /** Returns the positions in all partitions in which the session is behind. */
    Map<PartitionKey, LogPosition> positionsBehind() {
        Map<PartitionKey, LogPosition> positions = new HashMap<>();
        readers.forEach((feed, reader) -> positions.put(feed.key(), reader.position()));
        return positions;
    }
}
