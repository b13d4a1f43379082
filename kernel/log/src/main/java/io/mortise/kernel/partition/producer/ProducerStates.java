// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.producer;

import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.Reason;
import io.netty.util.collection.LongObjectHashMap;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The state of a partition's idempotent producers (KIP-98): the epoch and last five batches of
 * each. Guarded by the partition's lock.
 */
public final class ProducerStates {
    /** The result of validating a batch against the state of its producer. */
    public enum Verdict {
        IN_ORDER,
        /** A retry of a remembered batch, which {@link #duplicate} returns. */
        DUPLICATE,
        /** A retry of a batch that is older than all remembered batches. */
        FORGOTTEN_DUPLICATE,
        OUT_OF_ORDER,
        FENCED,
        /** The batch is not part of the producer's open transaction. */
        NOT_TRANSACTIONAL,
        COORDINATOR_FENCED,
        /** The batch precedes the producer's first known batch and may never have been appended. */
        UNKNOWN;

        /** Returns the refusal reason for this verdict. */
        public Reason reason() {
            return switch (this) {
                case FORGOTTEN_DUPLICATE -> Reason.DUPLICATE_SEQUENCE;
                case OUT_OF_ORDER -> Reason.OUT_OF_ORDER_SEQUENCE;
                case FENCED -> Reason.FENCED_PRODUCER;
                case UNKNOWN -> Reason.UNKNOWN_PRODUCER;
                case NOT_TRANSACTIONAL -> Reason.INVALID_TRANSACTION;
                case COORDINATOR_FENCED -> Reason.FENCED_COORDINATOR;
                case IN_ORDER, DUPLICATE ->
                        throw new IllegalStateException(
                                this + " is not a reason to refuse a batch");
            };
        }
    }

    /** Beyond this number, the producers that have been inactive longest expire early. */
    public static final int MAX_PRODUCERS = 100_000;

    private static final int EXPIRED_AT_ONCE = MAX_PRODUCERS / 10;

    private final LongObjectHashMap<ProducerState> producers = new LongObjectHashMap<>(4);
    private final DuplicateBatch duplicate = new DuplicateBatch();

    /**
     * Validates a batch without changing the producer's state. As in Apache Kafka, an unknown
     * producer may start at any sequence number, because its state may have expired or the topic
     * may have been recreated.
     */
    public Verdict validate(
            long producerId,
            short epoch,
            int firstSequence,
            int lastOffsetDelta,
            boolean transactional) {
        ProducerState state = producers.get(producerId);
        if (state == null) {
            return Verdict.IN_ORDER;
        }
        Verdict verdict = state.judge(epoch, firstSequence, lastOffsetDelta, duplicate);
        boolean outside = !transactional && state.openFrom() != ProducerState.NONE_OPEN;
        return verdict == Verdict.IN_ORDER && outside ? Verdict.NOT_TRANSACTIONAL : verdict;
    }

    /** Validates a transaction marker without changing the producer's state. */
    Verdict validate(TransactionMarker marker, int transactionVersion) {
        ProducerState state = producers.get(marker.producerId());
        return state == null
                ? Verdict.IN_ORDER
                : state.judge(
                        marker.producerEpoch(), marker.coordinatorEpoch(), transactionVersion);
    }

    /**
     * Returns the first offset of a producer's open transaction, or {@link ProducerState#NONE_OPEN}
     * if it has none.
     */
    long openFrom(long producerId) {
        ProducerState state = producers.get(producerId);
        return state == null ? ProducerState.NONE_OPEN : state.openFrom();
    }

    /**
     * Returns the original batch after the verdict {@code DUPLICATE}. The result is valid until the
     * next validation.
     */
    DuplicateBatch duplicate() {
        return duplicate;
    }

