// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.file.StandardOpenOption.APPEND;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.Terminal;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Apache Kafka's own Connect workers and MirrorMaker 2, each in a process of its own. */
@Tag("deep")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ConnectAndMirrorMakerTest {
    private static final String WORKER =
            """
            group.id=workers
            exactly.once.source.support=enabled
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            consumer.isolation.level=read_committed
            config.storage.topic=connect-configs
            offset.storage.topic=connect-offsets
            status.storage.topic=connect-status
            offset.flush.interval.ms=200
            session.timeout.ms=6000
            heartbeat.interval.ms=1000
            scheduled.rebalance.max.delay.ms=0
            plugin.discovery=service_load
            """;
    private static final String SOURCE =
            """
            {"connector.class": "FileStreamSource", "file": "in.txt", "topic": "lines",
             "exactly.once.support": "required", "batch.size": "50",
             "topic.creation.default.partitions": "1",
             "topic.creation.default.replication.factor": "1"}
            """;
    private static final String SINK =
            """
            {"connector.class": "FileStreamSink", "file": "out.txt", "topics": "lines"}
            """;
    private static final String MIRROR =
            """
            clusters=kafka, mortise
            kafka->mortise.enabled=true
            mortise->kafka.enabled=true
            mortise.exactly.once.source.support=enabled
            dedicated.mode.enable.internal.rest=true
            listeners=http://127.0.0.1:0
            sync.group.offsets.enabled=true
            sync.group.offsets.interval.seconds=1
            emit.checkpoints.interval.seconds=1
            refresh.topics.interval.seconds=5
            refresh.groups.interval.seconds=5
            offset.lag.max=0
            replication.factor=1
            checkpoints.topic.replication.factor=1
            heartbeats.topic.replication.factor=1
            offset-syncs.topic.replication.factor=1
            offset.storage.replication.factor=1
            status.storage.replication.factor=1
            config.storage.replication.factor=1
            plugin.discovery=service_load
            """;
    private static final String GUIDE = "docs/kafka/mirror-maker.md";
    private static final int MIRRORED = 500;

    @TempDir Path folder;

    private final List<Process> processes = new ArrayList<>();
    private KafkaBroker broker;

    @BeforeEach
    void start() throws Exception {
        // Connect asks for three replicas of its own topics, unless it is told otherwise.
        String config = "plugins: {protocol-kafka: {accept.any.replication.factor: true}}";
        broker = new KafkaBroker(folder.resolve("data"), config);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        broker.close();
    }

    @Test
    void aSourceWritesEachLineOnceThoughItsWorkerIsKilledAndAnotherTakesOver() throws Exception {
        List<String> lines = numbered("line ", 60_000);
        Files.write(folder.resolve("in.txt"), lines.subList(0, 50_000));
        int first = FreePorts.next();
        Process killed = worker(first);
        await(() -> rest(first, "PUT", "source/config", SOURCE).contains("\"tasks\""));
        try (var consumer =
                broker.consumer("group.id", "first", "isolation.level", "read_committed")) {
            await(() -> consumer.listTopics().containsKey("lines"));
            consumer.subscribe(List.of("lines"));
            assertThat(KafkaBroker.poll(consumer, 1)).isNotEmpty();
            killed.destroyForcibly().waitFor();
        }
        Files.write(folder.resolve("in.txt"), lines.subList(50_000, 60_000), APPEND);
        Path out = Files.write(folder.resolve("out.txt"), List.of());

        int second = FreePorts.next();
        worker(second);
        await(() -> rest(second, "PUT", "sink/config", SINK).contains("\"tasks\""));
        await(() -> Files.readString(out).endsWith(lines.getLast() + "\n"));

        assertThat(Files.readAllLines(out)).isEqualTo(lines);
        assertThat(Stored.values(broker.bootstrap(), "lines", "read_committed")).isEqualTo(lines);
        long size = Files.size(folder.resolve("in.txt"));
        await(() -> rest(second, "GET", "source/offsets", "").contains("\"position\":" + size));
        assertThat(rest(second, "GET", "source/status", ""))
                .doesNotContain("FAILED")
                .contains("RUNNING");
    }

    @Test
    void recordsConfigsAndOffsetsOfGroupsAreMirroredFromAndToApacheKafka() throws Exception {
        try (var kafka = new ApacheKafka()) {
            fill(kafka.bootstrap());
            fill(broker.bootstrap());
            String config =
                    MIRROR
                            + "kafka.bootstrap.servers=%s%nmortise.bootstrap.servers=%s"
                                    .formatted(kafka.bootstrap(), broker.bootstrap());
            run("org.apache.kafka.connect.mirror.MirrorMaker", config);

            assertMirrored(broker.bootstrap(), "kafka.orders");
            assertMirrored(kafka.bootstrap(), "mortise.orders");
        }
    }

    @Test
    void theStepsOfTheGuideLoseNoRecordAndExposeNoAbortedOne() throws Exception {
        broker.close();
        broker =
                new KafkaBroker(
                        folder.resolve("moved"),
                        Terminal.blocks(GUIDE, "yaml").getFirst()
                                + "logs: {retentionCheckSeconds: 1}");
        var orders = new TopicPartition("orders", 0);
        try (var kafka = new ApacheKafka(FreePorts.next(), "log.retention.hours=2160");
                Admin old =
                        Admin.create(
                                Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()));
                Admin moved =
                        Admin.create(
                                Map.<String, Object>of("bootstrap.servers", broker.bootstrap()))) {
            old.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
            writeOldTransactions(kafka.bootstrap());
            List<String> committed = Stored.values(kafka.bootstrap(), "orders", "read_committed");
            commit(old, orders, 10);

            run(
                    "org.apache.kafka.connect.mirror.MirrorMaker",
                    Terminal.blocks(GUIDE, "properties")
                                    .getFirst()
                                    .replace("kafka.example.com:9092", kafka.bootstrap())
                                    .replace("mortise.example.com:9092", broker.bootstrap())
                            + "plugin.discovery=service_load");
            await(() -> moved.listTopics().names().get().contains("orders"));
            await(
                    () ->
                            Stored.values(broker.bootstrap(), "orders", "read_committed")
                                    .contains(committed.getLast()));
            // The group has read three transactions with their markers, of which one is aborted.
            commit(old, orders, 3 * (MIRRORED + 1));
            await(() -> committedOffset(moved, orders) > MIRRORED);

            assertThat(committedOffset(moved, orders)).isLessThanOrEqualTo(2 * MIRRORED);
            assertThat(Stored.values(broker.bootstrap(), "orders", "read_uncommitted"))
                    .hasSize(3 * MIRRORED)
                    .isEqualTo(committed);
        }
    }

    /** Writes five transactions of 20 days ago, and aborts the second and the fourth. */
    private static void writeOldTransactions(String bootstrap) {
        long timestamp = System.currentTimeMillis() - TimeUnit.DAYS.toMillis(20);
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", bootstrap, "transactional.id", "payer"),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.initTransactions();
            for (int i = 0; i < 5; i++) {
                producer.beginTransaction();
                for (String value : numbered(i + "-", MIRRORED)) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>("orders", 0, timestamp, null, value));
                }
                producer.flush();
                if (i % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
    }

    private static void commit(Admin admin, TopicPartition partition, long offset)
            throws Exception {
        admin.alterConsumerGroupOffsets("billing", Map.of(partition, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static long committedOffset(Admin admin, TopicPartition partition) throws Exception {
        OffsetAndMetadata found =
                admin.listConsumerGroupOffsets("billing")
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(partition);
        return found == null ? -1 : found.offset();
    }

    /** A topic with a config and records, and a group that has read them all. */
    private static void fill(String bootstrap) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap);
        try (Admin admin = Admin.create(config);
                var producer =
                        new KafkaProducer<>(
                                config, new StringSerializer(), new StringSerializer())) {
            var topic =
                    new NewTopic("orders", 2, (short) 1)
                            .configs(Map.of("retention.ms", "123456789"));
            admin.createTopics(List.of(topic)).all().get();
            for (String value : numbered("order ", MIRRORED)) {
                producer.send(new ProducerRecord<>("orders", 1, null, value)).get();
            }
            var read = Map.of(new TopicPartition("orders", 1), new OffsetAndMetadata(MIRRORED));
            admin.alterConsumerGroupOffsets("billing", read).all().get();
        }
    }

    private void assertMirrored(String bootstrap, String topic) throws Exception {
        await(() -> Stored.values(bootstrap, topic, "read_committed").size() >= MIRRORED);
        assertThat(Stored.values(bootstrap, topic, "read_committed"))
                .isEqualTo(numbered("order ", MIRRORED));
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            var configs = admin.describeConfigs(List.of(resource)).all().get().get(resource);
            assertThat(configs.get("retention.ms").value()).isEqualTo("123456789");
            var mirrored = new TopicPartition(topic, 1);
            // A translated offset may lag, but must not pass over records.
            long end =
                    admin.listOffsets(Map.of(mirrored, OffsetSpec.latest()))
                            .all()
                            .get()
                            .get(mirrored)
                            .offset();
            await(() -> committedOffset(admin, mirrored) > 0);
            assertThat(committedOffset(admin, mirrored)).isLessThanOrEqualTo(end);
        }
    }

    private static List<String> numbered(String beginning, int count) {
        return IntStream.range(0, count).mapToObj(i -> beginning + i).toList();
    }

    private Process worker(int port) throws Exception {
        return run(
                "org.apache.kafka.connect.cli.ConnectDistributed",
                WORKER
                        + "bootstrap.servers=%s%nlisteners=http://127.0.0.1:%d"
                                .formatted(broker.bootstrap(), port));
    }

    private Process run(String mainClass, String properties) throws Exception {
        Path own = Files.createTempDirectory(folder, "process");
        ConnectorArchive.drop("connect-file", own);
        ConnectorArchive.drop("connect-mirror", own);
        Path libraries = ApacheKafka.libraries();
        var classPath = new StringJoiner(File.pathSeparator).add(libraries + "/*");
        try (Stream<Path> dropped = Files.list(own)) {
            dropped.forEach(jars -> classPath.add(jars + "/*"));
        }
        String logging = "-Dlog4j2.configurationFile=" + libraries.resolve("log4j2.properties");
        Path file = Files.writeString(own.resolve("properties"), properties);
        processes.add(
                new ProcessBuilder(
                                JavaCommand.of(
                                        classPath.toString(), logging, mainClass, file.toString()))
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
                        .start());
        return processes.getLast();
    }

    private void await(Callable<Boolean> condition) throws Exception {
        try {
            TransactionClients.await("Connect has done it", condition);
        } catch (AssertionError late) {
            throw new AssertionError(Files.readString(folder.resolve("log")), late);
        }
    }

    /** What a worker says of a connector; nothing while it does not listen. */
    private static String rest(int port, String method, String path, String body)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + port + "/connectors/" + path))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body));
        try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
        } catch (ConnectException notYet) {
            return "";
        }
    }
}
