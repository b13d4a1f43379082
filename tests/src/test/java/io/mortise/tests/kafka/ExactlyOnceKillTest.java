// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.TransactionClients.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Kafka's own exactly-once programs, unchanged, while the broker's process is killed. A {@link
 * CompactionRun} waits beside them, since they take as long as it does.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
@Tag("no-rerun")
class ExactlyOnceKillTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final List<String> WORDS =
            List.of("all", "streams", "lead", "to", "kafka", "or", "mortise");
    private static final int TRANSACTION_SIZE = 200;
    private static final Pattern COPIED_SOME = Pattern.compile("totalProcessed.:[1-9]");

    private Path home;
    private int port;
    private int processes;
    private JavaProcess broker;
    private TransactionClients clients;
    private CompactionRun compaction;

    /** The broker's process: data directory and Kafka's port. */
    static final class Broker {
        private Broker() {}

        public static void main(String[] arguments) throws Exception {
            EmbeddedBroker.builder(Path.of(arguments[0]))
                    .plugins("storage-segment", "protocol-kafka")
                    .port("kafka", Integer.parseInt(arguments[1]))
                    .start();
            System.out.println("serving");
            Thread.sleep(Long.MAX_VALUE);
        }
    }

    @BeforeAll
    void start(@TempDir Path directory, @TempDir Path ofCompaction) throws Exception {
        compaction = new CompactionRun(ofCompaction);
        home = directory;
        port = FreePorts.next();
        startBroker();
        clients =
                new TransactionClients(
                        "127.0.0.1:" + port, Map.of("reconnect.backoff.max.ms", 100));
    }

    @AfterAll
    void stop() {
        compaction.close();
        broker.close();
        clients.close();
    }

    private void startBroker() throws Exception {
        broker = run(List.of(), Broker.class.getName(), home.resolve("data").toString(), "" + port);
        awaitOf(broker, "the broker serves", () -> broker.output().contains("serving"));
    }

    private void killBroker() throws Exception {
        broker.close();
        assertThat(broker.output()).doesNotContain("SEVERE");
        startBroker();
    }

    private JavaProcess run(List<Path> first, String mainClass, String... arguments)
            throws IOException {
        return new JavaProcess(
                home.resolve("process-" + processes++ + ".log"), first, mainClass, arguments);
    }

    /** Waits for what a process brings about, and shows its output if it does not. */
    private static void awaitOf(JavaProcess process, String what, Callable<Boolean> condition)
            throws Exception {
        try {
            await(
                    what,
                    () -> {
                        boolean alive = process.alive();
                        boolean reached = condition.call();
                        assertThat(reached || alive).as("the process runs until " + what).isTrue();
                        return reached;
                    });
        } catch (AssertionError e) {
            throw new AssertionError(process.tail(), e);
        }
    }

    /** The demo sends each new count on, so a word's counts have to be 1, 2, 3 and so on. */
    @Test
    void streamsCountsEachWordOnce() throws Exception {
        clients.create("streams-plaintext-input", 2);
        clients.create("streams-wordcount-output", 2);
        Map<String, Long> counts = new HashMap<>();
        try (var streams = wordCount();
                var lines = clients.producer(Map.of("delivery.timeout.ms", 600_000));
                var output =
                        clients.reader(
                                "streams-wordcount-output", new LongDeserializer(), Map.of())) {
            Function<Long, Callable<Boolean>> counted =
                    least ->
                            () -> {
                                for (var count : output.poll(Duration.ofMillis(20))) {
                                    assertThat(count.value())
                                            .as(count.key())
                                            .isEqualTo(counts.merge(count.key(), 1L, Long::sum));
                                }
                                return WORDS.stream()
                                        .allMatch(it -> counts.getOrDefault(it, 0L) >= least);
                            };
            long sent = sendLines(lines, 100);
            awaitOf(streams, "the first lines are counted", counted.apply(sent));
            for (int kill = 0; kill < (DEEP ? 10 : 1); kill++) {
                long before = sent;
                sent += sendLines(lines, 3000);
                awaitOf(streams, "it is in the middle of them", counted.apply(before + 1));
                killBroker();
            }
            sent += sendLines(lines, 1);
            awaitOf(streams, "all lines are counted", counted.apply(sent));
            assertThat(counts.values()).containsOnly(sent);
        }
    }

    private JavaProcess wordCount() throws IOException {
        Path settings =
                Files.writeString(
                        home.resolve("streams.properties"),
                        """
                        bootstrap.servers=%s
                        processing.guarantee=exactly_once_v2
                        reconnect.backoff.max.ms=100
                        state.dir=%s
                        """
                                .formatted(clients.bootstrap, home.resolve("streams")));
        Path itsRocksDb = Path.of("target", "streams-rocksdb", "rocksdbjni.jar").toAbsolutePath();
        assertThat(itsRocksDb).exists();
        return run(
                List.of(itsRocksDb),
                "org.apache.kafka.streams.examples.wordcount.WordCountDemo",
                settings.toString());
    }

    private static long sendLines(KafkaProducer<String, String> producer, int count)
            throws Exception {
        var line =
                new ProducerRecord<String, String>(
                        "streams-plaintext-input", String.join(" ", WORDS));
        List<Future<?>> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sent.add(producer.send(line));
        }
        for (Future<?> one : sent) {
            one.get();
        }
        return count;
    }

    @Test
    void theCopierCopiesEachRecordOnce() throws Exception {
        clients.create("copy", 3);
        List<String> records = copy("copy", DEEP ? 200 : 20, DEEP ? 10 : 3);
        assertThat(sorted(clients.committed("copy"))).isEqualTo(records);
    }

    @Test
    @Tag("deep")
    void aTopicWithADelayGetsEachRecordOnceAndInOrder() throws Exception {
        var topic =
                new NewTopic("later", 1, (short) 1).configs(Map.of("delivery.delay.ms", "2000"));
        clients.admin.createTopics(List.of(topic)).all().get();
        List<String> records = new ArrayList<>(copy("later", 40, 6));
        clients.admin.fenceProducers(List.of("later")).all().get(); // its last one is complete
        try (var producer = clients.producer(Map.of())) {
            TransactionClients.send(producer, "later", 0, "last");
            records.add("last");
        }
        await("all are due", () -> clients.committed("later").contains("last"));
        assertThat(clients.committed("later")).isEqualTo(records);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void logCompactionTesterFindsTheLastValueOfEveryKey() throws Exception {
        compaction.verify();
    }

    /**
     * Has the copier copy numbers into a topic, while it and the broker are killed in turn. It
     * aborts a third of its transactions at random, and copies those again. Its group and its
     * transactional id are named as the topic.
     */
    private List<String> copy(String topic, int transactions, int lives) throws Exception {
        List<String> records =
                IntStream.range(0, transactions * TRANSACTION_SIZE)
                        .mapToObj(it -> "" + it)
                        .toList();
        var original = new TopicPartition("original-of-" + topic, 0);
        clients.create(original.topic(), 1);
        try (var producer = clients.producer(Map.of())) {
            records.forEach(it -> producer.send(new ProducerRecord<>(original.topic(), it, it)));
        }
        for (int life = 1; life < lives; life++) {
            try (var copier = copier(original.topic(), topic, records.size() / lives)) {
                awaitOf(
                        copier,
                        "it has copied some",
                        () -> COPIED_SOME.matcher(copier.output()).find());
                if (life % 2 == 1) { // otherwise it is the copier that is killed
                    killBroker();
                    await("it has copied its share", () -> !copier.alive());
                }
            }
            // The next one asks for its offsets first, and would wait for the time-out.
            clients.admin.fenceProducers(List.of(topic)).all().get();
        }
        try (var copier = copier(original.topic(), topic, records.size())) {
            await("the copier ends", () -> !copier.alive());
            assertThat(clients.stableOffset(topic, original))
                    .as(copier.tail())
                    .isEqualTo(records.size());
        }
        return records;
    }

    private static List<String> sorted(List<String> numbers) {
        return numbers.stream().sorted(Comparator.comparingInt(Integer::parseInt)).toList();
    }

    private JavaProcess copier(String from, String to, int most) throws IOException {
        String options =
                """
                --broker-list %s --input-topic %s --input-partition 0 --output-topic %s
                --consumer-group %s --transactional-id %s --enable-random-aborts
                --transaction-size %d --max-messages %d
                """
                        .formatted(clients.bootstrap, from, to, to, to, TRANSACTION_SIZE, most);
        return run(
                List.of(),
                "org.apache.kafka.tools.TransactionalMessageCopier",
                options.strip().split("\\s", -1));
    }
}
