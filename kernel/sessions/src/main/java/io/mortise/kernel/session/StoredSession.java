// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.LogPosition;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.state.FoldedState;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What is kept of a session while no connection holds it; of one that ends with its connection, the
 * will alone, in case the broker dies before. Guarded by its shard's lock.
 */
final class StoredSession extends FoldedState {
    /** Expiry that never comes. */
    static final long NEVER = 0xFFFF_FFFFL;

    /** {@link #disconnectedAtMillis} while a connection holds the session. */
    static final long CONNECTED = -1;

    /** Position in a partition that had no leader when the session subscribed. */
    static final long UNSETTLED = -1;

    /** Offset of a position that only holds finished records: the table has the real one. */
    private static final long IN_TABLE = -3;

    /**
     * A message on its way out.
     *
     * @param partition that it is read from, at {@code place}; null if it is read from no log
     * @param retained which retained message it is, if it was sent as one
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

        /** Of its record. */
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

    /** Which message an address retained: that of a place in its topic's log. */
    record RetainedPlace(String address, PartitionKey partition, int epoch, long offset) {}

    /** Where a session reads on in a partition: a {@link LogPosition}. */
    static final class Position {
        long offset;
        long within = LogPosition.OUTSIDE;

        /** Records that come later, and are done with; null while there never were any. */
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
    long expirySeconds;
    long disconnectedAtMillis = CONNECTED;
    Principal principal = Principal.ANONYMOUS;
    String host = "";
    byte @Nullable [] will;
    long willDelaySeconds;
    final Map<String, Subscription> subscriptions = new LinkedHashMap<>();
    final FilterStarts filterStarts = new FilterStarts();

    /** The table that has the positions which {@link #positions} lacks. */
    long tableId = PositionTable.NONE.id();

    final Map<PartitionKey, Position> positions = new HashMap<>();
    final TreeMap<Integer, Outbound> outbound = new TreeMap<>();
    int lastIdentifier;

    /**
     * When a connection was last found to be gone of which it is not known what it had sent; what
     * is of before may be a repeat.
     */
    long cutOffAtMillis = Long.MIN_VALUE;

    /** Identifiers of exactly-once publishes that the client has not released. */
    final Map<Integer, Place> inbound = new HashMap<>();

    /** Where the record of an inbound identifier went. */
    record Place(PartitionKey partition, long offset) {}

    /** Exactly-once publishes up to this are known here, and those in {@link #seenBeyond}. */
    long seen;

    final TreeSet<Long> seenBeyond = new TreeSet<>();

    void see(long sequence) {
        if (sequence <= seen) {
            return;
        }
        seenBeyond.add(sequence);
        while (!seenBeyond.isEmpty() && seenBeyond.first() == seen + 1) {
            seen++;
            seenBeyond.pollFirst();
        }
    }

    boolean saw(long sequence) {
        return sequence <= seen || seenBeyond.contains(sequence);
    }

    long lastSequence() {
        return seenBeyond.isEmpty() ? seen : seenBeyond.last();
    }

    /** Whether nothing is left of it when its connection has ended and its will is published. */
    boolean endsWithConnection() {
        return expirySeconds == 0;
    }

    /** When it is forgotten, if nobody connects. */
    long expiryAtMillis() {
        return expirySeconds == NEVER
                ? Long.MAX_VALUE
                : disconnectedAtMillis + 1000 * expirySeconds;
    }

    /** When its will is due; {@link Long#MAX_VALUE} if it has none. */
    long willAtMillis() {
        return will == null
                ? Long.MAX_VALUE
                : Math.min(disconnectedAtMillis + 1000 * willDelaySeconds, expiryAtMillis());
    }

    /** Whether it does not know where it reads on in some partition. */
    boolean unsettled() {
        for (Position each : positions.values()) {
            if (each.offset == UNSETTLED) {
                return true;
            }
        }
        return false;
    }

    /** Whether it is in a group. */
    boolean shares() {
        for (Subscription each : subscriptions.values()) {
            if (each.filter().shared()) {
                return true;
            }
        }
        return false;
    }

    Position position(PartitionKey partition) {
        return positions.computeIfAbsent(partition, p -> new Position(IN_TABLE));
    }

    /** Returns a copy of the positions. */
    SavedPositions savedPositions() {
        Map<PartitionKey, LogPosition> explicit = new HashMap<>();
        positions.forEach(
                (partition, position) -> {
                    if (position.offset != IN_TABLE) {
                        explicit.put(partition, new LogPosition(position.offset, position.within));
                    }
                });
        return new SavedPositions(tableId, explicit);
    }

    /** An unsettled position does not replace a known one, which was settled in the background. */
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
