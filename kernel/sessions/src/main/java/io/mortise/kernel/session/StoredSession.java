// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.state.IncrementalState;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state of a session that outlives its connection. A session that is not persistent stores only
 * its will, in case the broker crashes. Guarded by its shard's lock.
 */
final class StoredSession extends IncrementalState {
    /** The expiry interval of a session that never expires. */
    static final long NEVER = 0xFFFF_FFFFL;

    /** The value of {@link #disconnectedAtMillis} while the session is connected. */
    static final long CONNECTED = -1;

    /** Position in a partition that had no leader when the session subscribed. */
    static final long UNSETTLED = -1;

    /**
     * The offset of a position that only tracks completed records; the actual offset is in the
     * position table.
     */
    private static final long IN_TABLE = -3;

    /**
     * An outbound message in flight.
     *
     * @param partition the partition that holds it at {@code place}; null if it is not read from a
     *     log
     * @param retained identifies the retained message, if it was sent as one
     */
    record Outbound(
            byte state,
            int qos,
            @Nullable PartitionKey partition,
            LogPosition place,
            @Nullable RetainedPlace retained) {
        Outbound(byte state, int qos, @Nullable PartitionKey partition, LogPosition place) {
            this(state, qos, partition, place, null);
        }

        /** Returns the offset of the message's record. */
        long offset() {
            return place.recordOffset();
        }

        Outbound as(byte next) {
            return new Outbound(next, qos, partition, place, retained);
        }

        Outbound of(RetainedPlace message) {
            return new Outbound(state, qos, partition, place, message);
        }
    }

    /**
     * Identifies an outbound message that the session's positions do not cover, by its location in
     * a log.
     *
     * @param address the address of a retained message, or the filter of the shared subscription
     *     from which the session has taken the message over
     */
    record RetainedPlace(String address, PartitionKey partition, int epoch, long offset) {
        /** The epoch that marks a message of a shared subscription. */
        private static final int SHARED = Integer.MIN_VALUE;

        static RetainedPlace ofGroup(AddressFilter group, PartitionKey partition, long offset) {
            return new RetainedPlace(group.text(), partition, SHARED, offset);
        }

        boolean shared() {
            return epoch == SHARED;
        }
    }

    /** The mutable {@link LogPosition} at which a session resumes in a partition. */
    static final class Position {
        long offset;
        long within = LogPosition.OUTSIDE;

        /** Completed records after the position; null if there have never been any. */
        private @Nullable TreeSet<LogPosition> finished;

        Position(long offset) {
            this.offset = offset;
        }

        Set<LogPosition> finished() {
            return finished == null ? Set.of() : finished;
        }

        void moveTo(LogPosition next) {
            offset = next.offset();
            within = next.within();
            if (finished != null) {
                finished.headSet(next).clear();
            }
        }

        void finish(LogPosition record) {
            if (record.compareTo(new LogPosition(offset, within)) >= 0) {
                finished = finished == null ? new TreeSet<>() : finished;
                finished.add(record);
            }
        }
    }

    long incarnation;

    /** The {@linkplain SessionMetadata#lostEpoch lost epoch} when the session began, or -1. */
    int begunAfterLoss = -1;

    long expirySeconds;
    long disconnectedAtMillis = CONNECTED;
    Principal principal = Principal.ANONYMOUS;
    String host = "";
    byte @Nullable [] will;
    long willDelaySeconds;
    final Map<String, Subscription> subscriptions = LinkedHashMap.newLinkedHashMap(1);
    final FilterStarts filterStarts = new FilterStarts();
    final FilterForms filterForms = new FilterForms();

    /** The id of the table that supplies the positions missing from {@link #positions}. */
    long tableId = PositionTable.NONE.id();

    final Map<PartitionKey, Position> positions = HashMap.newHashMap(4);

    // Few sessions have an unfinished exchange, so their three collections are allocated on demand.
    private @Nullable TreeMap<Integer, Outbound> outbound;
    int lastIdentifier;

    /**
     * The last time that a connection was found to have ended without saving its messages in
     * flight. Messages up to this time may be duplicates.
     */
    long cutOffAtMillis = Long.MIN_VALUE;

    /** Identifiers of exactly-once publishes that the client has not released. */
    private @Nullable Map<Integer, Place> inbound;

    /** The partition and offset of the record of an inbound publish. */
    record Place(PartitionKey partition, long offset) {}

