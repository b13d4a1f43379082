// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.ConfigWalk.await;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.tools.GroupsCommand;
import org.apache.kafka.tools.StreamsResetter;
import org.apache.kafka.tools.consumer.group.ConsumerGroupCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Apache Kafka's tools for consumer groups. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupToolsTest {
    private static final int RECORDS = 10;

    private KafkaBroker broker;
    private Admin admin;
    private AdminTool groups;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data);
        admin = broker.admin();
        groups = new AdminTool(ConsumerGroupCommand::main, broker.bootstrap());
        fill("in");
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    /** A topic of one partition whose record n has the time n seconds. */
    private void fill(String topic) throws Exception {
        var kept = Map.of("retention.ms", "-1");
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(kept))).all().get();
        try (var producer = broker.producer()) {
            for (long i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(topic, 0, i * 1_000, "k", "v"));
            }
        }
    }

    private KafkaConsumer<String, String> member(String group, String protocol) {
        var consumer =
                broker.consumer(
                        "group.id", group, "group.protocol", protocol, "client.id", "reader");
        consumer.subscribe(List.of("in"));
        assertThat(KafkaBroker.poll(consumer, RECORDS)).hasSize(RECORDS);
        consumer.commitSync();
        return consumer;
    }

    private Map<String, Long> committed(String group) throws Exception {
        Map<String, Long> offsets = new HashMap<>();
        admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, at) -> offsets.put(partition.topic(), at.offset()));
        return offsets;
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aGroupIsDescribedAndOnceItIsEmptyDeleted(String protocol) {
        String group = "--group of-" + protocol;
        try (var _ = member("of-" + protocol, protocol)) {
            assertThat(groups.run("--list --state stable")).contains("of-" + protocol);
            assertThat(new AdminTool(GroupsCommand::main, broker.bootstrap()).run("--list"))
                    .containsIgnoringCase("of-" + protocol + " " + protocol + " consumer");
            assertThat(groups.run("--describe " + group))
                    .contains(" in 0 10 10 0 ", "127.0.0.1 reader");
            assertThat(groups.run("--describe --members --verbose " + group)).contains("in:0");
            assertThat(groups.run("--describe --state " + group)).contains("Stable 1");

            assertThat(
                            groups.attempt(
                                            "--reset-offsets --all-topics --to-earliest --execute "
                                                    + group)
                                    .printed())
                    .contains("can only be reset if the group");
            assertThat(groups.attempt("--delete-offsets --topic in " + group).printed())
                    .contains("actively subscribed");
            assertThat(groups.attempt("--delete " + group).printed()).contains("not empty");
        }
        assertThat(groups.run("--delete " + group)).contains("was successful");
        assertThat(groups.run("--list")).doesNotContain("of-" + protocol);
    }

    @Test
    void offsetsAreResetInEveryWayAndDeleted() throws Exception {
        String reset = "--group moved --reset-offsets --topic in ";
        groups.run(reset + "--to-latest --execute");
        groups.run(reset + "--to-earliest --dry-run");
        assertThat(committed("moved")).containsEntry("in", 10L);
        groups.run(reset + "--shift-by -3 --execute");
        assertThat(groups.run("--describe --group moved")).contains(" in 0 7 10 3 ");
        groups.run(reset + "--to-datetime 1970-01-01T00:00:01.500Z --execute");
        assertThat(committed("moved")).containsEntry("in", 2L);
        groups.run(reset + "--to-offset 5 --execute");
        assertThat(groups.run(reset + "--to-current --export --dry-run")).contains("in,0,5");

        assertThat(groups.run("--group moved --delete-offsets --topic in")).contains("Successful");
        assertThat(committed("moved")).isEmpty();
    }

    @Test
    void aGroupIsDescribedAfterOneOfItsTopicsWasDeleted() throws Exception {
        fill("doomed");
        groups.run(
                "--group left --reset-offsets --topic in --topic doomed --to-offset 1 --execute");
        admin.deleteTopics(List.of("doomed")).all().get();

        await(() -> !committed("left").containsKey("doomed"));
        assertThat(groups.run("--describe --group left"))
                .contains(" in 0 1 10 9 ")
                .doesNotContain("doomed");
    }

    @Test
    void aStreamsApplicationIsReset() throws Exception {
        String changelog = "count-KSTREAM-AGGREGATE-STATE-STORE-0000000003-changelog";
        fill(changelog);
        member("count", "classic").close();

        new AdminTool(StreamsResetter::main, broker.bootstrap())
                .run("--application-id count --input-topics in");

        assertThat(committed("count")).containsEntry("in", 0L);
        assertThat(admin.listTopics().names().get()).contains("in").doesNotContain(changelog);
    }
}
