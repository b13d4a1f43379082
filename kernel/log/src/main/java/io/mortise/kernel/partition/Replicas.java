// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.core.Replication;
import io.mortise.spi.LogId;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The replicas of a cluster's member. Its {@link LogHost} adds and removes them as it applies the
 * metadata, so a partition that is absent has been deleted. Thread-safe.
 */
public final class Replicas {
    /** Identifies a partition in the cluster's entries and checkpoints. */
    public record Key(TopicId topic, int partition) {
        public static Key of(LogId id) {
            return new Key(id.topicId(), id.partition());
        }
    }

    private final Replication replication;
    private final Map<Key, Replica> byKey = new ConcurrentHashMap<>();
    private final Queue<Replica> unproposed = new ConcurrentLinkedQueue<>();
    private final AtomicInteger deletions = new AtomicInteger();

    public Replicas(Replication replication) {
        this.replication = replication;
    }

    Replication replication() {
        return replication;
    }

    boolean isLeader() {
        return replication.term() != Replication.NO_TERM;
    }

    void add(Replica replica) {
        byKey.put(Key.of(replica.id()), replica);
    }

    /** Removes a replica, whose files remain until {@link #deletionEnded} is called. */
    void remove(LogId id) {
        deletions.incrementAndGet();
        byKey.remove(Key.of(id));
    }

    void deletionEnded() {
        deletions.decrementAndGet();
    }

    /** Returns true while the files of a removed replica are being deleted. */
    public boolean isDeleting() {
        return deletions.get() > 0;
    }

    public @Nullable Replica find(Key key) {
        return byKey.get(key);
    }

    /** Returns a live view of all replicas. */
    public Collection<Replica> all() {
        return byKey.values();
    }

    void enqueue(Replica replica) {
        unproposed.add(replica);
        replication.batchesSequenced();
    }

    public boolean hasUnproposed() {
        return !unproposed.isEmpty();
    }

    /**
     * Removes and returns the replica that has waited longest to be proposed, or null. The caller
     * must call its {@link Replica#takeUnproposed}.
     */
    public @Nullable Replica pollUnproposed() {
        return unproposed.poll();
    }

    /** Describes why committed entries wait for the logs. */
    public String describeStall() {
        List<String> causes =
                all().stream().map(Replica::unavailable).filter(Objects::nonNull).limit(3).toList();
        return causes.isEmpty() ? "a disk does not complete its writes" : String.join("; ", causes);
    }
}
