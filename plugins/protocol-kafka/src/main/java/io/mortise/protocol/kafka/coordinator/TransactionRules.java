// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.coordinator.Transactions.Outcome;
import io.mortise.spi.runtime.Clock;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * What a request does to a transactional id (KIP-98, 360, 890). Decides only; the transitions
 * themselves are those of Kafka's {@link TransactionMetadata}.
 */
final class TransactionRules {
    private static final long NO_ID = RecordBatch.NO_PRODUCER_ID;
    private static final short NO_EPOCH = RecordBatch.NO_PRODUCER_EPOCH;

    /** To be asked again when the transaction that is being ended is complete. */
    private static final Decision AFTER_THE_END = refuse(Errors.CONCURRENT_TRANSACTIONS);

    /** To be asked again when there are producer ids. */
    private static final Decision WITHOUT_IDS = refuse(Errors.COORDINATOR_LOAD_IN_PROGRESS);

    private static final Decision FENCED = refuse(Errors.PRODUCER_FENCED);
    private static final Decision UNKNOWN = refuse(Errors.INVALID_PRODUCER_ID_MAPPING);
    private static final Decision INVALID = refuse(Errors.INVALID_TXN_STATE);

    /**
     * @param next what is to be written; null for nothing
     * @param outcome what the client hears once that is durable
     */
    record Decision(@Nullable TxnTransitMetadata next, Outcome outcome) {}

    private final Clock clock;
    private final LongSupplier producerIds;

    /**
     * @param producerIds as {@link ProducerIds#poll}
     */
    TransactionRules(Clock clock, LongSupplier producerIds) {
        this.clock = clock;
        this.producerIds = producerIds;
    }

    /** Whether its end is decided, and markers are due. */
    static boolean prepared(TxnTransitMetadata state) {
        return state.txnState() == TransactionState.PREPARE_COMMIT
                || state.txnState() == TransactionState.PREPARE_ABORT;
    }

    static boolean ongoing(TxnTransitMetadata state) {
        return state.txnState() == TransactionState.ONGOING;
    }

    static boolean unfinished(TxnTransitMetadata state) {
        return ongoing(state) || prepared(state);
    }

    /** InitProducerId: fences whoever had the id before, and aborts what it left open. */
    Decision init(
            @Nullable TxnTransitMetadata state, TransactionalProducer asker, int timeoutMillis) {
        if (state == null) {
            long id = producerIds.getAsLong();
            return id == ProducerIds.NONE
                    ? WITHOUT_IDS
                    : nextEpoch(unused(id), NO_EPOCH, timeoutMillis);
        }
        if (asker.id() != NO_ID && !mayGoOn(state, asker)) {
            return FENCED;
        }
        if (unfinished(state)) {
            return abort(state);
        }
        if (asker.id() != NO_ID && asker.epoch() != state.producerEpoch()) {
            return keep(state); // asks again, or hears only now that its transaction timed out
        }
        if (!TransactionMetadata.isEpochExhausted(state.producerEpoch())) {
            return nextEpoch(state, asker.epoch(), timeoutMillis);
        }
        long id = producerIds.getAsLong();
        return id == ProducerIds.NONE
                ? WITHOUT_IDS
                : change(
                        kafka(state)
                                .prepareProducerIdRotation(
                                        id, timeoutMillis, now(), asker.id() != NO_ID));
    }

    /** KIP-360: it has the epoch, or had the last one and nobody has used the next. */
    private static boolean mayGoOn(TxnTransitMetadata state, TransactionalProducer asker) {
        boolean last = asker.epoch() == state.lastProducerEpoch() && !ongoing(state);
        return asker.id() == state.producerId()
                ? asker.epoch() == state.producerEpoch() || last
                : last && rotatedAway(state, asker);
    }

    /** Its epochs were used up, and the id has had another producer id since the last change. */
    private static boolean rotatedAway(TxnTransitMetadata state, TransactionalProducer asker) {
        return asker.id() == state.prevProducerId()
                && TransactionMetadata.isEpochExhausted(asker.epoch())
                && state.producerEpoch() == 0;
    }

    private Decision nextEpoch(TxnTransitMetadata state, short expected, int timeoutMillis) {
        Optional<Short> known = expected == NO_EPOCH ? Optional.empty() : Optional.of(expected);
        return change(kafka(state).prepareIncrementProducerEpoch(timeoutMillis, known, now()));
    }

    /** Makes partitions part of the transaction, which begins with the first. */
    Decision enlist(
            @Nullable TxnTransitMetadata state,
            TransactionalProducer asker,
            Collection<TopicPartition> partitions,
            TransactionVersion version) {
        Decision verified = verify(state, asker, partitions);
        return state != null && verified.outcome().error() == Errors.TRANSACTION_ABORTABLE
                ? change(
                        kafka(state)
                                .prepareAddPartitions(new HashSet<>(partitions), now(), version))
                : verified;
    }

