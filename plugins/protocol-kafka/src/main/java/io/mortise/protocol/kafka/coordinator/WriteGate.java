// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.TopicId;
import io.mortise.spi.protocol.ProtocolTransactions.Owner;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets a producer append to the partitions that are durably part of its transaction without calling
 * the coordinator each time. Markers are written only after the gate is closed and all writers have
 * left, so no record can follow its marker and open a transaction that would never end.
 * Thread-safe.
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
    private volatile @Nullable Owner owner;

    /**
     * Creates an open gate.
     *
     * @param earlier a gate of the same transaction that was closed by a decision that did not
     *     become durable, or null
     */
    WriteGate(TransactionalProducer producer, @Nullable WriteGate earlier) {
        this.producerId = producer.id();
        this.producerEpoch = producer.epoch();
        this.drained = earlier == null ? empty : CompletableFuture.allOf(empty, earlier.close());
    }

    /** Allows writes to partitions that have been durably added to the transaction. */
    void admit(Collection<TopicPartition> enlisted) {
        partitions.addAll(enlisted);
    }

    /** Returns true if the partition is part of the transaction. */
    public boolean admits(TopicPartition partition) {
        return partitions.contains(partition);
    }

    /** Records that a partition has accepted a batch of the transaction. */
    public void markWritten(TopicId topic, int partition) {
        written.add(new Written(topic, partition));
    }

    /** Records the client that is writing, for the administration. */
    public void setOwner(Owner writer) {
        owner = writer;
    }

    /** Returns the client that wrote last, or null if none has written through this gate. */
    @Nullable Owner owner() {
        return owner;
    }

    /** Returns true if {@link #markWritten} was called for the partition. */
    public boolean hasWritten(TopicId topic, int partition) {
        return written.contains(new Written(topic, partition));
    }

    /**
     * Enters the gate if the producer may write to all given partitions. If this returns true, the
     * caller must call {@link #leave}.
     */
    synchronized boolean enter(TransactionalProducer producer, Collection<TopicPartition> wanted) {
        boolean may = serves(producer) && partitions.containsAll(wanted);
        if (may) {
            writers++;
        }
        return may;
    }

    /** Returns true if the gate is open and belongs to this producer. */
    synchronized boolean serves(TransactionalProducer producer) {
        return !closed && producer.id() == producerId && producer.epoch() == producerEpoch;
    }

    /**
     * Leaves the gate after the writer's batches have been assigned offsets or refused. Must be
     * called once per successful entry.
     */
    public void leave() {
        boolean last;
        synchronized (this) {
            last = --writers == 0 && closed;
        }
        if (last) {
            empty.complete(null);
        }
    }

    /** Refuses further writers. The future completes when all current writers have left. */
    CompletableFuture<Void> close() {
        boolean idle;
        synchronized (this) {
            closed = true;
            idle = writers == 0;
        }
        if (idle) {
            empty.complete(null);
        }
        return drained;
    }
}
