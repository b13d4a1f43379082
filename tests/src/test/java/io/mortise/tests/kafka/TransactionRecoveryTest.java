// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.TransactionClients.await;
import static io.mortise.tests.kafka.TransactionClients.send;
import static io.mortise.tests.kafka.TransactionWire.END_1;
import static io.mortise.tests.kafka.TransactionWire.END_2;
import static io.mortise.tests.kafka.TransactionWire.PRODUCE_1;
import static io.mortise.tests.kafka.TransactionWire.PRODUCE_2;

import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.TransactionEnd;
import io.mortise.tests.cluster.SingleNode;
import io.netty.buffer.Unpooled;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A coordinator finds what its predecessor has left in any state. The plugin is stopped, the logs
 * get the records that a crash at that point leaves, and the plugin or the broker starts again.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("no-rerun")
class TransactionRecoveryTest {
    private static final String CONFIG =
            """
            plugins:
              protocol-kafka:
                transaction.state.log.num.partitions: 1
                groups.partitions: 1
            """;
    private static final String PLUGIN = "protocol-kafka";
    private static final String OFFSETS = "__consumer_offsets";
    private static final int LONG = 600_000;

    @TempDir Path home;

    /**
     * A transaction with a record in each of two partitions, a delayed one and an offset, all named
     * as it.
     */
    private enum Crash {
        ONGOING(TransactionState.ONGOING, 0),
        COMMIT_DECIDED(TransactionState.PREPARE_COMMIT, 0),
        COMMIT_PARTLY_MARKED(TransactionState.PREPARE_COMMIT, 1),
        COMMIT_MARKED(TransactionState.PREPARE_COMMIT, 3),
        COMMIT_COMPLETE(TransactionState.COMPLETE_COMMIT, 3),
        ABORT_DECIDED(TransactionState.PREPARE_ABORT, 0),
        ABORT_PARTLY_MARKED(TransactionState.PREPARE_ABORT, 2),
        ABORT_MARKED(TransactionState.PREPARE_ABORT, 3),
        ABORT_COMPLETE(TransactionState.COMPLETE_ABORT, 3),
        /** As a topic of weak durability may leave it, or a backup. */
        ABORT_WITH_LOST_MARKERS(TransactionState.COMPLETE_ABORT, 0);

        final TransactionState state;
        final int markers;

        Crash(TransactionState state, int markers) {
            this.state = state;
            this.markers = markers;
        }

        boolean commits() {
            return !name().startsWith("ABORT");
        }