    /** Whether partitions are part of the transaction; TRANSACTION_ABORTABLE if one is not. */
    Decision verify(
            @Nullable TxnTransitMetadata state,
            TransactionalProducer asker,
            Collection<TopicPartition> partitions) {
        if (state == null) {
            return UNKNOWN;
        }
        if (asker.id() == state.nextProducerId() && prepared(state)) {
            return AFTER_THE_END; // EndTxn has told it the id that it gets then
        }
        if (asker.id() != state.producerId()) {
            return rotatedAway(state, asker) ? FENCED : UNKNOWN;
        }
        if (asker.epoch() != state.producerEpoch()) {
            return FENCED;
        }
        if (prepared(state)) {
            return AFTER_THE_END;
        }
        boolean enlisted = ongoing(state) && state.topicPartitions().containsAll(partitions);
        return enlisted ? keep(state) : refuse(Errors.TRANSACTION_ABORTABLE);
    }

    /** EndTxn. With version 2 the answer has the id and epoch of the next transaction. */
    Decision end(
            @Nullable TxnTransitMetadata state,
            TransactionalProducer asker,
            boolean commit,
            TransactionVersion version) {
        if (state == null) {
            return UNKNOWN;
        }
        if (prepared(state)) {
            return AFTER_THE_END;
        }
        boolean rotated = rotatedAway(state, asker);
        if (asker.id() != state.producerId() && !rotated) {
            return UNKNOWN;
        }
        boolean completedSo =
                state.txnState()
                        == (commit
                                ? TransactionState.COMPLETE_COMMIT
                                : TransactionState.COMPLETE_ABORT);
        if (rotated || asker.epoch() != state.producerEpoch()) {
            // Who commits what has timed out is fenced: Kafka Streams recovers from that. A commit
            // may be repeated in version 1, as Flink does when it goes on from a checkpoint.
            boolean again =
                    state.clientTransactionVersion().supportsEpochBump()
                            && (rotated || asker.epoch() + 1 == state.producerEpoch())
                            && (commit || version.supportsEpochBump());
            return again && completedSo ? keep(state) : FENCED;
        }
        if (ongoing(state) || (version.supportsEpochBump() && !commit)) {
            return prepare(state, commit, version);
        }
        return completedSo && !version.supportsEpochBump() ? keep(state) : INVALID;
    }

    /**
     * Aborts what is open and fences its producer, who is not asked. The outcome is
     * CONCURRENT_TRANSACTIONS until nothing is unfinished.
     */
    Decision abort(@Nullable TxnTransitMetadata state) {
        if (state == null) {
            return UNKNOWN;
        }
        if (!ongoing(state)) {
            return prepared(state) ? AFTER_THE_END : keep(state);
        }
        TxnTransitMetadata next = prepare(state, false, TransactionVersion.TV_2).next();
        return next == null ? WITHOUT_IDS : new Decision(next, AFTER_THE_END.outcome());
    }

    /** As {@link #abort}, but a transaction that began after {@code seen} is left alone. */
    Decision abortIfStill(@Nullable TxnTransitMetadata state, TxnTransitMetadata seen) {
        if (state == null || !ongoing(state)) {
            return abort(state);
        }
        boolean same =
                ongoing(seen)
                        && state.producerId() == seen.producerId()
                        && state.producerEpoch() == seen.producerEpoch()
                        && state.txnStartTimestamp() == seen.txnStartTimestamp();
        return same ? abort(state) : keep(state);
    }

    private Decision prepare(TxnTransitMetadata state, boolean commit, TransactionVersion version) {
        boolean rotates =
                version.supportsEpochBump()
                        && TransactionMetadata.isEpochExhausted(state.producerEpoch());
        long nextId = rotates ? producerIds.getAsLong() : NO_ID;
        if (rotates && nextId == ProducerIds.NONE) {
            return WITHOUT_IDS;
        }
        TransactionState decided =
                commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT;
        TxnTransitMetadata next =
                kafka(state).prepareAbortOrCommit(decided, version, nextId, now(), !ongoing(state));
        return rotates
                ? new Decision(next, new Outcome(Errors.NONE, nextId, (short) 0))
                : change(next);
    }

    /** Every marker of a prepared transaction is durable. */
    TxnTransitMetadata complete(TxnTransitMetadata state) {
        return kafka(state).prepareComplete(now());
    }

    private long now() {
        return clock.wallMillis();
    }

    private static Decision change(TxnTransitMetadata next) {
        return new Decision(next, keep(next).outcome());
    }

    private static Decision keep(TxnTransitMetadata state) {
        return new Decision(
                null, new Outcome(Errors.NONE, state.producerId(), state.producerEpoch()));
    }

    private static Decision refuse(Errors error) {
        return new Decision(null, Outcome.failed(error));
    }

    private static TxnTransitMetadata unused(long producerId) {
        return new TxnTransitMetadata(
                producerId,
                NO_ID,
                NO_ID,
                NO_EPOCH,
                NO_EPOCH,
                0,
                TransactionState.EMPTY,
                new HashSet<>(),
                -1,
                -1,
                TransactionVersion.TV_0);
    }

    /** A copy that is good for one transition. */
    private static TransactionMetadata kafka(TxnTransitMetadata state) {
        return new TransactionMetadata(
                "",
                state.producerId(),
                state.prevProducerId(),
                state.nextProducerId(),
                state.producerEpoch(),
                state.lastProducerEpoch(),
                state.txnTimeoutMs(),
                state.txnState(),
                state.topicPartitions(),
                state.txnStartTimestamp(),
                state.txnLastUpdateTimestamp(),
                state.clientTransactionVersion());
    }
}
