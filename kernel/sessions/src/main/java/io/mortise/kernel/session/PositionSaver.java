// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Saves the positions at which a persistent session resumes. They are saved periodically while
 * messages are acknowledged, so a crash causes at most duplicates, and exactly when the connection
 * ends. Confined to the session's event loop.
 *
 * <p>A session that reads many partitions saves the id of a {@link PositionTable} and the positions
 * that differ from it. A position is also omitted if it is ahead of a recent table but no message
 * between the two matched, because reading those records again delivers nothing.
 */
final class PositionSaver {
    /** Sessions that read more partitions use a table. */
    static final int MAX_PARTITIONS_WITHOUT_TABLE = 32;

    private static final long EVERY_NANOS = 1_000_000_000L;

    /** Limits how much of the logs a returning session has to read again. */
    private static final long MAX_REWIND_MILLIS = 2 * PositionTables.RENEW_MILLIS;

    private final OnlineSession session;
    private final ReadingPlaces places;
    private final ResumedState resumed;
    private final Journal journal;
    private final SessionHost host;
    private final SharedTables tables;
    private final Clock clock;
    private long savedAtNanos;
    private boolean savesWhenIdle;
    private boolean awaitsSave;

    /**
     * The partitions in which a message may have matched after the saved position. Null if that is
     * not known, or not needed.
     */
    private @Nullable Set<Feed> matched;

    PositionSaver(
            OnlineSession session,
            ReadingPlaces places,
            ResumedState resumed,
            Journal journal,
            SessionHost host) {
        this.session = session;
        this.places = places;
        this.resumed = resumed;
        this.journal = journal;
        this.host = host;
        this.tables = host.tables();
        this.clock = session.context().delivery.services().clock();
        this.savedAtNanos = clock.nanoTime();
        this.matched = resumed.hasImplicitPositions() ? new HashSet<>() : null;
    }

    /** Called for each message that matches a subscription. */
    void matched(Feed feed) {
        if (matched != null) {
            matched.add(feed);
        }
    }

    /** Called when a subscription was added or changed, since it may match earlier records. */
    void subscribed() {
        matched = null;
    }

    /**
     * Requests another save once the session is idle, because the positions saved during a search
     * of many partitions take much space.
     */
    void saveAgainAfterSearch() {
        savesWhenIdle |=
                journal.kept() && places.partitionsBehind() > ResumeThrottle.FREE_PARTITIONS;
    }

    /** Called when the session may have nothing left to read or in flight. */
    void checkIdle() {
        if (savesWhenIdle && places.allLive() && session.inFlight().size() == 0) {
            savesWhenIdle = false;
            save(true);
        }
    }

    /** Requests a save for every acknowledgement, because it may be the last for a long time. */
    void acknowledged() {
        checkIdle();
        if (journal.kept() && !awaitsSave) {
            requestSave(clock.nanoTime() - savedAtNanos > EVERY_NANOS);
        }
    }

    private void requestSave(boolean overdue) {
        awaitsSave = true;
        host.whenSaveIsDue(session.context().turn, this::savePeriodically, overdue);
    }

    private void savePeriodically() {
        awaitsSave = false;
        if (session.closed()) {
            return;
        }
        if (repeatsSearch()) {
            requestSave(false);
        } else {
            savedAtNanos = clock.nanoTime();
            save(false);
        }
    }

    /**
     * Saves the current positions.
     *
     * @param lasting false if the session is likely to save its positions again soon
     */
    void save(boolean lasting) {
        saveAgainAfterSearch();
        Map<PartitionKey, LogPosition> limits = new HashMap<>();
        InFlight inFlight = session.inFlight();
        inFlight.each(
                (id, state, qos, partition, place) -> {
                    // Messages recorded in the session log are resent from their entries.
                    boolean unnoted = !inFlight.known(inFlight.find(id));
                    if (partition != null && (unnoted || state == InFlight.RESERVED)) {
                        limits.merge(partition, place, LogPosition::min);
                    }
                });
        Capture capture = capture(limits, lasting);
        SavedPositions positions = capture.positions();
        if (!positions.equals(places.saved())) {
            places.saved(positions);
            journal.note(SessionEvents.saved(positions));
        }
        forgetReachedStarts(capture);
    }

    private void forgetReachedStarts(Capture saved) {
        FilterStarts starts = session.filterStarts();
        if (!starts.isEmpty() && starts.areReachedBy(saved.positions(), saved.table)) {
            starts.clear();
            journal.note(SessionEvents.filterStartsReached());
        }
    }

    /** Records the end of a connection that closed before delivery started. */
    void notStarted() {
        journal.note(SessionEvents.disconnected(clock.wallMillis(), false));
    }

    /** Saves the positions and the messages in flight when the connection has ended. */
    void saveAtEnd(InFlight inFlight) {
        if (!journal.kept()) {
            return;
        }
        boolean repeatsSearch = repeatsSearch();
        Capture capture = repeatsSearch ? captureMatched() : capture(Map.of(), true);
        journal.note(
                SessionEvents.closed(
                        clock.wallMillis(),
                        capture.positions(),
                        inFlight.lastIdentifier(),
                        inFlight));
        if (!repeatsSearch) {
            forgetReachedStarts(capture);
        }
    }

