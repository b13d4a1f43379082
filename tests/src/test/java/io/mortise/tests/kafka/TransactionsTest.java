// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.TransactionClients.await;
import static io.mortise.tests.kafka.TransactionClients.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Transactions as Kafka's Java client and librdkafka use them. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionsTest {
    private static final String CONFIG =
            """
            logs:
              compactionCheckSeconds: 1
              ringBytes: 1MB
            """;

    KafkaBroker broker;
    TransactionClients clients;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data, CONFIG);
        clients = new TransactionClients(broker.bootstrap());
    }

    @AfterAll
    void stop() {
        clients.close();
        broker.close();
    }

    @Test
    void recordsAndOffsetsCountTogetherOrNotAtAll() throws Exception {
        clients.create("left", 2);
        clients.create("right", 1);
        var input = new TopicPartition("right", 0);
        try (var producer = clients.transactional("together")) {
            for (int i = 1; i <= 6; i++) {
                producer.beginTransaction();
                send(producer, "left", 0, "a" + i);
                send(producer, "left", 1, "b" + i);
                send(producer, "right", 0, "c" + i);
                clients.sendOffset(producer, "together", input, 100 + i);
                clients.sendOffset(producer, "together", input, i);
                if (i % 2 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        assertThat(clients.committed("left"))
                .containsExactlyInAnyOrder("a1", "a3", "a5", "b1", "b3", "b5");
        assertThat(clients.committed("right")).containsExactly("c1", "c3", "c5");
        assertThat(clients.stableOffset("together", input)).isEqualTo(5);
        assertThat(clients.describe("together").producerEpoch()).as("one for each").isEqualTo(6);
    }

    /** Version 2 once refused to commit a transaction without records (KAFKA-18401). */
    @Test
    void aTransactionNeedsNoRecords() throws Exception {
        clients.create("none", 1);
        var input = new TopicPartition("none", 0);
        try (var producer = clients.transactional("none")) {
            producer.beginTransaction();
            producer.commitTransaction();
            producer.beginTransaction();
            producer.abortTransaction();
            producer.beginTransaction();
            clients.sendOffset(producer, "none", input, 3);
            producer.commitTransaction();
            producer.beginTransaction();
            producer.commitTransaction();
        }
        assertThat(clients.stableOffset("none", input)).isEqualTo(3);
    }

    @Test
    void aReaderThatWaitsAtTheEndGetsNoAbortedRecord() throws Exception {
        clients.create("live", 1);
        List<String> seen = new ArrayList<>();
        try (var producer =
                        clients.producer(
                                Map.of("transactional.id", "live", "compression.type", "lz4"));
                var reader = clients.reader("live", new StringDeserializer(), Map.of())) {
            Callable<Boolean> poll =
                    () -> {
                        reader.poll(Duration.ofMillis(20)).forEach(it -> seen.add(it.value()));
                        return !seen.isEmpty();
                    };
            producer.initTransactions();
            for (int i = 0; i < 5; i++) {
                producer.beginTransaction();
                send(producer, "live", 0, "aborted");
                poll.call();
                producer.abortTransaction();
            }
            producer.beginTransaction();
            send(producer, "live", 0, "committed");
            producer.commitTransaction();
            await("a record comes", poll);
        }
        assertThat(seen).containsExactly("committed");
        assertThat(said(kcat("live", "-C", "-e", "-q"))).isEqualTo("committed\n");
    }

    @Test
    void anOpenTransactionEndsWhatCommittedReadersSee() throws Exception {
        clients.create("open", 1);
        var partition = new TopicPartition("open", 0);
        try (var producer = clients.transactional("open");
                var plain = clients.producer(Map.of())) {
            send(plain, "open", 0, "before");
            producer.beginTransaction();
            send(producer, "open", 0, "inside");
            send(plain, "open", 0, "behind");
            assertThat(end(partition, IsolationLevel.READ_COMMITTED)).isEqualTo(1);
            assertThat(end(partition, IsolationLevel.READ_UNCOMMITTED)).isEqualTo(3);
            producer.commitTransaction();
        }
        assertThat(clients.committed("open")).containsExactly("before", "inside", "behind");
    }

    private long end(TopicPartition partition, IsolationLevel level) throws Exception {
        return clients.admin
                .listOffsets(Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(level))
                .partitionResult(partition)
                .get()
                .offset();
    }

    @Test
    void aSuccessorFencesItsPredecessorAndAbortsWhatThatLeft() throws Exception {
        clients.create("fenced", 1);
        try (var zombie = clients.transactional("fenced")) {
            zombie.beginTransaction();
            send(zombie, "fenced", 0, "of the zombie");
            try (var successor = clients.transactional("fenced")) {
                successor.beginTransaction();
                send(successor, "fenced", 0, "of the successor");
                assertThatThrownBy(zombie::commitTransaction)
                        .isInstanceOf(ProducerFencedException.class);
                successor.commitTransaction();
            }
        }
        assertThat(clients.committed("fenced")).containsExactly("of the successor");
    }

    @Test
    void aTransactionThatIsTooOldIsAbortedAndItsProducerGoesOn() throws Exception {
        clients.create("slow", 1);
        try (var producer = clients.transactional("slow", 3000)) {
            producer.beginTransaction();
            send(producer, "slow", 0, "too slow");
            assertThat(clients.committed("slow")).isEmpty();
            assertThatThrownBy(() -> send(producer, "slow", 0, "too late"))
                    .hasCauseInstanceOf(InvalidProducerEpochException.class);
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "slow", 0, "the next"); // taken: it has learnt its new epoch
        }
        assertThat(metric("mortise_kafka_transaction_timeouts_total")).isPositive();
        assertThat(metric("mortise_kafka_transactions_total{outcome=\"aborted\"}")).isPositive();
        await("the id is counted", () -> metric("mortise_kafka_transactional_ids") > 0);
    }

    private double metric(String name) {
        return broker.broker()
                .administration()
                .metrics()
                .lines()
                .filter(it -> it.startsWith(name + " "))
                .mapToDouble(it -> Double.parseDouble(it.substring(name.length())))
                .findAny()
                .orElseThrow();
    }

    @Test
    void aTimeOutAboveTheBrokersLimitIsRefused() {
        assertThatThrownBy(() -> clients.transactional("patient", 900_001))
                .hasMessageContaining("transaction.max.timeout.ms");
    }

    /** KIP-447. */
    @Test
    void aMemberOfAnEarlierGenerationCommitsNoOffsets() throws Exception {
        clients.create("generations", 1);
        var offsets = Map.of(new TopicPartition("generations", 0), new OffsetAndMetadata(1));
        try (var member =
                        broker.consumer(
                                "group.id",
                                "generations",
                                "enable.auto.commit",
                                false,
                                "heartbeat.interval.ms",
                                100);
                var producer = clients.transactional("generations")) {
            member.subscribe(List.of("generations"));
            await(
                    "it has joined",
                    () ->
                            member.poll(Duration.ofMillis(20)).isEmpty()
                                    && !member.assignment().isEmpty());
            ConsumerGroupMetadata earlier = member.groupMetadata();
            member.enforceRebalance();
            await(
                    "it has joined again",
                    () ->
                            member.poll(Duration.ofMillis(20)).isEmpty()
                                    && member.groupMetadata().generationId()
                                            > earlier.generationId());
            producer.beginTransaction();
            assertThatThrownBy(() -> producer.sendOffsetsToTransaction(offsets, earlier))
                    .isInstanceOf(CommitFailedException.class);
            producer.abortTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offsets, member.groupMetadata());
            producer.commitTransaction();
        }
        assertThat(clients.stableOffset("generations", new TopicPartition("generations", 0)))
                .isEqualTo(1);
    }

    @Test
    void aDeletedTopicHoldsNoTransactionUp() throws Exception {
        List<String> topics = List.of("stays", "goes", "shrinks");
        try (var producer = clients.transactional("deleted")) {
            producer.beginTransaction();
            for (String topic : topics) {
                clients.create(topic, 2);
                send(producer, topic, 1, "in " + topic);
            }
            clients.admin.deleteTopics(List.of("goes", "shrinks")).all().get();
            clients.create("shrinks", 1);
            producer.commitTransaction();
        }
        clients.awaitState("deleted", "CompleteCommit");
        assertThat(clients.committed("stays")).containsExactly("in stays");
        assertThat(clients.committed("shrinks")).isEmpty();
    }

    @Test
    void aTransactionCannotContinueInARecreatedTopic() throws Exception {
        clients.create("recreated", 1);
        try (var producer = clients.transactional("recreated")) {
            producer.beginTransaction();
            send(producer, "recreated", 0, "first half");
            clients.admin.deleteTopics(List.of("recreated")).all().get();
            clients.create("recreated", 1);
            assertThatThrownBy(() -> send(producer, "recreated", 0, "second half"))
                    .hasMessageContaining("earlier batches");
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
            producer.abortTransaction();

            producer.beginTransaction();
            send(producer, "recreated", 0, "whole");
            producer.commitTransaction();
        }
        clients.awaitState("recreated", "CompleteCommit");
        assertThat(clients.committed("recreated")).containsExactly("whole");
    }

    @Test
    void compactionKeepsTheLastCommittedValueOfEachKey() throws Exception {
        var configs =
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "min.cleanable.dirty.ratio",
                        "0.01",
                        "delete.retention.ms",
                        "1",
                        "segment.ms",
                        "100");
        clients.admin
                .createTopics(List.of(new NewTopic("table", 1, (short) 1).configs(configs)))
                .all()
                .get();
        String padding = " ".repeat(20_000);
        var rounds = new AtomicInteger();
        try (var producer = clients.transactional("table")) {
            producer.beginTransaction();
            send(producer, "table", 0, "once");
            producer.commitTransaction();
            await(
                    "some of it is compacted",
                    () -> {
                        String round = "" + rounds.incrementAndGet();
                        producer.beginTransaction();
                        producer.send(new ProducerRecord<>("table", "key", round + padding));
                        producer.commitTransaction();
                        producer.beginTransaction();
                        producer.send(new ProducerRecord<>("table", "once", null));
                        producer.send(new ProducerRecord<>("table", "key", "aborted" + padding))
                                .get();
                        producer.abortTransaction();
                        return rounds.get() % 20 == 0
                                && clients.committed("table").size() < rounds.get() / 2;
                    });
        }
        assertThat(clients.committed("table").stream().map(String::strip))
                .startsWith("once")
                .endsWith("" + rounds)
                .doesNotContain("aborted");
    }

    /** librdkafka keeps to version 1. kcat commits at the end of its input. */
    @Test
    void librdkafkaCommitsAndReadsWhatIsCommitted() throws Exception {
        clients.create("kcat", 1);
        Process killed = kcat("kcat", "-P", "-X", "transactional.id=kcat");
        try {
            killed.getOutputStream()
                    .write(
                            ("never committed" + " ".repeat(200) + "\n")
                                    .repeat(200)
                                    .getBytes(UTF_8));
            killed.getOutputStream().flush();
            await(
                    "it has written",
                    () -> end(new TopicPartition("kcat", 0), IsolationLevel.READ_UNCOMMITTED) > 0);
        } finally {
            killed.destroyForcibly().waitFor();
        }
        Process successor = kcat("kcat", "-P", "-X", "transactional.id=kcat");
        try (var input = successor.getOutputStream()) {
            input.write("one\ntwo\n".getBytes(UTF_8));
        }
        assertThat(said(successor)).contains("Transaction successfully committed");
        assertThat(clients.committed("kcat")).containsExactly("one", "two");
        assertThat(said(kcat("kcat", "-C", "-e", "-q", "-X", "isolation.level=read_committed")))
                .isEqualTo("one\ntwo\n");
    }

    private Process kcat(String topic, String... words) throws IOException {
        List<String> line =
                new ArrayList<>(List.of("kcat", "-b", clients.bootstrap, "-t", topic, "-m", "120"));
        line.addAll(List.of(words));
        return new ProcessBuilder(line).redirectErrorStream(true).start();
    }

    private static String said(Process process) throws Exception {
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }
}
