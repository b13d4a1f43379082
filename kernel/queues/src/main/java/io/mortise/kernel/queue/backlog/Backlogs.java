// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.executor.IdlePartition;
import io.mortise.kernel.queue.store.StoredQueue.PartitionState;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The state of one queue in all its partitions. Most queues have no messages in most partitions
 * most of the time, so such a partition is kept as an {@link IdlePartition} instead of a {@link
 * Backlog}. Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class Backlogs {
    /** The heap that an entry of {@code StoredQueue.places} takes. */
    private static final int STORED_PLACE_BYTES = 96;

    /** Up to this many stored partition states take no more heap than the running queue. */
    private static final int COVERED_PLACES = 8;

    private final QueueState queue;
    private Map<PartitionKey, Backlog> busy = Collections.emptyMap();

    /** The idle partitions. The list is immutable because many queues share it. */
    private List<IdlePartition> resting = List.of();

    public Backlogs(QueueState queue) {
        this.queue = queue;
    }

    /**
     * Returns a partition's backlog, recreating it if idle, or null if the partition is unknown.
     */
    public @Nullable Backlog get(PartitionKey key) {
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
    public boolean contains(PartitionKey key) {
        return busy.containsKey(key) || resting.stream().anyMatch(it -> it.key().equals(key));
    }

    /** Returns a partition's backlog, or null if the partition is idle or unknown. */
    public @Nullable Backlog busy(PartitionKey key) {
        return busy.get(key);
    }

    /**
     * Returns a partition's backlog, creating it from {@code place} if the partition is unknown.
     */
    public Backlog get(PartitionKey key, PartitionState place) {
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

    /** Returns a live view, which supports removal, of the backlogs that are not idle. */
    public Collection<Backlog> busy() {
        return busy.values();
    }

    /** Returns the number of known partitions, including idle ones. */
    int size() {
        return busy.size() + resting.size();
    }

    /** Returns the backlogs of all partitions, recreating those of idle ones. */
    public Collection<Backlog> all() {
        wake(any -> true);
        return busy.values();
    }

    /**
     * Returns the backlogs that may have messages, including idle ones with unread records below
     * {@code end}.
     */
    public Collection<Backlog> current(ToLongFunction<Feed> end) {
        wake(it -> it.feed().committed() < end.applyAsLong(it.feed()));
        return busy.values();
    }

    private void wake(Predicate<IdlePartition> which) {
        List<IdlePartition> left = new ArrayList<>(resting.size());
        for (IdlePartition each : resting) {
            if (which.test(each)) {
                add(recreate(each.feed()));
            } else {
                left.add(each);
            }
        }
        rest(left);
    }

    /** Recreates the backlog for a queue that may have messages in this partition again. */
    private Backlog recreate(Feed feed) {
        PartitionState place = new PartitionState();
        place.lookAsIdle(feed.committed());
        Backlog made = new Backlog(queue, feed.key(), place);
        made.progress().follow(feed, place.looked);
        made.changes().notedIdle(place.looked);
        return made;
    }

    private void rest(List<IdlePartition> rows) {
        if (!rows.equals(resting)) {
            if (!queue.ended()) {
                queue.counters().recoveryBytes.add(recoveryBytes(rows) - recoveryBytes(resting));
            }
            resting = queue.executor().shared(List.copyOf(rows));
        }
    }

    private long recoveryBytes(List<IdlePartition> rows) {
        return queue.writer().durable()
                ? (long) STORED_PLACE_BYTES * Math.max(0, rows.size() - COVERED_PLACES)
                : 0;
    }

    /** Returns the estimated heap usage of the active messages in bytes. */
    public long sizeBytes() {
        long bytes = 0;
        for (Backlog each : busy.values()) {
            bytes += each.active().sizeBytes();
        }
        return bytes;
    }

    /** Called once, when the queue has ended. */
    public void end() {
        busy.values().forEach(Backlog::end);
        queue.counters().recoveryBytes.add(-recoveryBytes(resting));
    }

    /** Returns true if the queue still has to read older records of some partition. */
    public boolean anyBehind() {
        return busy.values().stream().anyMatch(it -> it.progress().behind());
    }

    /** Returns true if the queue must read from the object store to know all its messages. */
    public boolean anyCold() {
        return busy.values().stream().anyMatch(it -> it.progress().behind() && isCold(it));
    }

    private boolean isCold(Backlog backlog) {
        Partition partition = queue.executor().partition(backlog.key());
        return partition != null
                && partition.mayReadRemotely(
                        Math.max(backlog.progress().looked(), partition.logStartOffset()));
    }

    /** Recreates the backlogs of idle partitions whose topic was deleted, for cleanup. */
    public void tidy() {
        wake(it -> queue.executor().services().topics().find(it.key().topic()) == null);
    }

    /** Replaces the backlogs that have no messages left with idle entries. */
    public void rest() {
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

    /** Receives a partition and an offset. */
    public interface Visitor {
        void place(PartitionKey key, long offset);
    }

    /** Visits the read position of each idle partition, so that it can be stored. */
    void noteResting(Visitor visitor) {
        resting.forEach(each -> visitor.place(each.key(), each.feed().committed()));
    }

    /** Visits the first needed offset of each idle partition in which a filter may match. */
    public void eachResting(Visitor visitor) {
        for (IdlePartition each : resting) {
            if (queue.owner().mayMatchIn(each.feed().topic())) {
                visitor.place(each.key(), each.feed().neededFrom());
            }
        }
    }
}
