// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.core.DamagedRange;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What is known to be wrong with this node's replica: the last damaged range of each log, and
 * whether it needs a copy. It outlives a reopening, so that the node does not serve from damaged
 * logs and the next opening can copy. After a restart, the node finds these faults again.
 * Thread-safe.
 */
public final class ReplicaFaults {
    /** A repair fails if the other replicas are damaged too, and is repeated after this time. */
    private static final long REPAIR_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Map<Replicas.Key, DamagedRange> ranges = new ConcurrentHashMap<>();
    private final AtomicBoolean copyRequested = new AtomicBoolean();

    /** When the last repair began, or null if it has left no damage. Guarded by this. */
    private @Nullable Long repairNanos;

    void add(DamagedRange range) {
        ranges.merge(Replicas.Key.of(range.log()), range, (a, b) -> a.from() >= b.from() ? a : b);
    }

    /** Returns true if a log has damage at or after an offset. */
    boolean isDamaged(Replicas.Key key, long offset) {
        DamagedRange range = ranges.get(key);
        return range != null && (range.to() < 0 || offset < range.to());
    }

    synchronized void repaired(Replicas.Key key) {
        if (ranges.remove(key) != null && ranges.isEmpty()) {
            repairNanos = null;
        }
    }

    /** Describes a damaged range that has not been deleted since, or returns null. */
    @Nullable String describeDamage(Replicas replicas) {
        for (Map.Entry<Replicas.Key, DamagedRange> entry : List.copyOf(ranges.entrySet())) {
            Replica replica = replicas.find(entry.getKey());
            DamagedRange range = entry.getValue();
            if (replica != null && (range.to() < 0 || replica.committed().start() < range.to())) {
                return replica + ": " + range;
            }
            if (replica != null) {
                ranges.remove(entry.getKey(), range);
            }
        }
        return null;
    }

    /** Returns true, and records the attempt, unless a repair has failed recently. */
    synchronized boolean tryRepair(long nowNanos) {
        if (repairNanos != null && nowNanos - repairNanos < REPAIR_INTERVAL_NANOS) {
            return false;
        }
        repairNanos = nowNanos;
        return true;
    }

    void requestCopy() {
        copyRequested.set(true);
    }

    /** Returns true if this opening must copy. Whatever the outcome, the next one tries to join. */
    boolean takeCopyRequest() {
        return copyRequested.getAndSet(false);
    }
}
