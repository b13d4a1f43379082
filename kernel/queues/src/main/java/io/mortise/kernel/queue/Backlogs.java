// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.Feed;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.queue.StoredQueue.Place;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * How one queue stands in each partition. Most queues have nothing in most partitions for most of
 * the time: such a partition rests, as a row here without a {@link Backlog}. Used on the lane.
 */
final class Backlogs {
    /** The heap that an entry of {@link StoredQueue#places} takes. */
    private static final int STORED_PLACE_BYTES = 96;

    /** The stored places of a queue up to this number take no more than the running queue. */
    private static final int COVERED_PLACES = 8;

    private final QueueReader queue;
    private Map<PartitionKey, Backlog> busy = Collections.emptyMap();

    /** The others; immutable, as very many queues have this list in common. */
    private List<IdlePartition> resting = List.of();

    Backlogs(QueueReader queue) {
        this.queue = queue;
    }

    /** How it stands in a partition; null: it knows nothing of it. */
    @Nullable Backlog get(PartitionKey key) {
        Backlog known = busy.get(key);
        if (known != null) {
            return known;
        }
        for (int i = 0; i < resting.size(); i++) {
            IdlePartition row = resting.get(i);
            if (row.key().equals(key)) {
                wake(row::equals);
                return busy.get(key);
            }
        }
        return null;
    }

    /** Returns true if the queue reads a partition. Does not wake it. */
    boolean contains(PartitionKey key) {
        return busy.containsKey(key) || resting.stream().anyMatch(it -> it.key().equals(key));
    }

    /** The same, but null where it rests. */
    @Nullable Backlog busy(PartitionKey key) {
        return busy.get(key);
    }

    /** The same; begins at {@code place} if it knows nothing of the partition. */
    Backlog get(PartitionKey key, Place place) {
        Backlog known = get(key);
        if (known == null) {
            known = new Backlog(queue, key, place);
            add(known);
        }
        return known;
    }

    private void add(Backlog made) {
        if (busy.isEmpty()) {
            busy = new LinkedHashMap<>(2);
        }
        busy.put(made.key(), made);
    }

    /** Those where there is something, or was until lately; some may be removed. */
    Collection<Backlog> busy() {
        return busy.values();
    }

    /** How many partitions it knows of. */
    int size() {
        return busy.size() + resting.size();
    }

    /** All of them. */
    Collection<Backlog> all() {
        wake(any -> true);
        return busy.values();
    }

    /** Those where there may be something, by now. */
    Collection<Backlog> current() {
        wake(it -> it.feed().committed() < it.feed().visibleEnd());
        return busy.values();
    }

    private void wake(Predicate<IdlePartition> which) {
        List<IdlePartition> left = new ArrayList<>(resting.size());
        for (IdlePartition each : resting) {
            if (which.test(each)) {
                add(each.wake(queue));
            } else {
                left.add(each);
            }
        }
        rest(left);
    }

    private void rest(List<IdlePartition> rows) {
        if (!rows.equals(resting)) {
            if (!queue.ended()) {
                queue.counters().recoveryBytes.add(recoveryBytes(rows) - recoveryBytes(resting));
            }
            resting = queue.lane().shared(List.copyOf(rows));
        }
    }

    private long recoveryBytes(List<IdlePartition> rows) {
        return queue.notes().durable()
                ? (long) STORED_PLACE_BYTES * Math.max(0, rows.size() - COVERED_PLACES)
                : 0;
    }

    /** Called once, when the queue has ended. */
    void end() {
        busy.values().forEach(Backlog::end);
        queue.counters().recoveryBytes.add(-recoveryBytes(resting));
    }

    /** Returns true if the queue still has to read older records of some partition. */
    boolean anyBehind() {
        return busy.values().stream().anyMatch(it -> it.progress().behind());
    }

    /** Wakes those that rest where their topic is gone. */
    void tidy() {
        wake(it -> queue.lane().services().topics().find(it.key().topic()) == null);
    }

    /** Lets those rest where nothing is left. */
    void rest() {
        List<IdlePartition> more = new ArrayList<>(resting);
        for (Backlog each : busy.values()) {
            Feed feed = each.progress().feed();
            if (feed != null && each.mayRest()) {
                more.add(new IdlePartition(feed));
            }
        }
        rest(more);
        busy.values().removeIf(Backlog::mayRest);
        if (busy.isEmpty()) {
            busy = Collections.emptyMap();
        }
    }

    /** Sees places. */
    interface Visitor {
        void place(PartitionKey key, long offset);
    }

    /** Shows up to where those have looked that rest, to note it. */
    void noteResting(Visitor visitor) {
        resting.forEach(each -> visitor.place(each.key(), each.feed().committed()));
    }

    /** Shows from where on those need the log that rest and may get messages. */
    void eachResting(Visitor visitor) {
        for (IdlePartition each : resting) {
            if (queue.filters().mayMatchIn(each.feed().topic())) {
                visitor.place(each.key(), each.feed().neededFrom());
            }
        }
    }
}
