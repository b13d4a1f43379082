// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.ConfigWalk.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.tests.cluster.SingleNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Every group config that DescribeConfigs lists has an effect or is refused; and how group configs
 * are kept. An effect is a difference between two groups whose members do the same.
 */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EveryGroupConfigTest {
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";
    private static final String SETTINGS =
            """
            plugins:
              protocol-kafka:
                groups.partitions: 1
                group.consumer.min.session.timeout.ms: 200
                group.consumer.min.heartbeat.interval.ms: 100
                group.share.min.session.timeout.ms: 200
                group.share.min.heartbeat.interval.ms: 100
                group.streams.min.session.timeout.ms: 200
                group.streams.min.heartbeat.interval.ms: 100
                group.streams.initial.rebalance.delay.ms: 0
                group.consumer.max.session.timeout.ms: 600000
                group.share.max.session.timeout.ms: 600000
                group.streams.max.session.timeout.ms: 600000
                group.consumer.session.timeout.ms: 300000
                group.share.session.timeout.ms: 300000
                group.streams.session.timeout.ms: 300000
                group.share.max.delivery.count.limit: 20
                group.streams.max.standby.replicas: 3
            """;

    /** What becomes of a group. */
    private interface Outcome {
        Object of(String group) throws Exception;
    }

    private KafkaBroker broker;
    private Admin admin;
    private ConfigWalk walk;
    private Heartbeats members;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data, SETTINGS);
        admin = broker.admin();
        walk = new ConfigWalk(admin, ConfigResource.Type.GROUP);
        members = members(broker, admin);
        admin.createTopics(
                        List.of(
                                new NewTopic("t", 1, (short) 1),
                                new NewTopic("changelog", 1, (short) 1)))
                .all()
                .get();
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    private static Heartbeats members(KafkaBroker of, Admin itsAdmin) throws Exception {
        itsAdmin.listGroups().all().get(); // waits for the coordinator
        return new Heartbeats(of.broker().port("kafka"), "t");
    }

    @TestFactory
    List<DynamicTest> eachHasItsEffectOrIsRefused() throws Exception {
        for (String type : List.of("consumer", "share", "streams")) {
            addMembership(type);
        }
        effect(
                "streams.initial.rebalance.delay.ms",
                "600000",
                "0",
                group -> tasks(group, StreamsGroupMemberAssignment::activeTasks),
                0,
                1);
        effect(
                "streams.num.standby.replicas",
                "1",
                "0",
                group -> tasks(group, StreamsGroupMemberAssignment::standbyTasks),
                1,
                0);
        for (String config :
                List.of(
                        "share.auto.offset.reset",
                        "share.record.lock.duration.ms",
                        "share.delivery.count.limit",
                        "share.renew.acknowledge.enable",
                        "share.isolation.level",
                        "errors.deadletterqueue.topic.name",
                        "errors.deadletterqueue.copy.record.enable")) {
            walk.addShownBy(config, "kafka/ShareGroupsTest");
        }
        walk.addShownBy("share.partition.max.record.locks", "kafka/ShareSessionsTest");

        return walk.tests("any");
    }

    @Test
    void configsWithoutAnEffectOnStreamsGroupsAreRefused() {
        Map.of(
                        "streams.acceptable.recovery.lag",
                        "10",
                        "streams.assignor.name",
                        "sticky",
                        "streams.num.warmup.replicas",
                        "1",
                        "streams.rack.aware.assignment.tags",
                        "zone",
                        "streams.task.offset.interval.ms",
                        "60000")
                .forEach(
                        (config, value) ->
                                assertThatThrownBy(() -> walk.set("refused", config, value))
                                        .hasMessageContaining(config + " is not supported"));
    }

    private void addMembership(String type) {
        String heartbeat = type + ".heartbeat.interval.ms";
        effect(
                heartbeat,
                "1234",
                "4321",
                group -> members.join(type, group, "a").heartbeatMillis(),
                1234,
                4321);
        effect(
                type + ".assignment.interval.ms",
                "0",
                "15000",
                group -> {
                    int first = members.join(type, group, "a").epoch();
                    return members.join(type, group, "b").epoch() > first;
                },
                true,
                false);
        walk.add(
                type + ".session.timeout.ms",
                listed -> {
                    String brief = "brief-" + type;
                    walk.set(brief, heartbeat, "100");
                    walk.set(brief, listed.name(), "200");
                    members.join(type, "usual-" + type, "a");
                    members.join(type, brief, "a");
                    await(() -> empty(brief));
                    assertThat(empty("usual-" + type)).isFalse();
                });
    }

    private void effect(
            String config,
            String one,
            String other,
            Outcome outcome,
            Object ofOne,
            Object ofOther) {
        walk.add(
                config,
                _ -> {
                    walk.set("one-" + config, config, one);
                    walk.set("other-" + config, config, other);
                    assertThat(outcome.of("one-" + config)).isEqualTo(ofOne);
                    assertThat(outcome.of("other-" + config)).isEqualTo(ofOther);
                });
    }

    private boolean empty(String group) throws Exception {
        return admin.listGroups().all().get().stream()
                .anyMatch(
                        it ->
                                it.groupId().equals(group)
                                        && it.groupState().orElseThrow() == GroupState.EMPTY);
    }

    /** How many tasks of a kind two processes that join a streams group are to get. */
    private int tasks(String group, Function<StreamsGroupMemberAssignment, List<?>> kind)
            throws Exception {
        walk.set(group, "streams.assignment.interval.ms", "0");
        members.join("streams", group, "a");
        members.join("streams", group, "b");
        return admin.describeStreamsGroups(List.of(group)).all().get().get(group).members().stream()
                .mapToInt(member -> kind.apply(member.targetAssignment()).size())
                .sum();
    }

    @Test
    @SingleNode("It expects one broker or one replica")
    void theyOutliveARestartAndAreListedUntilTheyAreDeleted(@TempDir Path data) throws Exception {
        String group = "a/b=c\nd";
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        try (var first = new KafkaBroker(data);
                var itsAdmin = first.admin()) {
            new ConfigWalk(itsAdmin, resource.type()).set(group, HEARTBEAT, " 7000\n");
        }
        try (var second = new KafkaBroker(data);
                var itsAdmin = second.admin()) {
            var configs = new ConfigWalk(itsAdmin, resource.type());
            Heartbeats itsMembers = members(second, itsAdmin);
            assertThat(configs.describe(group).get(HEARTBEAT).source())
                    .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);
            assertThat(itsMembers.join("consumer", group, "a").heartbeatMillis()).isEqualTo(7000);
            assertThat(itsAdmin.listConfigResources().all().get())
                    .containsExactlyInAnyOrder(
                            resource,
                            new ConfigResource(ConfigResource.Type.BROKER, "0"),
                            new ConfigResource(ConfigResource.Type.TOPIC, "__consumer_offsets"));

            configs.set(group, HEARTBEAT, null);

            assertThat(itsMembers.join("consumer", group, "b").heartbeatMillis()).isEqualTo(5000);
            assertThat(itsAdmin.listConfigResources().all().get()).doesNotContain(resource);
        }
    }

    @Test
    void whatIsRefusedOrOnlyValidatedChangesNothing() throws Exception {
        assertThatThrownBy(() -> walk.set("same", HEARTBEAT, "soon"))
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll(HEARTBEAT, "soon");
        assertThatThrownBy(
                        () ->
                                walk.set(
                                        "same",
                                        "errors.deadletterqueue.topic.name",
                                        "__consumer_offsets"))
                .hasMessageContaining("does not start with __");
        assertThatThrownBy(() -> walk.set("same", "colour", "red"))
                .hasMessageContaining("Unknown group config name: colour");
        assertThatThrownBy(() -> walk.set("", HEARTBEAT, "6000"))
                .hasCauseInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> walk.set("x".repeat(1_001), HEARTBEAT, "6000"))
                .hasMessageContaining("longer than 1000 characters");
        set(admin, "same", HEARTBEAT, true).get();

        assertThat(walk.describe("same").entries()).allMatch(ConfigEntry::isDefault);
    }

    @Test
    void defaultsAndBoundsAreTheSettingsOfThePlugin() throws Exception {
        assertThat(walk.describe("bounded").get("share.session.timeout.ms").value())
                .isEqualTo("300000");
        var highest =
                Map.of(
                        "consumer.session.timeout.ms",
                        600_000,
                        "share.delivery.count.limit",
                        20,
                        "streams.num.standby.replicas",
                        3);
        for (var bound : highest.entrySet()) {
            walk.set("bounded", bound.getKey(), bound.getValue().toString());
            assertThatThrownBy(
                            () ->
                                    walk.set(
                                            "bounded",
                                            bound.getKey(),
                                            Integer.toString(bound.getValue() + 1)))
                    .hasMessageContainingAll(bound.getKey() + " must be", " " + bound.getValue());
        }
    }

    @Test
    void aRequestNamesAThousandGroupsAtMost() {
        var groups =
                IntStream.rangeClosed(0, 1_000)
                        .mapToObj(i -> new ConfigResource(ConfigResource.Type.GROUP, "g" + i))
                        .toList();

        assertThatThrownBy(() -> admin.describeConfigs(groups).all().get())
                .hasMessageContaining("at most 1000 groups");
    }

    @Test
    void changesThatComeTogetherAreAllKept() throws Exception {
        List<String> configs =
                List.of(HEARTBEAT, "share.heartbeat.interval.ms", "streams.heartbeat.interval.ms");
        try (var second = broker.admin();
                var third = broker.admin()) {
            List<Admin> admins = List.of(admin, second, third);
            List<KafkaFuture<Void>> changes = new ArrayList<>();
            for (int i = 0; i < admins.size(); i++) {
                changes.add(set(admins.get(i), "raced", configs.get(i), false));
            }
            for (var change : changes) {
                change.get();
            }
        }
        var described = walk.describe("raced");
        assertThat(configs).allMatch(config -> described.get(config).value().equals("6000"));
    }

    private static KafkaFuture<Void> set(
            Admin by, String group, String config, boolean validateOnly) {
        var change = new AlterConfigOp(new ConfigEntry(config, "6000"), AlterConfigOp.OpType.SET);
        return by.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.GROUP, group),
                                List.of(change)),
                        new AlterConfigsOptions().validateOnly(validateOnly))
                .all();
    }
}
