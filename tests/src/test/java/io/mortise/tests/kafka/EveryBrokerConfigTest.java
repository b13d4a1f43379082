// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.tests.cluster.SingleNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Every broker config that DescribeConfigs lists is true of the broker, is marked read-only, and
 * setting it is refused with what to do instead.
 */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EveryBrokerConfigTest {
    /** None is the value that holds without it. */
    private static final Map<String, String> TOPIC_DEFAULTS =
            Map.ofEntries(
                    Map.entry("cleanup.policy", "compact"),
                    Map.entry("compression.type", "lz4"),
                    Map.entry("delete.retention.ms", "11"),
                    Map.entry("max.compaction.lag.ms", "13"),
                    Map.entry("max.message.bytes", "2000000"),
                    Map.entry("message.timestamp.after.max.ms", "17"),
                    Map.entry("message.timestamp.before.max.ms", "19"),
                    Map.entry("message.timestamp.type", "LogAppendTime"),
                    Map.entry("min.cleanable.dirty.ratio", "0.25"),
                    Map.entry("min.compaction.lag.ms", "7"),
                    Map.entry("min.insync.replicas", "2"),
                    Map.entry("retention.bytes", "23"),
                    Map.entry("retention.ms", "29"),
                    Map.entry("segment.bytes", "3000000"),
                    Map.entry("segment.ms", "31"),
                    Map.entry("unclean.leader.election.enable", "true"));

    private KafkaBroker broker;
    private Admin admin;
    private ConfigWalk walk;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        String defaults =
                TOPIC_DEFAULTS.entrySet().stream()
                        .map(it -> it.getKey() + ": " + it.getValue())
                        .collect(Collectors.joining(", "));
        String settings =
                """
                topics:
                  defaults: {partitions: 3, %s}
                plugins:
                  protocol-kafka: {auto.create.topics: false, groups.partitions: 2, request.max.bytes: 5000000}
                """
                        .formatted(defaults);
        broker = new KafkaBroker(data, settings);
        admin = broker.admin();
        walk = new ConfigWalk(admin, ConfigResource.Type.BROKER);
        create("plain");
        admin.listConsumerGroupOffsets("any").all().get(); // begins the topic of offsets
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    @TestFactory
    @SingleNode("It expects one broker or one replica")
    List<DynamicTest> eachIsTrueAndReadOnly() throws Exception {
        addNode();
        addTopicDefaults();
        addSettings();
        return walk.tests("0");
    }

    private void addNode() {
        Callable<?> id = () -> admin.describeCluster().nodes().get().iterator().next().id();
        is("broker.id", id, "mortise.yaml");
        is("node.id", id, "mortise.yaml");
        is("advertised.listeners", () -> "KAFKA://" + broker.bootstrap(), "mortise.yaml");
        is(
                "log.dirs",
                () ->
                        admin
                                .describeLogDirs(List.of(0))
                                .allDescriptions()
                                .get()
                                .get(0)
                                .keySet()
                                .stream()
                                .sorted()
                                .collect(Collectors.joining(",")),
                "mortise.yaml");
        is("delete.topic.enable", this::deletes, "mortise.yaml");
        is("default.replication.factor", () -> replicas("plain"), "one replica");
        is("offsets.topic.replication.factor", () -> replicas("__consumer_offsets"), "one replica");
    }

    private void addTopicDefaults() {
        var topics = new ConfigWalk(admin, ConfigResource.Type.TOPIC);
        is(
                "num.partitions",
                () -> topic("plain").partitions().size(),
                "topics.defaults.partitions");
        TOPIC_DEFAULTS.forEach(
                (config, value) ->
                        is(
                                ServerTopicConfigSynonyms.serverSynonym(config),
                                () -> {
                                    assertThat(topics.describe("plain").get(config).value())
                                            .isEqualTo(value);
                                    return value;
                                },
                                "set " + config + " on a topic"));
    }

    /** Those with Kafka's names are the descriptor's; the tests of their features set them. */
    private void addSettings() throws Exception {
        is("auto.create.topics.enable", this::createsByUse, "set auto.create.topics under");
        is(
                "offsets.topic.num.partitions",
                () -> topic("__consumer_offsets").partitions().size(),
                "set groups.partitions under");
        is("socket.request.max.bytes", () -> 5_000_000, "set request.max.bytes under");
        Path descriptor =
                Path.of(
                        System.getProperty("mortise.root"),
                        "plugins/protocol-kafka/src/main/resources/META-INF/mortise/plugin.json");
        var listed = walk.describe("0");
        for (var setting :
                new ObjectMapper().readTree(descriptor.toFile()).get("config").properties()) {
            String name = setting.getKey();
            if (listed.get(name) != null) {
                is(
                        name,
                        () -> setting.getValue().get("default").asText(),
                        "set " + name + " under");
            }
        }
    }

    private void is(String config, Callable<?> truth, String advice) {
        walk.add(
                config,
                listed -> {
                    assertThat(listed.value()).isEqualTo(truth.call().toString());
                    assertThat(listed.isReadOnly()).isTrue();
                    assertThatThrownBy(() -> walk.set("0", config, "1"))
                            .hasCauseInstanceOf(InvalidRequestException.class)
                            .hasMessageContainingAll(config, advice);
                });
    }

    private void create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Optional.empty(), Optional.empty())))
                .all()
                .get();
    }

    private TopicDescription topic(String name) throws Exception {
        return admin.describeTopics(List.of(name)).allTopicNames().get().get(name);
    }

    private int replicas(String topic) throws Exception {
        return topic(topic).partitions().getFirst().replicas().size();
    }

    private boolean deletes() throws Exception {
        create("doomed");
        admin.deleteTopics(List.of("doomed")).all().get();
        return !admin.listTopics().names().get().contains("doomed");
    }

    private boolean createsByUse() throws Exception {
        try (var consumer = broker.consumer()) {
            return !consumer.partitionsFor("used").isEmpty();
        }
    }
}