    /**
     * Updates the state with a batch that is in the log.
     *
     * @param whole true if any earlier batches of this producer would be known, false if compaction
     *     may have removed them
     * @return the state of the batch's producer
     */
    public ProducerState remember(
            long producerId,
            short epoch,
            int firstSequence,
            int lastOffsetDelta,
            long baseOffset,
            long logAppendTimeMillis,
            long nowMillis,
            boolean whole) {
        ProducerState state = producers.get(producerId);
        if (state == null) {
            makeRoom();
            state = new ProducerState(epoch);
            producers.put(producerId, state);
            if (whole && firstSequence > 0) {
                state.joinLate();
            }
        }
        state.remember(
                epoch,
                firstSequence,
                lastOffsetDelta,
                baseOffset + lastOffsetDelta,
                logAppendTimeMillis,
                nowMillis);
        return state;
    }

    /**
     * Updates the state with a transaction marker that is in the log.
     *
     * @return the first offset of the transaction, or {@link ProducerState#NONE_OPEN} if none was
     *     open
     */
    long remember(TransactionMarker marker, long nowMillis) {
        ProducerState state = producers.get(marker.producerId());
        if (state == null) {
            makeRoom();
            state = new ProducerState(marker.producerEpoch());
            producers.put(marker.producerId(), state);
        }
        long began = state.openFrom();
        state.end(marker.producerEpoch(), marker.coordinatorEpoch(), nowMillis);
        return began;
    }

    /**
     * Restores the expected sequence numbers of producers that lost all their batches in a failed
     * round. Such a producer must resend its first lost batch, so that a later batch in flight
     * cannot overtake it.
     *
     * @param before the producer states before the failure
     * @param end the end offset of the log after the failure
     */
    void restoreExpectedSequences(ProducerStates before, long end) {
        before.each(
                (id, lost) -> {
                    ProducerState expected = lost.withoutBatchesFrom(end);
                    if (expected != null && !producers.containsKey(id)) {
                        producers.put(id, expected);
                    }
                });
    }

    /** Calls {@code visitor} with the id and state of each producer. */
    void each(BiConsumer<Long, ProducerState> visitor) {
        for (var entry : producers.entries()) {
            visitor.accept(entry.key(), entry.value());
        }
    }

    /**
     * Removes the producers that were last active before {@code millis} and have no open
     * transaction.
     */
    void expire(long millis) {
        Iterator<ProducerState> states = producers.values().iterator();
        while (states.hasNext()) {
            ProducerState state = states.next();
            if (state.lastUseMillis() < millis && state.openFrom() == ProducerState.NONE_OPEN) {
                states.remove();
            }
        }
    }

    private void makeRoom() {
        // The second condition limits how often this sorts if open transactions keep the count
        // high.
        if (producers.size() < MAX_PRODUCERS || producers.size() % EXPIRED_AT_ONCE != 0) {
            return;
        }
        // After a replay, all producers have the same last-use time, so the offset breaks ties.
        Comparator<ProducerState> bySilence =
                Comparator.comparingLong(ProducerState::lastUseMillis)
                        .thenComparingLong(it -> it.lastOffsetBelow(Long.MAX_VALUE));
        List<Long> silent =
                producers.keySet().stream()
                        .filter(id -> openFrom(id) == ProducerState.NONE_OPEN)
                        .sorted(Comparator.comparing(producers::get, bySilence))
                        .limit(producers.size() - MAX_PRODUCERS + EXPIRED_AT_ONCE)
                        .toList();
        silent.forEach(producers::remove);
    }

    public boolean contains(long producerId) {
        return producers.containsKey(producerId);
    }

    public int size() {
        return producers.size();
    }

    int encodedBytes() {
        return Integer.BYTES + producers.size() * (Long.BYTES + ProducerState.ENCODED_BYTES);
    }

    void encode(ByteBuffer target) {
        target.putInt(producers.size());
        for (var entry : producers.entries()) {
            target.putLong(entry.key());
            entry.value().encode(target);
        }
    }

    static ProducerStates decode(ByteBuffer source) {
        var states = new ProducerStates();
        for (int left = source.getInt(); left > 0; left--) {
            states.producers.put(source.getLong(), ProducerState.decode(source));
        }
        return states;
    }

    /** The offsets and log append time of the original batch that a duplicate repeats. */
    public static final class DuplicateBatch {
        public long baseOffset;
        public long endOffset;
        public long logAppendTimeMillis;
    }
}
