// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.TransactionClients.await;
import static io.mortise.tests.kafka.TransactionWire.END_2;
import static io.mortise.tests.kafka.TransactionWire.PRODUCE_2;

import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.testing.SimulatedFileLayer;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.cluster.SingleNode;

import org.apache.kafka.clients.admin.DescribeTransactionsOptions;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The disk fails at the first force of a transaction, then at the second of the next one, and so
 * on, until one gets through. Each is there whole or not at all, and whole if it was acknowledged.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@SingleNode("A member leaves its cluster when its disk fails")
@Tag("system")
@Tag("no-rerun")
class TransactionDiskFailureTest {
    private static final String CONFIG =
            """
            plugins:
              protocol-kafka:
                transaction.state.log.num.partitions: 1
                groups.partitions: 1
            """;
    private static final TopicPartition INPUT = new TopicPartition("t", 0);

    private final SimulatedFileLayer disk = new SimulatedFileLayer(15);
    private final AtomicInteger forcesLeft = new AtomicInteger();

    @TempDir Path data;
    private EmbeddedBroker broker;
    private TransactionClients clients;

    private void start() throws Exception {
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .config(CONFIG)
                                .plugins("storage-segment", "protocol-kafka")
                                .aroundLogs(
                                        (_, files) ->
                                                files instanceof DiskFileLayer it
                                                                && it.root()
                                                                        .endsWith("logs/segment")
                                                        ? disk
                                                        : files));
        clients = new TransactionClients("127.0.0.1:" + broker.port("kafka"));
    }

    @AfterEach
    void stop() {
        clients.close();
        broker.close();
    }

    /**
     * @param powerFails whether the broker starts anew, or goes on when the disk works again
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void atEachForce(boolean powerFails) throws Exception {
        start();
        clients.create("t", 2);
        long last = clients.stableOffset("g", INPUT);
        int round = 0;
        boolean failed;
        do {
            round++;
            boolean acknowledged;
            try (var wire = successor()) {
                failAtForce(round);
                acknowledged = transact(wire, round);
            }
            if (acknowledged) {
                await("the rest is written", () -> forcesLeft.get() <= 0 || complete());
            }
            failed = forcesLeft.get() <= 0;
            if (powerFails) {
                stop();
                disk.crash();
                start();
            } else {
                disk.faults((_, _) -> {});
            }
            successor().close();
            TransactionClients.awaitNothingHeld(broker);
            long offset = clients.stableOffset("g", INPUT);
            assertThat(offset)
                    .as("round %d", round)
                    .isIn((long) round, acknowledged ? round : last);
            assertThat(clients.committed("t"))
                    .as("round %d", round)
                    .filteredOn(("" + round)::equals)
                    .hasSize(offset == round ? 3 : 0);
            last = offset;
        } while (failed);
        assertThat(last)
                .as("the last round, behind a failure at each of its steps")
                .isEqualTo(round)
                .isGreaterThan(5);
    }

    /** Has fenced the producer before it, whose transaction is over therefore. */
    private TransactionWire successor() throws Exception {
        var wire = new TransactionWire(broker.port("kafka"), "tx");
        await("the coordinator serves", () -> wire.init(600_000) == NONE);
        return wire;
    }

    private void failAtForce(int number) {
        forcesLeft.set(number);
        disk.faults(
                (operation, _) -> {
                    if (operation == VolatileFileLayer.Operation.FORCE
                            && forcesLeft.decrementAndGet() <= 0) {
                        throw new IOException("the disk fails");
                    }
                });
    }

    private static boolean transact(TransactionWire wire, int round) throws IOException {
        return wire.produce(PRODUCE_2, "t", 0, 0, "" + round) == NONE
                && wire.produce(PRODUCE_2, "t", 1, 0, "" + round) == NONE
                && wire.produceDelayed("t", 1, 1, "" + round) == NONE
                && wire.addOffsets("g") == NONE
                && wire.commitOffset("g", "t", round) == NONE
                && wire.end(END_2, true) == NONE;
    }

    private boolean complete() {
        var described =
                clients.admin.describeTransactions(
                        List.of("tx"), new DescribeTransactionsOptions().timeoutMs(1000));
        return described
                .description("tx")
                .toCompletionStage()
                .handle((it, _) -> it != null && it.state().toString().equals("CompleteCommit"))
                .toCompletableFuture()
                .join();
    }
}
