// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.store;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.state.IncrementalState;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The state log's in-memory entry for one queue or one {@code IdleCheckpoint}. It holds a queue's
 * full state until the queue is resumed, and afterwards only its change numbers. Guarded by its
 * shard's lock.
 */
public final class QueueRecord extends IncrementalState {
    private final Map<PartitionKey, Long> mark;
    private @Nullable StoredQueue stored;

    /**
     * Creates the entry of a queue.
     *
     * @param stored the recovered state, or null if the queue is running
     */
    QueueRecord(long number, int slots, @Nullable StoredQueue stored) {
        this(number, slots, Map.of());
        this.stored = stored;
    }

    /**
     * Creates the entry of an idle checkpoint.
     *
     * @param mark see {@link #mark}
     */
    QueueRecord(long number, int slots, Map<PartitionKey, Long> mark) {
        this.number = number;
        this.slots = slots;
        this.mark = mark;
    }

    /** Returns the read positions of an idle checkpoint, or an empty map for a queue's entry. */
    public Map<PartitionKey, Long> mark() {
        return mark;
    }

    /** Returns the recovered state, or null if the queue is running. */
    @Nullable StoredQueue stored() {
        return stored;
    }

    /** Removes and returns the recovered state, which the running queue then owns. */
    public @Nullable StoredQueue take() {
        StoredQueue taken = stored;
        stored = null;
        return taken;
    }
}