    /**
     * All exactly-once publishes up to this sequence number are recorded, as are those in {@link
     * #seenBeyond}.
     */
    long seen;

    private @Nullable TreeSet<Long> seenBeyond;

    /** Returns the messages in flight by their identifiers. The caller must not change the map. */
    NavigableMap<Integer, Outbound> outbound() {
        return outbound == null ? Collections.emptyNavigableMap() : outbound;
    }

    void putOutbound(int id, Outbound message) {
        outbound = outbound == null ? new TreeMap<>() : outbound;
        outbound.put(id, message);
    }

    void removeOutbound(int id) {
        if (outbound != null) {
            outbound.remove(id);
        }
    }

    void clearOutbound() {
        outbound = null;
    }

    /** Returns the unreleased publishes. The caller must not change the map. */
    Map<Integer, Place> inbound() {
        return inbound == null ? Map.of() : inbound;
    }

    void putInbound(int id, Place place) {
        inbound = inbound == null ? new HashMap<>() : inbound;
        inbound.put(id, place);
    }

    void removeInbound(int id) {
        if (inbound != null) {
            inbound.remove(id);
        }
    }

    Set<Long> seenBeyond() {
        return seenBeyond == null ? Set.of() : seenBeyond;
    }

    void see(long sequence) {
        if (sequence <= seen) {
            return;
        }
        seenBeyond = seenBeyond == null ? new TreeSet<>() : seenBeyond;
        seenBeyond.add(sequence);
        while (seenBeyond.remove(seen + 1)) {
            seen++;
        }
    }

    /** Stops waiting for the publishes that are missing before the last one. */
    void closeGaps() {
        seen = lastSequence();
        seenBeyond = null;
    }

    boolean saw(long sequence) {
        return sequence <= seen || seenBeyond().contains(sequence);
    }

    long lastSequence() {
        return seenBeyond == null || seenBeyond.isEmpty() ? seen : seenBeyond.last();
    }

    /**
     * Returns true if the session is deleted once its connection has ended and its will is
     * published.
     */
    boolean endsWithConnection() {
        return expirySeconds == 0;
    }

    /** Returns the time at which the session expires unless a client connects. */
    long expiryAtMillis() {
        return expirySeconds == NEVER
                ? Long.MAX_VALUE
                : disconnectedAtMillis + 1000 * expirySeconds;
    }

    /** Returns the time at which the will is due, or {@link Long#MAX_VALUE} if there is no will. */
    long willAtMillis() {
        return will == null
                ? Long.MAX_VALUE
                : Math.min(disconnectedAtMillis + 1000 * willDelaySeconds, expiryAtMillis());
    }

    /** Returns true if the position in any partition is {@link #UNSETTLED}. */
    boolean unsettled() {
        for (Position each : positions.values()) {
            if (each.offset == UNSETTLED) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the session has a shared or an exclusive subscription. */
    boolean sharesOrClaims() {
        for (Subscription each : subscriptions.values()) {
            if (each.filter().shared() || each.exclusive()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the messages in flight that the session has taken over from shared subscriptions. */
    List<RetainedPlace> takenOver() {
        return outbound == null
                ? List.of()
                : outbound.values().stream()
                        .map(Outbound::retained)
                        .filter(Objects::nonNull)
                        .filter(RetainedPlace::shared)
                        .toList();
    }

    Position position(PartitionKey partition) {
        return positions.computeIfAbsent(partition, p -> new Position(IN_TABLE));
    }

    /** Returns a copy of the positions. */
    SavedPositions savedPositions() {
        Map<PartitionKey, LogPosition> explicit = HashMap.newHashMap(positions.size());
        positions.forEach(
                (partition, position) -> {
                    if (position.offset != IN_TABLE) {
                        explicit.put(partition, new LogPosition(position.offset, position.within));
                    }
                });
        return new SavedPositions(tableId, explicit);
    }

    /**
     * Replaces all positions. An unsettled position does not replace a known one, which was settled
     * in the background.
     */
    void replacePositions(SavedPositions saved) {
        tableId = saved.tableId();
        positions.keySet().retainAll(saved.explicit().keySet());
        saved.explicit()
                .forEach(
                        (partition, next) -> {
                            if (next.offset() != UNSETTLED || !positions.containsKey(partition)) {
                                position(partition).moveTo(next);
                            }
                        });
    }
}