        List<TopicPartition> partitions() {
            return List.of(
                    new TopicPartition(name(), 0),
                    new TopicPartition(name(), 1),
                    new TopicPartition(OFFSETS, 0));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TV_1", "TV_2"})
    @SingleNode("A passive node reopens its port a moment after the plugin has started")
    void everyStateComesToItsEnd(TransactionVersion version) throws Exception {
        Map<Crash, Long> producers = new HashMap<>();
        try (var broker = new KafkaBroker(home, CONFIG)) {
            try (var clients = new TransactionClients(broker.bootstrap())) {
                for (Crash crash : Crash.values()) {
                    producers.put(crash, begin(broker, clients, crash.name()));
                }
            }
            broker.broker().plugins().stop(PLUGIN);
            producers.forEach((crash, id) -> leave(broker, crash, id, version));
        }
        try (var broker = withPluginAgain();
                var clients = new TransactionClients(broker.bootstrap())) {
            for (Crash crash : Crash.values()) {
                String name = crash.name();
                if (crash != Crash.ONGOING) { // without a word from its producer
                    clients.awaitState(name, crash.commits() ? "CompleteCommit" : "CompleteAbort");
                }
                try (var wire = wire(broker, name, producers.get(crash), 0)) {
                    assertThat(
                                    wire.end(
                                            version.supportsEpochBump() ? END_2 : END_1,
                                            crash.commits()))
                            .as(name)
                            .isEqualTo(NONE);
                }
            }
            TransactionClients.awaitNothingHeld(broker.broker());
            for (Crash crash : Crash.values()) {
                String name = crash.name();
                // Only a backup leaves a delayed record undecided behind a completion: it goes.
                List<String> written =
                        crash == Crash.COMMIT_COMPLETE
                                ? List.of("left", "right")
                                : List.of("left", "right", "delayed");
                assertThat(clients.committed(name))
                        .as(name)
                        .containsExactlyInAnyOrderElementsOf(crash.commits() ? written : List.of());
                assertThat(clients.stableOffset(name, new TopicPartition(name, 0)))
                        .as(name)
                        .isEqualTo(crash.commits() ? 7 : -1);
            }
        }
    }

    private KafkaBroker withPluginAgain() throws Exception {
        var broker = new KafkaBroker(home, CONFIG);
        broker.broker().plugins().start(PLUGIN);
        return broker;
    }

    private static long begin(KafkaBroker broker, TransactionClients clients, String name)
            throws Exception {
        clients.create(name, 2);
        try (var wire = wire(broker, name, -1, -1)) {
            assertThat(wire.init(LONG)).isEqualTo(NONE);
            assertThat(wire.produce(PRODUCE_2, name, 0, 0, "left")).isEqualTo(NONE);
            assertThat(wire.produce(PRODUCE_2, name, 1, 0, "right")).isEqualTo(NONE);
            assertThat(wire.produceDelayed(name, 1, 1, "delayed")).isEqualTo(NONE);
            await(
                    "groups are served",
                    () ->
                            wire.addOffsets(name) == NONE
                                    && wire.commitOffset(name, name, 7) == NONE);
            return wire.producerId;
        }
    }

    private static TransactionWire wire(KafkaBroker broker, String id, long producerId, int epoch)
            throws IOException {
        var wire = new TransactionWire(broker.broker().port("kafka"), id);
        wire.producerId = producerId;
        wire.epoch = (short) epoch;
        return wire;
    }

    private static void leave(
            KafkaBroker broker, Crash crash, long producerId, TransactionVersion version) {
        if (crash == Crash.ONGOING) {
            return;
        }
        short epoch = (short) (version.supportsEpochBump() ? 1 : 0);
        boolean complete = crash.state.isExpirationAllowed();
        note(
                broker,
                crash.name(),
                producerId,
                epoch,
                crash.state,
                complete ? List.of() : crash.partitions(),
                version);
        var end = new TransactionEnd(producerId, epoch, crash.commits(), 0, version.featureLevel());
        for (TopicPartition it : crash.partitions().subList(0, crash.markers)) {
            assertThat(
                            log(broker, it)
                                    .endTransaction(end, -1, AckLevel.DURABLE, Runnable::run, null)
                                    .refusal())
                    .isNull();
        }
    }

    /** Appends a state as Apache Kafka writes it. */
    private static void note(
            KafkaBroker broker,
            String id,
            long producerId,
            short epoch,
            TransactionState state,
            List<TopicPartition> partitions,
            TransactionVersion version) {
        long now = System.currentTimeMillis();
        var value =
                new TxnTransitMetadata(
                        producerId,
                        -1,
                        -1,
                        epoch,
                        (short) -1,
                        LONG,
                        state,
                        new HashSet<>(partitions),
                        now,
                        now,
                        version);
        var record =
                new SimpleRecord(
                        now,
                        TransactionLog.keyToBytes(id),
                        TransactionLog.valueToBytes(value, TransactionVersion.TV_2));
        var batch =
                Unpooled.wrappedBuffer(
                        MemoryRecords.withRecords(Compression.NONE, record).buffer());
        assertThat(
                        log(broker, new TopicPartition("__transaction_state", 0))
                                .append(
                                        batch,
                                        -1,
                                        Partition.Origin.BROKER,
                                        AckLevel.DURABLE,
                                        Runnable::run,
                                        null)
                                .refusal())
                .isNull();
    }

    private static Partition log(KafkaBroker broker, TopicPartition name) {
        return broker.broker()
                .broker()
                .topics()
                .find(TenantId.DEFAULT, name.topic())
                .partition(name.partition());
    }

    /** By a commit, by an abort that a successor causes, and by a plain start of a producer. */
    @Test
    void aProducerWhoseEpochsAreUsedUpGetsAnotherId() throws Exception {
        short last = Short.MAX_VALUE - 1;
        List<String> ids = List.of("commits", "is-fenced", "starts");
        try (var broker = new KafkaBroker(home, CONFIG)) {
            try (var clients = new TransactionClients(broker.bootstrap())) {
                clients.create("t", 1);
                clients.transactional("first").close();
            }
            broker.broker().plugins().stop(PLUGIN);
            for (String id : ids) {
                note(
                        broker,
                        id,
                        1_000_000L + ids.indexOf(id),
                        (short) (last - 1),
                        TransactionState.EMPTY,
                        List.of(),
                        TransactionVersion.TV_2);
            }
            broker.broker().plugins().start(PLUGIN);
            try (var clients = new TransactionClients(broker.bootstrap());
                    var commits = clients.transactional("commits");
                    var fenced = clients.transactional("is-fenced")) {
                assertThat(clients.describe("commits").producerEpoch()).isEqualTo(last);
                for (String value : List.of("old id", "new id")) {
                    commits.beginTransaction();
                    send(commits, "t", 0, value);
                    commits.commitTransaction();
                }
                fenced.beginTransaction();
                send(fenced, "t", 0, "aborted");
                for (String id : List.of("is-fenced", "starts", "starts")) {
                    clients.transactional(id).close();
                }
                assertThatThrownBy(fenced::commitTransaction).isInstanceOf(KafkaException.class);
                assertThat(clients.committed("t")).containsExactly("old id", "new id");
                for (String id : ids) {
                    assertThat(clients.describe(id).producerId())
                            .as(id)
                            .isNotNegative()
                            .isNotIn(1_000_000L, 1_000_001L, 1_000_002L);
                }
            }
        }
    }

    @Test
    void aTransactionOutlivesAStopOfThePlugin() throws Exception {
        try (var broker = new KafkaBroker(home, CONFIG)) {
            long producerId;
            try (var clients = new TransactionClients(broker.bootstrap())) {
                producerId = begin(broker, clients, "stop");
            }
            long raiser;
            try (var wire = wire(broker, "raises", -1, -1)) {
                assertThat(List.of(wire.init(LONG), wire.init(LONG))).containsOnly(NONE);
                raiser = wire.producerId;
            }
            broker.broker().plugins().stop(PLUGIN);
            await(
                    "its threads are gone",
                    () ->
                            Thread.getAllStackTraces().keySet().stream()
                                    .noneMatch(it -> it.getName().contains("kafka-transactions")));
            broker.broker().plugins().start(PLUGIN);
            try (var clients = new TransactionClients(broker.bootstrap());
                    var wire = wire(broker, "stop", producerId, 0);
                    var unanswered = wire(broker, "raises", raiser, 0)) {
                assertThat(unanswered.init(LONG)).as("asked again").isEqualTo(NONE);
                assertThat(unanswered.epoch).isEqualTo((short) 1);
                assertThat(wire.produce(PRODUCE_1, "stop", 0, 1, "later")).isEqualTo(NONE);
                assertThat(wire.produceDelayed("stop", 1, 1, "delayed"))
                        .as("sent again")
                        .isEqualTo(NONE);
                assertThat(wire.end(END_2, true)).isEqualTo(NONE);
                TransactionClients.awaitNothingHeld(broker.broker());
                assertThat(clients.committed("stop"))
                        .containsExactlyInAnyOrder("left", "right", "later", "delayed");
                assertThat(clients.stableOffset("stop", new TopicPartition("stop", 0)))
                        .isEqualTo(7);
            }
        }
    }

    /** A backup has the coordinator's log from an earlier moment than the topics. */
    @Test
    void aCoordinatorThatIsBehindThePartitionsBeginsAnew() throws Exception {
        try (var broker = new KafkaBroker(home, CONFIG)) {
            long producerId;
            try (var clients = new TransactionClients(broker.bootstrap());
                    var wire = wire(broker, "behind", -1, -1)) {
                clients.create("t", 1);
                assertThat(wire.init(LONG)).isEqualTo(NONE);
                for (int i = 0; i < 3; i++) {
                    assertThat(wire.produce(PRODUCE_2, "t", 0, 0, "" + i)).isEqualTo(NONE);
                    assertThat(wire.end(END_2, true)).isEqualTo(NONE);
                }
                assertThat(wire.produce(PRODUCE_2, "t", 0, 0, "open")).isEqualTo(NONE);
                producerId = wire.producerId;
            }
            broker.broker().plugins().stop(PLUGIN);
            note(
                    broker,
                    "behind",
                    producerId,
                    (short) 1,
                    TransactionState.PREPARE_COMMIT,
                    List.of(new TopicPartition("t", 0)),
                    TransactionVersion.TV_2);
            broker.broker().plugins().start(PLUGIN);
            assertThat(goesOn(broker, "behind")).containsExactly("0", "1", "2", "next");
        }
    }

    private static List<String> goesOn(KafkaBroker broker, String id) throws Exception {
        try (var clients = new TransactionClients(broker.bootstrap());
                var producer = clients.transactional(id)) {
            producer.beginTransaction();
            send(producer, "t", 0, "next");
            producer.commitTransaction();
            return clients.committed("t");
        }
    }

    @Test
    @SingleNode("A backup restores as a single node")
    void aBackupThatWasMadeUnderTransactionsIsRestored() throws Exception {
        Path backup = home.resolve("backup");
        int before = 0;
        int all = 0;
        try (var broker = new KafkaBroker(home.resolve("first"), CONFIG);
                var clients = new TransactionClients(broker.bootstrap());
                var producer = clients.transactional("backed-up")) {
            clients.create("t", 1);
            CompletableFuture<Administration.Response> made = null;
            while (made == null || !made.isDone()) {
                producer.beginTransaction();
                send(producer, "t", 0, "" + all);
                if (all == 5) {
                    before = all;
                    byte[] body = ("{\"file\": \"" + backup + "\"}").getBytes(UTF_8);
                    made =
                            broker.broker()
                                    .administration()
                                    .handle(
                                            new Administration.Request(
                                                    "POST",
                                                    "/api/v1/backups",
                                                    Map.of(),
                                                    "application/json",
                                                    body))
                                    .toCompletableFuture();
                }
                producer.commitTransaction();
                all++;
            }
            assertThat(made.join().status()).isLessThan(300);
        }
        EmbeddedBroker.builder(home.resolve("second")).plugins("storage-segment").restore(backup);
        try (var broker = new KafkaBroker(home.resolve("second"), CONFIG)) {
            List<String> found = goesOn(broker, "backed-up");
            assertThat(found).hasSizeBetween(before + 1, all + 1).endsWith("next");
            assertThat(found)
                    .startsWith(
                            IntStream.range(0, found.size() - 1)
                                    .mapToObj(it -> "" + it)
                                    .toArray(String[]::new));
        }
    }
}
