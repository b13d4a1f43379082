// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.TransactionWire.END_1;
import static io.mortise.tests.kafka.TransactionWire.END_2;
import static io.mortise.tests.kafka.TransactionWire.PRODUCE_1;
import static io.mortise.tests.kafka.TransactionWire.PRODUCE_2;

import static org.apache.kafka.common.protocol.Errors.INVALID_PRODUCER_EPOCH;
import static org.apache.kafka.common.protocol.Errors.INVALID_TXN_STATE;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.PRODUCER_FENCED;
import static org.apache.kafka.common.protocol.Errors.TRANSACTION_ABORTABLE;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Requests that come late, twice or out of turn, which no client sends when it is told to. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionWireTest {
    private static final int LONG = 600_000;

    private KafkaBroker broker;
    private TransactionClients clients;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data);
        clients = new TransactionClients(broker.bootstrap());
    }

    @AfterAll
    void stop() {
        clients.close();
        broker.close();
    }

    /** With a topic of its name. */
    private TransactionWire producer(String id, int timeoutMillis) throws Exception {
        clients.create(id, 4);
        var wire = new TransactionWire(broker.broker().port("kafka"), id);
        assertThat(wire.init(timeoutMillis)).isEqualTo(NONE);
        return wire;
    }

    @Test
    void version1WritesOnlyWhereItHasEnlisted() throws Exception {
        try (var wire = producer("one", LONG)) {
            assertThat(wire.addPartitions("one", 0, 9))
                    .containsOnly(
                            Errors.OPERATION_NOT_ATTEMPTED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(wire.addPartitions("__transaction_state", 0))
                    .containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED);
            assertThat(wire.produce(PRODUCE_1, "one", 0, 0, "early"))
                    .isEqualTo(TRANSACTION_ABORTABLE);
            assertThat(wire.addPartitions("one", 0)).containsOnly(NONE);
            assertThat(wire.produce(PRODUCE_1, "one", 0, 0, "in")).isEqualTo(NONE);
            assertThat(wire.produce(7, "one", 1, 0, "beside")).isEqualTo(INVALID_TXN_STATE);
            assertThat(wire.end(END_1, true)).isEqualTo(NONE);
            assertThat(wire.produce(7, "one", 0, 1, "late")).isEqualTo(INVALID_TXN_STATE);
            assertThat(wire.end(END_1, true)).as("again").isEqualTo(NONE);
            assertThat(wire.end(END_1, false)).isEqualTo(INVALID_TXN_STATE);
        }
        assertThat(clients.committed("one")).containsExactly("in");
    }

    @Test
    void version1CommitsOffsetsOnlyOfGroupsThatItHasEnlisted() throws Exception {
        try (var wire = producer("offsets", LONG)) {
            assertThat(clients.stableOffset("g", new TopicPartition("offsets", 0))).isEqualTo(-1);
            assertThat(wire.commitOffset("g", "offsets", 1)).isEqualTo(INVALID_TXN_STATE);
            for (int offset = 2; offset <= 3; offset++) { // under one epoch
                assertThat(wire.addOffsets("g")).isEqualTo(NONE);
                assertThat(wire.commitOffset("g", "offsets", offset)).isEqualTo(NONE);
                assertThat(wire.end(END_1, true)).isEqualTo(NONE);
            }
            assertThat(wire.commitOffset("g", "offsets", 4)).isEqualTo(INVALID_TXN_STATE);
        }
        assertThat(clients.stableOffset("g", new TopicPartition("offsets", 0))).isEqualTo(3);
    }

    /** Whichever comes first, the write is in front of the marker or refused. */
    @Test
    void writesThatRaceWithTheEndLeaveNothingOpen() throws Exception {
        try (var wire = producer("race", LONG)) {
            for (int round = 0; round < 20; round++) {
                assertThat(wire.init(LONG)).isEqualTo(NONE);
                assertThat(wire.addPartitions("race", 0)).containsOnly(NONE);
                try (var late = wire.twin()) {
                    for (int i = 0; i < 50; i++) {
                        late.startProduce(PRODUCE_1, "race", 0, i, "aborted");
                    }
                    assertThat(wire.end(END_1, false)).isEqualTo(NONE);
                    for (int i = 0; i < 50; i++) {
                        assertThat(late.error()).isIn(NONE, TRANSACTION_ABORTABLE);
                    }
                }
                assertThat(wire.end(END_1, false)).as("once the marker is there").isEqualTo(NONE);
                var partition = new TopicPartition("race", 0);
                assertThat(
                                clients.admin
                                        .describeProducers(List.of(partition))
                                        .partitionResult(partition)
                                        .get()
                                        .activeProducers())
                        .singleElement()
                        .matches(it -> it.currentTransactionStartOffset().isEmpty());
            }
        }
    }

    @Test
    void writesKeepTheirOrderWhileOneOfThemEnlists() throws Exception {
        try (var wire = producer("order", LONG)) {
            for (int i = 0; i < 40; i++) {
                wire.startProduce(PRODUCE_2, "order", i % 4, i / 4, "" + i);
            }
            for (int i = 0; i < 40; i++) {
                assertThat(wire.error()).isEqualTo(NONE);
            }
            assertThat(wire.end(END_2, true)).isEqualTo(NONE);
        }
        assertThat(clients.committed("order")).hasSize(40);
    }

    @Test
    void version2TellsWhatIsLateFromWhatIsNext() throws Exception {
        try (var wire = producer("two", LONG);
                var late = wire.twin()) {
            assertThat(wire.produce(PRODUCE_2, "two", 0, 0, "first")).isEqualTo(NONE);
            assertThat(wire.end(END_2, true)).isEqualTo(NONE);
            assertThat(wire.produce(PRODUCE_2, "two", 0, 0, "second"))
                    .as("without a retry")
                    .isEqualTo(NONE);
            assertThat(late.produce(PRODUCE_2, "two", 1, 0, "late"))
                    .isEqualTo(INVALID_PRODUCER_EPOCH);
            assertThat(late.end(END_2, false)).isEqualTo(PRODUCER_FENCED);
            assertThat(wire.end(END_2, true)).isEqualTo(NONE);
            assertThat(wire.end(END_2, true)).as("of nothing").isEqualTo(INVALID_TXN_STATE);
            assertThat(wire.end(END_2, false)).as("of nothing").isEqualTo(NONE);
            assertThat(wire.epoch).isEqualTo((short) 3);
        }
        assertThat(clients.committed("two")).containsExactly("first", "second");
    }

    /** Flink repeats the commit of its last checkpoint, from a client that keeps to version 1. */
    @Test
    void aCommitMayBeRepeatedInEitherVersion() throws Exception {
        try (var wire = producer("again", LONG);
                var restored = wire.twin();
                var unanswered = wire.twin()) {
            assertThat(wire.produce(PRODUCE_2, "again", 0, 0, "once")).isEqualTo(NONE);
            assertThat(wire.end(END_2, true)).isEqualTo(NONE);
            assertThat(restored.end(END_1, true)).isEqualTo(NONE);
            assertThat(restored.end(END_1, false)).isEqualTo(PRODUCER_FENCED);
            assertThat(unanswered.end(END_2, true)).isEqualTo(NONE);
            assertThat(unanswered.epoch).isEqualTo(wire.epoch);
        }
        assertThat(clients.committed("again")).containsExactly("once");
    }

    /** KIP-360. */
    @Test
    void aProducerRaisesItsOwnEpochUnlessItHasASuccessor() throws Exception {
        try (var wire = producer("raise", LONG);
                var unanswered = wire.twin();
                var successor = new TransactionWire(broker.broker().port("kafka"), "raise")) {
            assertThat(wire.produce(PRODUCE_2, "raise", 0, 0, "given up")).isEqualTo(NONE);
            assertThat(wire.init(LONG)).isEqualTo(NONE);
            assertThat(unanswered.init(LONG)).isEqualTo(NONE);
            assertThat(unanswered.epoch).isEqualTo(wire.epoch).isEqualTo((short) 1);
            assertThat(successor.init(LONG)).isEqualTo(NONE);
            assertThat(successor.produce(PRODUCE_2, "raise", 0, 0, "goes on")).isEqualTo(NONE);
            assertThat(wire.init(LONG)).isEqualTo(PRODUCER_FENCED);
            assertThat(successor.end(END_2, true)).isEqualTo(NONE);
        }
        assertThat(clients.committed("raise")).containsExactly("goes on");
    }

    @Test
    void whatHasTimedOutIsNotCommitted() throws Exception {
        try (var wire = producer("timeout", 1)) {
            assertThat(wire.addPartitions("timeout", 0)).containsOnly(NONE);
            clients.awaitState("timeout", "CompleteAbort");
            assertThat(wire.end(END_1, true)).isEqualTo(PRODUCER_FENCED);
            assertThat(wire.end(END_2, true)).isEqualTo(PRODUCER_FENCED);
            assertThat(wire.init(LONG)).as("as librdkafka goes on").isEqualTo(NONE);
            assertThat(wire.epoch).isEqualTo((short) 1);
        }
    }
}
