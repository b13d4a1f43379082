// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.append;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;

/** A batch that is being appended to a partition, with its callbacks and listeners. */
final class PendingBatch implements Partition.AppendCallback {
    final ByteBuf bytes;
    final PartitionOrder.Ticket ticket;
    private final List<PublishCallback> atSequenced = new ArrayList<>(0);
    private final List<PublishCallback> atDurable = new ArrayList<>(0);
    private final List<SequencedListener> listeners = new ArrayList<>(0);
    private final List<PublishingClient> publishers = new ArrayList<>(1);
    private int[] deltas = {};
    private @Nullable Lock placing;

    /** The refusal of an earlier batch that this batch must not pass, or null. */
    @Nullable Refusal inherited;

    /** Creates a batch that takes ownership of {@code bytes}. */
    PendingBatch(ByteBuf bytes, PartitionOrder.Ticket ticket) {
        this.ticket = ticket;
        this.bytes = bytes;
    }

    void add(
            int delta,
            AckLevel level,
            @Nullable PublishCallback callback,
            @Nullable SequencedListener listener) {
        if (callback != null) {
            (level == AckLevel.SEQUENCED ? atSequenced : atDurable).add(callback);
        }
        if (listener != null) {
            if (listeners.size() == deltas.length) {
                deltas = java.util.Arrays.copyOf(deltas, 2 * deltas.length + 4);
            }
            deltas[listeners.size()] = delta;
            listeners.add(listener);
            placing = placing == null ? listener.appendLock() : placing;
        }
    }

    /** See {@link SequencedListener#appendLock}. */
    @Nullable Lock placing() {
        return placing;
    }

    /** Notifies the listeners of their offsets. The caller holds the lock from {@link #placing}. */
    void placed(Topic topic, int partition, Placement placement) {
        for (int i = 0; i < listeners.size() && placement.refusal() == null; i++) {
            long offset = placement.baseOffset() + deltas[i];
            listeners.get(i).placed(topic, partition, placement.leaderEpoch(), offset);
        }
    }

    /** Records that the batch contains a message published by {@code who}. */
    @SuppressWarnings("ReferenceEquality") // consecutive records usually have the same publisher
    void by(PublishingClient who) {
        if (publishers.isEmpty() || publishers.getLast() != who) {
            publishers.add(who);
        }
    }

    boolean holds(PublishingClient who) {
        return publishers.contains(who);
    }

    boolean wantsDurable() {
        return !atDurable.isEmpty();
    }

    void sequenced(Topic topic, int partition, long baseOffset) {
        bytes.release();
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).sequenced(topic, partition, baseOffset + deltas[i]);
        }
        for (int i = 0; i < atSequenced.size(); i++) {
            atSequenced.get(i).completed(null);
        }
    }

    @Override
    public void completed(@Nullable Refusal refusal) {
        for (int i = 0; i < atDurable.size(); i++) {
            atDurable.get(i).completed(refusal);
        }
        atDurable.clear();
    }

    /**
     * Fails all callbacks of a batch that was not appended.
     *
     * @param before runs in the same task as the callbacks, before them
     */
    void fail(Executor loop, Refusal refusal, Runnable before) {
        bytes.release();
        loop.execute(
                () -> {
                    before.run();
                    for (PublishCallback callback : atSequenced) {
                        callback.completed(refusal);
                    }
                    completed(refusal);
                });
    }
}
