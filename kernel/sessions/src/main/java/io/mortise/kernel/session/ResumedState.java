// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.session.StoredSession.Outbound;
import io.mortise.kernel.session.StoredSession.Place;
import io.mortise.kernel.session.StoredSession.Position;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A snapshot of the stored session, taken when a connection resumes it. Owned by the connection's
 * event loop.
 */
final class ResumedState {
    private final boolean present;
    private final long incarnation;
    private final int begunAfterLoss;
    private final List<Subscription> subscriptions;
    private final SavedPositions positions;
    private final FilterStarts filterStarts = new FilterStarts();
    private final FilterForms filterForms = new FilterForms();
    private Map<PartitionKey, Set<Long>> finished = Map.of();
    private final Map<Integer, Outbound> outbound;
    private final Map<Integer, Place> inbound;
    private final int lastIdentifier;
    private final long lastSequence;
    private final long cutOffAtMillis;
    private long expirySeconds;
    private PositionTable table = PositionTable.NONE;

    private ResumedState(
            boolean present, long incarnation, StoredSession stored, long expirySeconds) {
        this.present = present;
        this.incarnation = incarnation;
        this.begunAfterLoss = stored.begunAfterLoss;
        this.subscriptions = List.copyOf(stored.subscriptions.values());
        this.inbound = Map.copyOf(stored.inbound());
        this.lastIdentifier = stored.lastIdentifier;
        this.lastSequence = stored.lastSequence();
        this.cutOffAtMillis = stored.cutOffAtMillis;
        this.expirySeconds = expirySeconds;
        this.positions = stored.savedPositions();
        this.outbound = stored.outbound().isEmpty() ? Map.of() : new LinkedHashMap<>();
        filterStarts.addAll(stored.filterStarts);
        filterForms.putAll(stored.filterForms);
        stored.positions.forEach(this::copy);
        inOrderOfSending(stored).forEach(id -> copy(id, stored.outbound().get(id)));
    }

    /** Creates the state of a new session. */
    static ResumedState fresh(long incarnation, long expirySeconds) {
        return new ResumedState(false, incarnation, new StoredSession(), expirySeconds);
    }

    /** Creates a snapshot of a stored session. The caller must hold the shard's lock. */
    static ResumedState of(StoredSession stored, long expirySeconds) {
        return new ResumedState(true, stored.incarnation, stored, expirySeconds);
    }

    private void copy(PartitionKey partition, Position position) {
        for (LogPosition place : position.finished()) {
            addFinished(partition, place.recordOffset());
        }
    }

    private void addFinished(PartitionKey partition, long offset) {
        finished = finished.isEmpty() ? new HashMap<>() : finished;
        finished.computeIfAbsent(partition, _ -> new HashSet<>()).add(offset);
    }

    private void copy(int id, @Nullable Outbound sent) {
        if (sent == null) {
            return;
        }
        outbound.put(id, sent);
        PartitionKey partition = sent.partition();
        if (partition != null) {
            addFinished(partition, sent.offset());
        }
    }

    /**
     * Returns the in-flight identifiers in send order. Identifiers ascend and wrap around, so the
     * oldest is the first one after the last assigned.
     */
    private static List<Integer> inOrderOfSending(StoredSession stored) {
        if (stored.outbound().isEmpty()) {
            return List.of();
        }
        List<Integer> order =
                new ArrayList<>(stored.outbound().tailMap(stored.lastIdentifier, false).keySet());
        order.addAll(stored.outbound().headMap(stored.lastIdentifier, true).keySet());
        return order;
    }

    boolean present() {
        return present;
    }

    /** See {@link SessionMetadata#lostEpoch}. */
    boolean isOlderThanLoss(int lostEpoch) {
        return present && begunAfterLoss < lostEpoch;
    }

    long incarnation() {
        return incarnation;
    }

    List<Subscription> subscriptions() {
        return subscriptions;
    }

    SavedPositions positions() {
        return positions;
    }

    /**
     * Returns true if the session may read many partitions in which it has no explicit position.
     */
    boolean hasImplicitPositions() {
        return positions.tableId() != PositionTable.NONE.id()
                || subscriptions.stream()
                        .anyMatch(
                                it ->
                                        TopicSelection.isWildcard(
                                                TopicSelection.firstLevel(it.filter())));
    }

    /** Returns the connection's own copy of the filter starts, which the connection updates. */
    FilterStarts filterStarts() {
        return filterStarts;
    }

    /** Returns the connection's own copy of the filter forms. */
    FilterForms filterForms() {
        return filterForms;
    }

    /** Supplies the table that the positions refer to. */
    void table(PositionTable loaded) {
        table = loaded;
    }

    /**
     * Returns the table and drops the reference, so that connected sessions keep no tables in
     * memory.
     */
    PositionTable takeTable() {
        PositionTable taken = table;
        table = PositionTable.NONE;
        return taken;
    }

    /**
     * Returns the offsets of the records after the saved position that are completed or in flight.
     */
    Set<Long> finished(PartitionKey partition) {
        return finished.getOrDefault(partition, Set.of());
    }

    Set<PartitionKey> partitionsWithFinished() {
        return finished.keySet();
    }

    /** Returns the messages in flight, in send order. */
    Map<Integer, Outbound> outbound() {
        return outbound;
    }

    /** Returns the exactly-once publishes that the client has not released. */
    Map<Integer, Place> inbound() {
        return inbound;
    }

    int lastIdentifier() {
        return lastIdentifier;
    }

    /** Returns the highest sequence number of an exactly-once publish. */
    long lastSequence() {
        return lastSequence;
    }

    /** Returns the time up to which messages may have been delivered without a journal entry. */
    long cutOffAtMillis() {
        return cutOffAtMillis;
    }

    long expirySeconds() {
        return expirySeconds;
    }

    void expirySeconds(long seconds) {
        expirySeconds = seconds;
    }
}
