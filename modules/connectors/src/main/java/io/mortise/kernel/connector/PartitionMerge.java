// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/**
 * Reads the partitions of a topic in append order (ADR 67), so that the newest record of a row is
 * written last. Each partition keeps its own order. Not thread-safe.
 *
 * <p>Partitions commit independently, so a record can be readable before an earlier one in another
 * partition. But every batch enters its {@link PartitionOrder} before a later one is appended. For
 * a record that has been read, each earlier record is therefore either pending or readable. The
 * merge asks each empty input for its pending stamp first, and then whether it can be read. A batch
 * that commits in between is found by both questions, and none is missed.
 */
final class PartitionMerge {
    private static final long MAX_WAITING_BYTES = 64 << 20;
    private static final long REPORTED_WAIT_SECONDS = 5;

    private final List<Input> inputs;
    private final Clock clock;

    /** Null unless records without a stamp wait for the transactions of other partitions. */
    private final @Nullable TransactionBarrier barrier;

    /** Wins ties, because a producer fills one partition before it moves to another. */
    private Input current;

    /** The highest stamp that no unreadable record can precede. */
    private long limit;

    /** The input that determines {@link #limit}. */
    private Input limiting;

    /** The monotonic time since which the next record has had to wait, or null. */
    private @Nullable Long blockedNanos;

    private boolean overflowed;

    private record Input(SinkReader reader, PartitionOrder order) {
        /** Returns a lower bound for the stamps of the records that cannot be read yet. */
        long firstUnreadable() {
            long pending = order.firstPending(Visibility.COMMITTED);
            long committed = Math.min(order.stampedEnd(), reader.partition().highWatermark());
            boolean behindTransaction = reader.end() < committed;
            return behindTransaction ? reader.lastStamp() : pending;
        }

        long mergeKey() {
            return reader.peek().mergeKey();
        }
    }

    PartitionMerge(
            List<SinkReader> readers,
            AppendOrder order,
            Clock clock,
            @Nullable TransactionBarrier barrier) {
        this.barrier = barrier;
        this.inputs = readers.stream().map(reader -> input(reader, order)).toList();
        this.clock = clock;
        this.current = inputs.getFirst();
        this.limiting = current;
    }

    private static Input input(SinkReader reader, AppendOrder order) {
        Partition partition = reader.partition();
        return new Input(reader, order.of(partition.topic(), partition.index()));
    }

    /**
     * Adds records until the batch is full, a partition has to be read again, or the next record
     * must wait for an earlier one.
     *
     * @return true if another call may add more records at once
     */
    boolean take(SinkBatch batch) throws RetriableException, IOException {
        if (inputs.size() == 1) {
            return current.reader.take(batch);
        }
        for (Input input : inputs) {
            if (barrier != null && barrier.awaits(input.reader)) {
                limiting = input;
                noteBlocked();
                return false;
            }
        }
        limit = PartitionOrder.NOTHING_PENDING;
        inputs.forEach(this::lowerLimitIfEmpty);
        if (readAhead()) {
            return true; // An older record may have arrived in another partition during the read.
        }
        var others = new PriorityQueue<>(Comparator.comparingLong(Input::mergeKey));
        inputs.stream()
                .filter(it -> it.reader.hasNext() && !it.equals(current))
                .forEach(others::add);
        while (!batch.full()) {
            if (!selectEarliest(others)) {
                return inputs.stream().anyMatch(it -> it.reader.needsRead());
            }
            if (current.reader.peek().stamp() > limit) {
                noteBlocked();
                return false;
            }
            if (barrier != null
                    && !current.reader.peek().isStamped()
                    && !barrier.covers(current.reader)) {
                barrier.renew();
                return true;
            }
            blockedNanos = null;
            batch.addMerged(current.reader.next());
            lowerLimitIfEmpty(current);
            if (current.reader.needsRead()) {
                break;
            }
        }
        return true;
    }

    private void noteBlocked() {
        blockedNanos = blockedNanos == null ? clock.nanoTime() : blockedNanos;
    }

    private void lowerLimitIfEmpty(Input input) {
        long stamp = input.reader.hasNext() ? limit : input.firstUnreadable();
        if (stamp < limit) {
            limit = stamp;
            limiting = input;
        }
    }

    /** Makes the input with the earliest record current. Returns false if all inputs are empty. */
    private boolean selectEarliest(PriorityQueue<Input> others) {
        if (!current.reader.hasNext()) {
            if (others.isEmpty()) {
                return false;
            }
            current = others.remove();
        } else if (!others.isEmpty() && others.element().mergeKey() < current.mergeKey()) {
            others.add(current);
            current = others.remove();
        }
        return true;
    }

    /** Reads each partition whose next record is not known. Returns false if none was read. */
    private boolean readAhead() throws RetriableException, IOException {
        long bytes = inputs.stream().mapToLong(it -> it.reader.waitingBytes()).sum();
        boolean read = false;
        for (Input input : inputs) {
            if (input.reader.needsRead()) {
                if (bytes > MAX_WAITING_BYTES) {
                    overflowed = true;
                    break;
                }
                input.reader.read();
                bytes += input.reader.waitingBytes();
                read = true;
            }
        }
        return read;
    }

    /** Describes a long wait for one partition, or returns an empty string if there is none. */
    String delay() {
        if (blockedNanos == null
                || TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - blockedNanos)
                        < REPORTED_WAIT_SECONDS) {
            return "";
        }
        return ("waiting for %s-%d, whose earlier records are not durable yet or are behind an open"
                        + " transaction")
                .formatted(limiting.reader.name().topic(), limiting.reader.name().partition());
    }

    /** Returns a warning if records were not merged for lack of memory, or else an empty string. */
    String overflowWarning() {
        return overflowed
                ? ("topic %s has too many partitions with large batches to merge them, so only the"
                                + " order within each partition was kept. Give all records of a"
                                + " row the same key, or use fewer partitions")
                        .formatted(current.reader.name().topic())
                : "";
    }
}