    /**
     * Returns true if the session's next connection should repeat an unfinished search of many
     * partitions. Saving the progress takes one position per partition, which is too expensive for
     * a short search or when the heap is full.
     */
    private boolean repeatsSearch() {
        return matched != null
                && places.partitionsBehind() > ResumeThrottle.FREE_PARTITIONS
                && (clock.nanoTime() - savedAtNanos < EVERY_NANOS || host.isFull());
    }

    /** Keeps the saved table, and adds positions only where messages have matched. */
    private Capture captureMatched() {
        Capture capture = new Capture(PositionTable.empty(places.saved().tableId()), Map.of());
        places.saved().explicit().keySet().forEach(capture::add);
        resumed.partitionsWithFinished().forEach(capture::add);
        Objects.requireNonNull(matched).forEach(feed -> capture.add(feed.key()));
        return capture;
    }

    private Capture capture(Map<PartitionKey, LogPosition> limits, boolean lasting) {
        PositionTable newest = tables.newest(session.tenant());
        boolean wide = session.subscriptions().coversManyTopics();
        Set<PartitionKey> partitions;
        if (wide) {
            partitions = places.possiblyDifferentFrom(newest);
            partitions.addAll(limits.keySet());
        } else {
            partitions = session.subscriptions().partitions();
            wide = partitions.size() > MAX_PARTITIONS_WITHOUT_TABLE;
        }
        PositionTable table = wide ? newest : PositionTable.NONE;
        Capture capture = new Capture(table, limits);
        partitions.forEach(capture::add);
        matched = table.id() == PositionTable.NONE.id() ? null : capture.savedEarly;
        if (wide && capture.tableIsBehind) {
            tables.outdated(session.tenant(), table, capture.aheadOfTable, lasting);
        }
        return capture;
    }

    /** Compares the session's current positions with a table. */
    private final class Capture {
        final Map<PartitionKey, LogPosition> explicit = new HashMap<>();

        /** Partitions whose saved position is before the current one. */
        final Set<Feed> savedEarly = new HashSet<>();

        int aheadOfTable;
        boolean tableIsBehind;

        private final PositionTable table;
        private final Map<PartitionKey, LogPosition> limits;
        private final boolean recent;

        /**
         * Creates an empty capture.
         *
         * @param limits the latest position that may be saved, for the partitions that have such a
         *     limit
         */
        Capture(PositionTable table, Map<PartitionKey, LogPosition> limits) {
            this.table = table;
            this.limits = limits;
            this.recent = clock.wallMillis() - table.id() < MAX_REWIND_MILLIS;
        }

        SavedPositions positions() {
            return new SavedPositions(table.id(), explicit);
        }

        void add(PartitionKey partition) {
            long shared = table.offsets(partition.topic()).of(partition.index());
            DeliveryLoop delivery = session.context().delivery;
            Feed feed = delivery.feeds().of(partition);
            if (feed != null) {
                add(feed, shared);
            } else if (delivery.services().topics().find(partition.topic()) != null) {
                keep(partition, shared);
            }
        }

        /**
         * Keeps the saved position in a partition that the session has not read since it connected.
         */
        private void keep(PartitionKey partition, long shared) {
            LogPosition saved = places.saved().explicit().get(partition);
            if (saved != null || shared != PositionTable.UNKNOWN) {
                explicit.put(partition, saved == null ? LogPosition.at(0) : saved);
            }
        }

        private void add(Feed feed, long shared) {
            LogPosition current = places.position(feed);
            LogPosition limit = limits.get(feed.key());
            LogPosition position = current.min(LogPosition.at(feed.partition().highWatermark()));
            position = limit == null ? position : position.min(limit);
            if (!position.equals(current)) {
                savedEarly.add(feed);
            }
            boolean ahead = position.offset() > shared;
            tableIsBehind |= ahead;
            // The stored session needs an explicit position for records completed early.
            boolean mayBeShared =
                    limit == null
                            && !position.inTransaction()
                            && resumed.finished(feed.key()).isEmpty();
            if (!mayBeShared || !(ahead ? mayRewind(feed, shared) : position.offset() == shared)) {
                explicit.put(feed.key(), position);
                aheadOfTable += ahead ? 1 : 0;
            }
        }

        /**
         * Returns true if the table's offset may be saved instead of the current position. A
         * position that is not explicit comes from an older table, so it is not after {@code
         * shared}.
         */
        private boolean mayRewind(Feed feed, long shared) {
            if (!recent
                    || shared == PositionTable.UNKNOWN
                    || matched == null
                    || matched.contains(feed)) {
                return false;
            }
            LogPosition saved = places.saved().explicit().get(feed.key());
            return saved == null || saved.compareTo(LogPosition.at(shared)) <= 0;
        }
    }
}
