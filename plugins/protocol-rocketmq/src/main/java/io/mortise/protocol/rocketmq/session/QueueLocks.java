// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupOffsets;
import io.mortise.spi.runtime.Clock;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which orderly consumer holds the lock on each queue. As in RocketMQ, locks are kept only
 * in memory. Thread-safe.
 */
public final class QueueLocks {
    /**
     * The lifetime of a lock. Clients renew every 20 seconds and give up a queue 30 seconds after
     * the last renewal.
     */
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The maximum number of locks across all groups. Each takes about 150 bytes. */
    static final int MAX_LOCKS = 100_000;

    private record Lease(String clientId, long sinceNanos) {}

    private final Clock clock;
    private int count;
    private final Map<GroupId, Map<GroupOffsets.QueueId, Lease>> groups = new HashMap<>();

    public QueueLocks(Clock clock) {
        this.clock = clock;
    }

    /**
     * Acquires or renews a lock. Returns false if another client holds it or the lock limit is
     * reached.
     */
    public synchronized boolean lock(GroupId group, GroupOffsets.QueueId queue, String clientId) {
        Map<GroupOffsets.QueueId, Lease> leases =
                groups.computeIfAbsent(group, _ -> new HashMap<>());
        Lease lease = leases.get(queue);
        if (lease != null && holds(lease) && !lease.clientId().equals(clientId)) {
            return false;
        }
        if (lease == null) {
            if (count >= MAX_LOCKS) {
                return false;
            }
            count++;
        }
        leases.put(queue, new Lease(clientId, clock.nanoTime()));
        return true;
    }

    /** Releases a lock if this client holds it. */
    public synchronized void unlock(GroupId group, GroupOffsets.QueueId queue, String clientId) {
        Map<GroupOffsets.QueueId, Lease> leases = groups.get(group);
        if (leases != null) {
            int before = leases.size();
            leases.computeIfPresent(
                    queue, (_, lease) -> lease.clientId().equals(clientId) ? null : lease);
            count -= before - leases.size();
        }
    }

    /** Returns true if the group holds any lock, which means that it consumes in order. */
    public synchronized boolean anyHeldBy(GroupId group) {
        return groups.getOrDefault(group, Map.of()).values().stream().anyMatch(this::holds);
    }

    public synchronized void forgetExpired() {
        groups.values().forEach(leases -> leases.values().removeIf(it -> !holds(it)));
        groups.values().removeIf(Map::isEmpty);
        count = groups.values().stream().mapToInt(Map::size).sum();
    }

    private boolean holds(Lease lease) {
        return clock.nanoTime() - lease.sinceNanos() < LEASE_NANOS;
    }
}
