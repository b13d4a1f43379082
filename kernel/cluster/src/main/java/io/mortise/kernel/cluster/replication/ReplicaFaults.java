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
    private volatile @Nullable String divergence;
    private final WriteFailures writes = new WriteFailures();
    private final AtomicBoolean copyRequested = new AtomicBoolean();
    private final AtomicBoolean identityRequested = new AtomicBoolean();
    private volatile boolean needsCheckpoint;

    /** When the last repair began, or null if it has left no damage. Guarded by this. */
    private @Nullable Long repairNanos;

    public WriteFailures writes() {
        return writes;
    }

    void add(DamagedRange range) {
        ranges.merge(Replicas.Key.of(range.log()), range, (a, b) -> a.from() >= b.from() ? a : b);
    }

    /**
     * Marks all logs as damaged, because one contradicts the group's log. Its records came in
     * entries with those of other logs, and a copy would continue these without comparing them.
     */
    void diverged(Replicas replicas, String how) {
        for (Replica replica : replicas.all()) {
            if (replica.committed().end() > 0) {
                ranges.put(
                        Replicas.Key.of(replica.id()), new DamagedRange(replica.id(), 0, -1, ""));
            }
        }
        divergence = how;
    }

    /** Describes the last log that contradicted the group's, also after its repair, or is null. */
    public @Nullable String divergence() {
        return divergence;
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

    /** Records that the Raft log does not continue this node's checkpoint. */
    void logHasGap() {
        needsCheckpoint = true;
    }

    /** Returns true if a copy is useless unless its source has a checkpoint. */
    boolean needsCheckpoint() {
        return needsCheckpoint;
    }

    /** Has the next opening give up the identity under which this node has lost its Raft log. */
    public void requestNewIdentity() {
        identityRequested.set(true);
    }

    public boolean takeIdentityRequest() {
        return identityRequested.getAndSet(false);
    }

    /** Has the next opening leave its logs closed, and copy in place of joining. */
    public void requestCopy() {
        copyRequested.set(true);
    }

    /** Returns true if this opening must copy. Whatever the outcome, the next one tries to join. */
    boolean takeCopyRequest() {
        return copyRequested.getAndSet(false);
    }
}
