// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.Reason;
import io.netty.util.collection.LongObjectHashMap;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * What is remembered of idempotent producers (KIP-98): their epoch and last five batches. Guarded
 * by the partition's lock.
 */
final class ProducerStates {
    /** How a batch stands to what is known of its producer. */
    enum Verdict {
        IN_ORDER,
        /** One of the batches remembered: {@link #duplicate} has it. */
        DUPLICATE,
        /** Sent before, but older than what is remembered. */
        FORGOTTEN_DUPLICATE,
        OUT_OF_ORDER,
        FENCED,
        /** Outside of the transaction that is open. */
        NOT_TRANSACTIONAL,
        COORDINATOR_FENCED,
        /** Sent before the first batch that is known of a producer, and perhaps never placed. */
        UNKNOWN;

        /** Why such a batch is refused. */
        Reason reason() {
            return switch (this) {
                case FORGOTTEN_DUPLICATE -> Reason.DUPLICATE_SEQUENCE;
                case OUT_OF_ORDER -> Reason.OUT_OF_ORDER_SEQUENCE;
                case FENCED -> Reason.FENCED_PRODUCER;
                case UNKNOWN -> Reason.UNKNOWN_PRODUCER;
                case NOT_TRANSACTIONAL -> Reason.INVALID_TRANSACTION;
                case COORDINATOR_FENCED -> Reason.FENCED_COORDINATOR;
                case IN_ORDER, DUPLICATE -> throw new IllegalStateException(this + " is placed");
            };
        }
    }

    /** Beyond this number, the producers that were silent longest expire early. */
    static final int MAX_PRODUCERS = 100_000;

    private static final int EXPIRED_AT_ONCE = MAX_PRODUCERS / 10;

    private final LongObjectHashMap<ProducerState> producers = new LongObjectHashMap<>(4);
    private final DuplicateBatch duplicate = new DuplicateBatch();

    /**
     * Judges a batch; changes nothing. A producer that is not known may begin anywhere, as in
     * Apache Kafka: it was forgotten, or the topic is another one of that name.
     */
    Verdict judge(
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

    /** Judges a marker; changes nothing. */
    Verdict judge(TransactionMarker marker, int transactionVersion) {
        ProducerState state = producers.get(marker.producerId());
        return state == null
                ? Verdict.IN_ORDER
                : state.judge(
                        marker.producerEpoch(), marker.coordinatorEpoch(), transactionVersion);
    }

    /** Where a producer's open transaction began; {@link ProducerState#NONE_OPEN} without one. */
    long openFrom(long producerId) {
        ProducerState state = producers.get(producerId);
        return state == null ? ProducerState.NONE_OPEN : state.openFrom();
    }

    /** The earlier batch, after the verdict DUPLICATE; valid until the next call. */
    DuplicateBatch duplicate() {
        return duplicate;
    }

    /**
     * Remembers a batch that is in the log.
     *
     * @param whole whether batches that this producer placed before would be known
     * @return its producer
     */
    ProducerState remember(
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
     * Remembers a marker that is in the log.
     *
     * @return where the transaction began; {@link ProducerState#NONE_OPEN} if there was none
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
     * Of producers all of whose batches are gone since {@code before}, expects the first of these
     * again: one that is on its way must not overtake them.
     *
     * @param end of what is left of the log
     */
    void expectAgain(ProducerStates before, long end) {
        before.each(
                (id, lost) -> {
                    ProducerState expected = lost.withoutBatchesFrom(end);
                    if (expected != null && !producers.containsKey(id)) {
                        producers.put(id, expected);
                    }
                });
    }

    /** Shows each producer. */
    void each(BiConsumer<Long, ProducerState> visitor) {
        for (var entry : producers.entries()) {
            visitor.accept(entry.key(), entry.value());
        }
    }

    /**
     * Forgets producers that were last heard of before {@code millis} and have no transaction open.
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
        // The second test bounds the sorting if open transactions keep the number high.
        if (producers.size() < MAX_PRODUCERS || producers.size() % EXPIRED_AT_ONCE != 0) {
            return;
        }
        // After a replay all were last used at the same time, and the offset decides.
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

    boolean contains(long producerId) {
        return producers.containsKey(producerId);
    }

    int size() {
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

    /** Where a duplicate's first sending went. */
    static final class DuplicateBatch {
        long baseOffset;
        long endOffset;
        long logAppendTimeMillis;
    }
}
