// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.append;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Clock;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The node's hybrid logical clock, which issues {@link OrderStamp}s. Issuing a stamp also enters
 * the round's batches in their partitions' queues, so stamps never decrease within a partition, and
 * a reader that has seen a stamp can find all earlier batches. Thread-safe.
 */
public final class AppendOrder {
    /** Learns of a partition before its first batch is stamped, so that it can open a reader. */
    public interface NewPartitionListener {
        /** Called on the writer's thread while the clock is locked. Must not block. */
        void announce(PartitionOrder partition);
    }

    private final Clock clock;

    // Guarded by this. Writers and feeds hold the strong references to their partition's entry.
    private final Map<PartitionKey, WeakReference<PartitionOrder>> partitions = new WeakHashMap<>();
    private final Map<TenantId, Set<NewPartitionListener>> listeners = new HashMap<>();

    private volatile long issued;
    private volatile long issuedAfterQos0;

    public AppendOrder(Clock clock) {
        this.clock = clock;
    }

    /**
     * Returns a stamp that is higher than those of all previous rounds and lower than the next
     * round's.
     */
    public long issued() {
        return issued;
    }

    /** Returns the value that {@link #issued} had after the last round with a QoS 0 message. */
    public long issuedAfterQos0() {
        return issuedAfterQos0;
    }

    /** Records that the last round has a QoS 0 message. Called before its batches are appended. */
    synchronized void noteQos0() {
        issuedAfterQos0 = issued;
    }

    /** Makes all later stamps higher than those of a round that another process has issued. */
    public synchronized void advanceTo(long stamp) {
        issued = Math.max(issued, stamp + OrderStamp.MAX_RANK + 1);
    }

    public synchronized PartitionOrder of(Topic topic, int index) {
        var key = new PartitionKey(topic.id(), index);
        WeakReference<PartitionOrder> known = partitions.get(key);
        PartitionOrder partition = known == null ? null : known.get();
        if (partition == null) {
            partition = new PartitionOrder(topic, key);
            // The map must use the same key object that the value references.
            partitions.remove(key);
            partitions.put(key, new WeakReference<>(partition));
        }
        return partition;
    }

    /**
     * Returns the stamp of a new round. The caller must append or park each ticket without delay.
     */
    public synchronized long stamp(List<PartitionOrder.Ticket> tickets, int highestRank) {
        long stamp = OrderStamp.next(issued, clock.wallMillis());
        for (int i = 0; i < tickets.size(); i++) {
            PartitionOrder.Ticket ticket = tickets.get(i);
            PartitionOrder partition = ticket.partition();
            if (partition.isUnused()) {
                announce(partition);
            }
            ticket.enqueue(stamp);
        }
        issued = (stamp + highestRank + 1) | OrderStamp.RANK_MASK;
        return stamp;
    }

    /** Tells the listeners that a partition is about to get its first batch. */
    public synchronized void announce(PartitionOrder partition) {
        listeners
                .getOrDefault(partition.topic().tenant(), Set.of())
                .forEach(listener -> listener.announce(partition));
    }

    /** Runs a short task while no stamp can be issued, and returns {@link #issued}. */
    public synchronized long pause(Runnable task) {
        task.run();
        return issued;
    }

    /** Adopts the leader's clock, on a node that issues no stamps. */
    public synchronized void follow(long issuedByLeader) {
        issued = issuedByLeader;
    }

    /** Registers a listener for the first batch of each of the tenant's new partitions. */
    public synchronized void register(TenantId tenant, NewPartitionListener listener) {
        listeners.computeIfAbsent(tenant, _ -> new LinkedHashSet<>()).add(listener);
    }

    public synchronized void unregister(TenantId tenant, NewPartitionListener listener) {
        listeners.computeIfPresent(
                tenant, (_, all) -> all.remove(listener) && all.isEmpty() ? null : all);
    }
}
