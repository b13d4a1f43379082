// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.ShareClients.counted;
import static io.mortise.tests.kafka.ShareClients.poll;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.tools.consumer.ConsoleShareConsumer;
import org.apache.kafka.tools.consumer.group.ShareGroupCommand;
import org.apache.kafka.tools.streams.StreamsGroupCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Kafka's tools for share groups and streams groups, and a Streams application of KIP-1071. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(240)
class ShareAndStreamsToolsTest {
    private KafkaBroker broker;
    private ShareClients clients;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data, ShareClients.CONFIG);
        clients = new ShareClients(broker.broker().port("kafka"));
    }

    @AfterAll
    void stop() {
        clients.close();
        broker.close();
    }

    private static String consume(ShareClients clients, int records) {
        Exit.setShutdownHookAdder((_, _) -> {});
        try {
            return new AdminTool(ConsoleShareConsumer::main, clients.bootstrap)
                    .run(
                            "--topic jobs --group jobs --command-property fetch.max.wait.ms=50"
                                    + " --timeout-ms 60000 --formatter-property print.offset=true"
                                    + " --formatter-property print.delivery=true --max-messages "
                                    + records);
        } finally {
            Exit.resetShutdownHookAdder();
        }
    }

    @Test
    void aShareGroupIsReadDescribedResetAndDeleted() throws Exception {
        var tool = new AdminTool(ShareGroupCommand::main, clients.bootstrap);
        clients.prepare("jobs", 1);
        clients.produce("jobs", 0, 3);
        assertThat(consume(clients, 3)).contains("Offset:0 Delivery:1 0", "Offset:2 Delivery:1 2");
        clients.produce("jobs", 3, 5);
        assertThat(tool.run("--list --state")).contains("jobs Empty");
        assertThat(tool.run("--describe --group jobs")).contains("jobs jobs 0 3 2");
        tool.run("--reset-offsets --group jobs --topic jobs --to-earliest --execute");
        assertThat(tool.run("--describe --group jobs --offsets")).contains("jobs jobs 0 0 5");
        try (var member = clients.member("jobs", "client.id", "worker")) {
            assertThat(counted(poll(member, 5))).startsWith("0x1");
            assertThat(tool.run("--describe --group jobs --members")).contains("worker", "jobs:0");
            assertThat(tool.run("--describe --group jobs --state")).contains("Stable 1");
            assertThat(tool.attempt("--delete --group jobs").printed()).contains("is not EMPTY");
        }
        assertThat(tool.run("--delete-offsets --group jobs --topic jobs"))
                .contains("jobs Successful");
        assertThat(clients.standing("jobs")).isEmpty();
        assertThat(consume(clients, 5)).contains("Offset:0 Delivery:1 0");
        assertThat(tool.run("--delete --group jobs")).contains("was successful");
        assertThat(tool.run("--list")).doesNotContain("jobs");
        assertThat(consume(clients, 5))
                .as("a new group of that name")
                .contains("Offset:0 Delivery:1 0");
    }

    /** Deep, because members wait for heartbeats of 5 s. */
    @Test
    @Tag("deep")
    void aBrokerAndAGroupWithoutSettingsServeTheConsoleConsumer(@TempDir Path data)
            throws Exception {
        try (var plain = new KafkaBroker(data);
                var its = new ShareClients(plain.broker().port("kafka"))) {
            its.admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1))).all().get();
            its.produce("jobs", 0, 1);
            var consumed = CompletableFuture.supplyAsync(() -> consume(its, 2));
            its.awaitStanding("jobs", "jobs-0 at 1 lag 0");
            its.produce("jobs", 1, 3);
            assertThat(consumed.get()).contains("Offset:1 Delivery:1 1", "Offset:2 Delivery:1 2");
        }
    }

    @Test
    void aStreamsApplicationGetsItsInternalTopicsAndTasksFromTheBroker(@TempDir Path state)
            throws Exception {
        var tool = new AdminTool(StreamsGroupCommand::main, clients.bootstrap);
        clients.admin
                .createTopics(
                        List.of(
                                new NewTopic("numbers", 2, (short) 1),
                                new NewTopic("lengths", 1, (short) 1)))
                .all()
                .get();
        clients.configure("digits", "streams.assignment.interval.ms=0");
        clients.produce("numbers", 0, 25);
        try (var application = digitCounts("digits", state);
                var consumer = broker.consumer("isolation.level", "read_committed")) {
            application.start();
            consumer.assign(List.of(new TopicPartition("lengths", 0)));
            Map<String, String> counts = new HashMap<>();
            Await.until(
                    "the counts",
                    () -> {
                        consumer.poll(Duration.ofMillis(50))
                                .forEach(it -> counts.put(it.key(), it.value()));
                        return counts.equals(Map.of("1", "10", "2", "15"));
                    });
            assertThat(tool.run("--list --state")).contains("digits Stable");
            assertThat(tool.run("--describe --group digits --members"))
                    .contains("ACTIVE: 0:[0,1]; 1:[0,1]");
            assertThat(tool.run("--describe --group digits"))
                    .contains("digits numbers 0 ", "digits numbers 1 ");
        }
        var changelog = new ConfigResource(ConfigResource.Type.TOPIC, "digits-counts-changelog");
        assertThat(
                        clients.admin
                                .describeConfigs(List.of(changelog))
                                .all()
                                .get()
                                .get(changelog)
                                .get("cleanup.policy")
                                .value())
                .isEqualTo("compact");
        Await.until(
                "the member has left", () -> tool.run("--list --state").contains("digits Empty"));
        assertThat(committed("digits")).isEqualTo(25);
        tool.run("--reset-offsets --group digits --input-topic numbers --to-earliest --execute");
        assertThat(committed("digits")).isZero();
        assertThat(tool.run("--delete --group digits --delete-all-internal-topics"))
                .contains("was successful");
        assertThat(clients.admin.listTopics().names().get())
                .noneMatch(it -> it.startsWith("digits-"));
    }

    /** Streams asks for the lag while a fetch waits, and stops a task whose lag is -1. */
    @Test
    void anEndOffsetIsNeverOlderThanTheFetchBeforeIt() throws Exception {
        clients.prepare("lag", 1);
        var partition = new TopicPartition("lag", 0);
        try (var consumer = broker.consumer("fetch.max.wait.ms", 20_000)) {
            consumer.assign(List.of(partition));
            consumer.position(partition);
            consumer.poll(Duration.ofMillis(200));
            var produced =
                    CompletableFuture.runAsync(
                            () -> clients.produce("lag", 0, 1),
                            CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS));
            assertThat(consumer.endOffsets(List.of(partition))).containsEntry(partition, 1L);
            produced.get();
        }
    }

    @Test
    void aPatternSubscriptionReadsATopicThatIsCreatedLater(@TempDir Path state) throws Exception {
        clients.prepare("fixed", 1);
        clients.prepare("sensor-a", 1);
        var seen = new LinkedBlockingQueue<String>();
        var strings = Consumed.with(Serdes.String(), Serdes.String());
        var builder = new StreamsBuilder();
        builder.stream("fixed", strings).foreach((_, value) -> seen.add(value));
        builder.stream(Pattern.compile("sensor-.*"), strings)
                .foreach((_, value) -> seen.add(value));
        var config = new Properties();
        config.putAll(
                clients.config(
                        "application.id",
                        "sensors",
                        "state.dir",
                        state.toString(),
                        "metadata.max.age.ms",
                        200,
                        "fetch.max.wait.ms",
                        100));
        try (var application = new KafkaStreams(builder.build(), config)) {
            application.start();
            clients.produce("sensor-a", 0, 1);
            assertThat(seen.take()).isEqualTo("0");
            clients.prepare("sensor-b", 1);
            clients.produce("sensor-b", 1, 2);
            assertThat(seen.take()).isEqualTo("1");
        }
    }

    /** The sum of a group's offsets in its input. */
    private long committed(String group) throws Exception {
        return clients
                .admin
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .entrySet()
                .stream()
                .filter(it -> it.getKey().topic().equals("numbers"))
                .mapToLong(it -> it.getValue().offset())
                .sum();
    }

    /** Counts numbers by how many digits they have. */
    private KafkaStreams digitCounts(String id, Path state) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("numbers", Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy(
                        (_, value) -> Integer.toString(value.length()),
                        Grouped.with(Serdes.String(), Serdes.String()))
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to("lengths", Produced.with(Serdes.String(), Serdes.String()));
        Properties config = new Properties();
        config.putAll(
                clients.config(
                        "application.id",
                        id,
                        "processing.guarantee",
                        "exactly_once_v2",
                        "group.protocol",
                        "streams",
                        "state.dir",
                        state.toString(),
                        "commit.interval.ms",
                        100));
        return new KafkaStreams(builder.build(), config);
    }
}
