// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FakeClock;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Orders of requests that clients cannot bring about at will. */
class TransactionRulesTest {
    private final TransactionRules rules = new TransactionRules(new FakeClock(), () -> 7, 0);

    private static TransactionalProducer producer(TxnTransitMetadata state) {
        return new TransactionalProducer("id", state.producerId(), state.producerEpoch());
    }

    private TxnTransitMetadata begin(TxnTransitMetadata state) {
        var partitions = List.of(new TopicPartition("t", 0));
        return rules.enlist(state, producer(state), partitions, TransactionVersion.TV_2).next();
    }

    @Test
    void aTransactionFromBeforeARestoreIsAbortedAndItsProducerIdRetired() {
        var unknown = new TransactionalProducer("id", -1, (short) -1);
        var open = begin(rules.init(null, unknown, 60_000).next());
        var restored = new TransactionRules(new FakeClock(), () -> 100, 100);

        var commit = restored.end(open, producer(open), true, TransactionVersion.TV_2);
        var aborted = restored.complete(restored.init(open, unknown, 60_000).next());
        var renewed = restored.init(aborted, unknown, 60_000).next();

        assertThat(commit.next()).isNull();
        assertThat(commit.outcome().error()).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        assertThat(aborted.txnState()).isEqualTo(TransactionState.COMPLETE_ABORT);
        assertThat(renewed.producerId()).isEqualTo(100);
        assertThat(restored.init(renewed, producer(open), 60_000).outcome().error())
                .isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(restored.init(renewed, unknown, 60_000).next().producerId()).isEqualTo(100);
    }

    @Test
    void anAdministratorsAbortThatComesLateSparesTheNextTransaction() {
        var unknown = new TransactionalProducer("id", -1, (short) -1);
        var first = begin(rules.init(null, unknown, 60_000).next());
        var decided = rules.end(first, producer(first), true, TransactionVersion.TV_2).next();
        var second = begin(rules.complete(decided));

        assertThat(rules.abortIfStill(first, first).next().txnState())
                .isEqualTo(TransactionState.PREPARE_ABORT);
        for (TxnTransitMetadata seen : List.of(first, decided)) {
            var decision = rules.abortIfStill(second, seen);
            assertThat(decision.next()).isNull();
            assertThat(decision.outcome().error()).isEqualTo(Errors.NONE);
        }
    }
}
