// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.admin.Administration;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.cluster.SingleNode;
import io.mortise.tests.login.QuickPasswords;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.tools.TopicCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rights that Kafka asks for in requests about the cluster and about groups' configs, and what
 * is audited of them.
 */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdminRightsTest {
    private static final String USERS =
            """
            users:
              - {name: root, password: root}
              - {name: alice, password: alice}
            rules:
              - {principal: "User:root", pattern: "*"}
              - {principal: "User:root", resource: CLUSTER, pattern: "*"}
              - {principal: "User:alice", pattern: "*"}
              - {principal: "User:alice", resource: GROUP, pattern: hers}
            """;

    private Path data;
    private EmbeddedBroker broker;
    private Admin root;
    private Admin alice;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        data = directory;
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .config(QuickPasswords.CONFIG)
                                .plugins("protocol-kafka", "storage-segment", "auth-builtin")
                                .users(UsersFile.read("users.yaml", USERS)));
        root = login("root");
        alice = login("alice");
        root.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
    }

    @AfterAll
    void stop() {
        root.close();
        alice.close();
        broker.close();
    }

    private Admin login(String user) {
        return Admin.create(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.port("kafka"),
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                                .formatted(user, user)));
    }

    @TestFactory
    @SingleNode("It expects one broker or one replica")
    Stream<DynamicTest> eachNeedsARuleForTheCluster() {
        var partition = new TopicPartition("t", 0);
        var here = Optional.of(new NewPartitionReassignment(List.of(0)));
        var level = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE);
        var node = new ConfigResource(ConfigResource.Type.BROKER, "0");
        var place =
                Map.of(
                        new TopicPartitionReplica("t", 0, 0),
                        data.toAbsolutePath().resolve("logs/segment").toString());
        Map<String, Function<Admin, KafkaFuture<?>>> calls =
                Map.of(
                        "electLeaders", it -> it.electLeaders(ElectionType.PREFERRED, null).all(),
                        "alterPartitionReassignments",
                                it -> it.alterPartitionReassignments(Map.of(partition, here)).all(),
                        "listPartitionReassignments",
                                it -> it.listPartitionReassignments().reassignments(),
                        "alterReplicaLogDirs", it -> it.alterReplicaLogDirs(place).all(),
                        "describeMetadataQuorum", it -> it.describeMetadataQuorum().quorumInfo(),
                        "updateFeatures",
                                it -> it.updateFeatures(Map.of("group.version", level)).all(),
                        "listConfigResources", it -> it.listConfigResources().all(),
                        "describeConfigs", it -> it.describeConfigs(List.of(node)).all(),
                        "incrementalAlterConfigs",
                                it -> it.incrementalAlterConfigs(Map.of(node, List.of())).all());
        return calls.entrySet().stream()
                .map(
                        it ->
                                DynamicTest.dynamicTest(
                                        it.getKey(), () -> isForRootAlone(it.getValue())));
    }

    private void isForRootAlone(Function<Admin, KafkaFuture<?>> call) throws Exception {
        call.apply(root).get();
        assertThatThrownBy(() -> call.apply(alice).get())
                .hasCauseInstanceOf(ClusterAuthorizationException.class);
    }

    @Test
    void topicsAreDescribedWithoutARuleForTheCluster() throws Exception {
        Path settings =
                Files.writeString(
                        data.resolve("alice.properties"),
                        """
                        security.protocol=SASL_PLAINTEXT
                        sasl.mechanism=PLAIN
                        sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=alice password=alice;
                        """);
        var topics = new AdminTool(TopicCommand::main, "127.0.0.1:" + broker.port("kafka"));

        assertThat(topics.run("--describe --command-config " + settings))
                .contains("Topic: t Partition: 0");
    }

    @Test
    void configsOfAGroupNeedARuleForItAndChangesAreAudited() throws Exception {
        String config = "consumer.session.timeout.ms";
        var groups = new ConfigWalk(alice, ConfigResource.Type.GROUP);

        groups.set("hers", config, "50000");

        assertThat(groups.describe("hers").get(config).value()).isEqualTo("50000");
        assertThatThrownBy(() -> groups.describe("theirs"))
                .hasCauseInstanceOf(GroupAuthorizationException.class);
        assertThatThrownBy(() -> groups.set("theirs", config, "50000"))
                .hasCauseInstanceOf(GroupAuthorizationException.class);
        var request =
                new Administration.Request(
                        "GET", "/api/v1/audit", Map.of(), "application/json", new byte[0]);
        byte[] audited = broker.administration().handle(request).toCompletableFuture().get().body();
        assertThat(new String(audited, StandardCharsets.UTF_8))
                .contains("group hers", "50000", "group theirs");
    }
}
