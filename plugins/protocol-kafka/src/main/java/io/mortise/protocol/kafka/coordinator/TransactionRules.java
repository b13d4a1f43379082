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
 * Decides how a request changes the state of a transactional id (KIP-98, KIP-360, KIP-890). Writes
 * nothing; Kafka's {@link TransactionMetadata} computes the transitions.
 */
final class TransactionRules {
    private static final long NO_ID = RecordBatch.NO_PRODUCER_ID;
    private static final short NO_EPOCH = RecordBatch.NO_PRODUCER_EPOCH;

    /** The request must be retried after the prepared transaction completes. */
    private static final Decision AFTER_THE_END = refuse(Errors.CONCURRENT_TRANSACTIONS);

    /** The request must be retried when producer ids are available. */
    private static final Decision WITHOUT_IDS = refuse(Errors.COORDINATOR_LOAD_IN_PROGRESS);

    private static final Decision FENCED = refuse(Errors.PRODUCER_FENCED);
    private static final Decision UNKNOWN = refuse(Errors.INVALID_PRODUCER_ID_MAPPING);
    private static final Decision INVALID = refuse(Errors.INVALID_TXN_STATE);

    /**
     * The result of applying a rule.
     *
     * @param next the state to write, or null if it is unchanged
     * @param outcome the result for the client once the state is durable
     */
    record Decision(@Nullable TxnTransitMetadata next, Outcome outcome) {}

    private final Clock clock;
    private final LongSupplier producerIds;
    private final long firstIntactId;

    /**
     * Creates the rules.
     *
     * @param producerIds supplies ids as {@link ProducerIds#poll} does
     * @param firstIntactId see {@link ProducerIds#firstIntact}
     */
    TransactionRules(Clock clock, LongSupplier producerIds, long firstIntactId) {
        this.firstIntactId = firstIntactId;
        this.clock = clock;
        this.producerIds = producerIds;
    }

    /** Returns true if the commit or abort is decided and the markers have yet to be completed. */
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

    /**
     * Handles InitProducerId: fences the previous producer with this id and aborts its open
     * transaction.
     */
    Decision init(
            @Nullable TxnTransitMetadata state, TransactionalProducer asker, int timeoutMillis) {
        if (state == null) {
            long id = producerIds.getAsLong();
            return id == ProducerIds.NONE
                    ? WITHOUT_IDS
                    : nextEpoch(unused(id), NO_EPOCH, timeoutMillis);
        }
        if (predatesLoss(state)) {
            return unfinished(state) ? abort(state) : nextId(state, timeoutMillis, false);
        }
        if (asker.id() != NO_ID && !hasValidEpoch(state, asker)) {
            return FENCED;
        }
        if (unfinished(state)) {
            return abort(state);
        }
        if (asker.id() != NO_ID && asker.epoch() != state.producerEpoch()) {
            return keep(state); // a retry, or the producer's transaction timed out
        }
        if (!TransactionMetadata.isEpochExhausted(state.producerEpoch())) {
            return nextEpoch(state, asker.epoch(), timeoutMillis);
        }
        return nextId(state, timeoutMillis, asker.id() != NO_ID);
    }

    /**
     * Returns true if a restore or recovery may have lost records of the open transaction, or
     * epochs that a producer still uses. The transactional id then needs a new producer id.
     */
    private boolean predatesLoss(TxnTransitMetadata state) {
        return state.producerId() < firstIntactId;
    }

    private Decision nextId(TxnTransitMetadata state, int timeoutMillis, boolean keepsLastEpoch) {
        long id = producerIds.getAsLong();
        return id == ProducerIds.NONE
                ? WITHOUT_IDS
                : change(
                        kafka(state)
                                .prepareProducerIdRotation(
                                        id, timeoutMillis, now(), keepsLastEpoch));
    }

    /**
     * Returns true if the producer has the current epoch, or has the previous one and the current
     * one is unused (KIP-360).
     */
    private static boolean hasValidEpoch(TxnTransitMetadata state, TransactionalProducer asker) {
        boolean last = asker.epoch() == state.lastProducerEpoch() && !ongoing(state);
        return asker.id() == state.producerId()
                ? asker.epoch() == state.producerEpoch() || last
                : last && rotatedAway(state, asker);
    }

    /**
     * Returns true if the producer exhausted its epochs and the last change assigned a new producer
     * id.
     */
    private static boolean rotatedAway(TxnTransitMetadata state, TransactionalProducer asker) {
        return asker.id() == state.prevProducerId()
                && TransactionMetadata.isEpochExhausted(asker.epoch())
                && state.producerEpoch() == 0;
    }

    private Decision nextEpoch(TxnTransitMetadata state, short expected, int timeoutMillis) {
        Optional<Short> known = expected == NO_EPOCH ? Optional.empty() : Optional.of(expected);
        return change(kafka(state).prepareIncrementProducerEpoch(timeoutMillis, known, now()));
    }

    /** Adds partitions to the transaction. The first partition starts the transaction. */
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

    /**
     * Verifies that the partitions belong to the transaction. The outcome is TRANSACTION_ABORTABLE
     * if one does not.
     */
    Decision verify(
            @Nullable TxnTransitMetadata state,
            TransactionalProducer asker,
            Collection<TopicPartition> partitions) {
        if (state == null || predatesLoss(state)) {
            return UNKNOWN;
        }
        if (asker.id() == state.nextProducerId() && prepared(state)) {
            return AFTER_THE_END; // the producer already has its next id from EndTxn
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

    /**
     * Handles EndTxn. With transaction version 2, the outcome has the producer id and epoch of the
     * next transaction.
     */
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
        if ((asker.id() != state.producerId() && !rotated)
                || (commit && ongoing(state) && predatesLoss(state))) {
            return UNKNOWN;
        }
        boolean completedSo =
                state.txnState()
                        == (commit
                                ? TransactionState.COMPLETE_COMMIT
                                : TransactionState.COMPLETE_ABORT);
        if (rotated || asker.epoch() != state.producerEpoch()) {
            // A producer that commits a timed-out transaction is fenced; Kafka Streams recovers
            // from that. In version 1 a commit may be repeated, as Flink does when it resumes from
            // a checkpoint.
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
     * Aborts the open transaction on the broker's initiative and fences its producer. The outcome
     * is CONCURRENT_TRANSACTIONS until the transaction is complete.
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

    /** Like {@link #abort}, but does not abort a transaction that began after {@code seen}. */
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

    /** Returns the completed state of a prepared transaction whose markers are all durable. */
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

    /** Returns a mutable copy of the state, for computing one transition. */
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
