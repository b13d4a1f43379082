// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.TopicId;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets a producer append to the partitions that its transaction has durably enlisted, without
 * asking the coordinator each time. Markers wait until the gate is closed and everybody has left,
 * so no record can land behind its marker and open a transaction that nobody would end. Any thread.
 */
public final class WriteGate {
    private record Written(TopicId topic, int partition) {}

    private final long producerId;
    private final short producerEpoch;
    private final Set<TopicPartition> partitions = ConcurrentHashMap.newKeySet();
    private final Set<Written> written = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> empty = new CompletableFuture<>();
    private final CompletableFuture<Void> drained;
    private int writers;
    private boolean closed;

    /**
     * @param earlier of the same transaction, closed by a decision that did not become durable
     */
    WriteGate(TransactionalProducer producer, @Nullable WriteGate earlier) {
        this.producerId = producer.id();
        this.producerEpoch = producer.epoch();
        this.drained = earlier == null ? empty : CompletableFuture.allOf(empty, earlier.close());
    }

    /** The partitions are enlisted, and that is durable. */
    void admit(Collection<TopicPartition> enlisted) {
        partitions.addAll(enlisted);
    }

    /** Whether the partition is part of the transaction. */
    public boolean admits(TopicPartition partition) {
        return partitions.contains(partition);
    }

    /** Records that a partition has accepted a batch of the transaction. */
    public void markWritten(TopicId topic, int partition) {
        written.add(new Written(topic, partition));
    }

    /** Returns true if {@link #markWritten} was called for the partition. */
    public boolean hasWritten(TopicId topic, int partition) {
        return written.contains(new Written(topic, partition));
    }

    /** Whether the producer may write to all of these now; if so, it has to {@link #leave}. */
    synchronized boolean enter(TransactionalProducer producer, Collection<TopicPartition> wanted) {
        boolean may = serves(producer) && partitions.containsAll(wanted);
        if (may) {
            writers++;
        }
        return may;
    }

    /** Whether it is open, and this producer's. */
    synchronized boolean serves(TransactionalProducer producer) {
        return !closed && producer.id() == producerId && producer.epoch() == producerEpoch;
    }

    /** What was to be written has its place in the logs, or never will. Once for each entry. */
    public void leave() {
        boolean last;
        synchronized (this) {
            last = --writers == 0 && closed;
        }
        if (last) {
            empty.complete(null);
        }
    }

    /** Lets nobody in any more; completes when everybody has left. */
    CompletableFuture<Void> close() {
        boolean nobody;
        synchronized (this) {
            closed = true;
            nobody = writers == 0;
        }
        if (nobody) {
            empty.complete(null);
        }
        return drained;
    }
}
