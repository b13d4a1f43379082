// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.SharedFixture;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Features whose behaviour differs in a cluster, on one cluster that fails over cleanly. */
@Tag("system")
@Tag("no-rerun")
class ClusterFeaturesTest {
    private static EmbeddedCluster cluster;

    @RegisterExtension
    static final SharedFixture FIXTURE =
            new SharedFixture(ClusterFeaturesTest::start, ClusterFeaturesTest::stop);

    private static void start(Path folder) throws Exception {
        cluster = new EmbeddedCluster(folder, "").start();
    }

    private static void stop() {
        cluster.close();
    }

    @Test
    void kafkaDescribesAllNodesAndTheSameClusterAfterAFailover() throws Exception {
        cluster.awaitInSync();
        String clusterId;
        int epoch;
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(new NewTopic("described", 1, (short) 1))).all().get();
            clusterId = admin.describeCluster().clusterId().get();
            epoch = cluster.partition("described").leaderEpoch();
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::id)
                    .containsExactlyInAnyOrder(0, 1, 2);
            TopicPartitionInfo partition = describe(admin, "described");
            assertThat(partition.leader().id()).isEqualTo(cluster.awaitActive());
            assertThat(partition.replicas()).extracting(Node::id).containsExactly(0, 1, 2);
            assertThat(partition.isr()).extracting(Node::id).containsExactly(0, 1, 2);
            assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters()).hasSize(3);
            admin.alterConsumerGroupOffsets(
                            "listed",
                            Map.of(new TopicPartition("described", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }

        int stopped = cluster.awaitActive();
        cluster.stop(stopped);
        Await.until(
                "two replicas in sync",
                () -> cluster.active().broker().replicas().inSync().size() == 2);
        try (Admin admin = cluster.admin()) {
            assertThat(admin.describeCluster().clusterId().get()).isEqualTo(clusterId);
            assertThat(admin.describeCluster().nodes().get())
                    .as("a node that is down may lead next")
                    .hasSize(3);
            assertThat(describe(admin, "described").isr())
                    .extracting(Node::id)
                    .hasSize(2)
                    .doesNotContain(stopped);
            assertThat(admin.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .contains("listed");
            assertThat(cluster.partition("described").leaderEpoch()).isGreaterThan(epoch);
        } finally {
            cluster.start(stopped);
        }
    }

    private static TopicPartitionInfo describe(Admin admin, String topic) throws Exception {
        return requireNonNull(admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic))
                .partitions()
                .getFirst();
    }

    @Test
    void replicationBeyondTheClusterAndReassignmentsAreRefused() throws Exception {
        cluster.createTopic("quorum", Map.of("min.insync.replicas", "2"));
        try (Admin admin = cluster.admin()) {
            assertThatThrownBy(
                            () ->
                                    admin.createTopics(List.of(new NewTopic("wide", 1, (short) 4)))
                                            .all()
                                            .get())
                    .hasCauseInstanceOf(InvalidReplicationFactorException.class)
                    .hasMessageContaining("cluster of 3 nodes");
            assertThatThrownBy(
                            () -> cluster.createTopic("strict", Map.of("min.insync.replicas", "3")))
                    .hasCauseInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("majority of the 3 nodes");
            var move =
                    Map.of(
                            new TopicPartition("quorum", 0),
                            Optional.of(new NewPartitionReassignment(List.of(0, 1))));
            assertThatThrownBy(() -> admin.alterPartitionReassignments(move).all().get())
                    .hasCauseInstanceOf(InvalidReplicaAssignmentException.class)
                    .hasMessageContaining("every node stores every partition");
        }
    }

    @Test
    void batchesThatSpanEntriesSurviveAFailover() throws Exception {
        cluster.createTopic("large", Map.of("max.message.bytes", Integer.toString(20 << 20)));
        var random = new Random(1);
        List<String> values =
                IntStream.of(10, 15 << 20, 10, 3 << 20, 2 << 20)
                        .mapToObj(length -> letters(random, length))
                        .toList();
        cluster.produce("large", values);

        cluster.failOver();

        // Compares hashes, so that a failure does not print megabytes.
        assertThat(
                        KafkaRead.all(cluster.bootstrap(), "large").stream()
                                .map(it -> it.value().hashCode()))
                .containsExactlyElementsOf(values.stream().map(String::hashCode).toList());
    }

    private static String letters(Random random, int length) {
        var text = new StringBuilder(length);
        random.ints(length, 'a', 'z').forEach(text::appendCodePoint);
        return text.toString();
    }

    @Test
    void memoryTopicsSurviveAFailoverAndNeverReuseAnOffset() throws Exception {
        cluster.createTopic("volatile", Map.of("storage.engine", "memory", "durability", "MEMORY"));
        cluster.produce("volatile", List.of("a", "b"));

        cluster.failOver();
        assertThat(cluster.read("volatile")).containsExactly("0=a", "1=b");

        cluster.close();
        cluster.start();
        cluster.produce("volatile", List.of("c"));
        assertThat(cluster.read("volatile")).endsWith("2=c");
    }

    @Test
    void everyReplicaFollowsAChangeOfEngineAndOfDurability() throws Exception {
        cluster.createTopic("moving", Map.of("durability", "OS"));
        cluster.produce("moving", List.of("on segment"));
        cluster.active()
                .broker()
                .topics()
                .alterConfig(
                        cluster.partition("moving").topic().id(),
                        Map.of("storage.engine", "rocksdb"))
                .toCompletableFuture()
                .get();
        cluster.produce("moving", List.of("on rocksdb"));

        cluster.failOver();

        assertThat(cluster.read("moving")).containsExactly("0=on segment", "1=on rocksdb");
        assertThat(cluster.partition("moving").generations().getLast().engine())
                .isEqualTo("rocksdb");
        var toMemory = Map.of("storage.engine", "memory", "durability", "MEMORY");
        assertThatThrownBy(
                        () ->
                                cluster.active()
                                        .broker()
                                        .topics()
                                        .alterConfig(
                                                cluster.partition("moving").topic().id(),
                                                new HashMap<>(toMemory))
                                        .toCompletableFuture()
                                        .get())
                .hasMessageContaining("cannot move to or from memory");
    }

    @Test
    void passiveNodesLeaveBindingsAndSharedGroupsAlone() throws Exception {
        try (Connection connection = cluster.amqp()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("orders", "direct", true);
            channel.queueDeclare("billing", true, false, false, null);
            channel.queueBind("billing", "orders", "paid");
        }
        Mqtt5BlockingClient member = cluster.mqtt("member");
        member.subscribeWith().topicFilter("$share/crew/jobs/#").qos(MqttQos.AT_LEAST_ONCE).send();
        member.disconnect();
        int passive = cluster.passive();
        cluster.stop(passive);
        cluster.start(passive);

        cluster.failOver();

        try (Connection connection = cluster.amqp()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("orders", "paid", null, "order".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(60_000);
            assertThat(channel.basicGet("billing", true).getBody())
                    .asString(UTF_8)
                    .isEqualTo("order");
        }
        Mqtt5BlockingClient publisher = cluster.mqtt("publisher");
        publisher
                .publishWith()
                .topic("jobs/1")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("job".getBytes(UTF_8))
                .send();
        publisher.disconnect();
        assertThat(cluster.receive("member", 1)).containsExactly("job");
    }

    @Test
    void deletingTopicsWithOffsetsDeletesTheOffsetsAndKeepsTheLeader() throws Exception {
        List<String> names = List.of("gone1", "gone2", "gone3", "gone4");
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (String name : names) {
            cluster.createTopic(name, Map.of());
            offsets.put(new TopicPartition(name, 0), new OffsetAndMetadata(7));
        }
        cluster.awaitInSync();
        long term = cluster.active().broker().metadataQuorum().term();
        try (Admin admin = cluster.admin()) {
            admin.alterConsumerGroupOffsets("readers", offsets).all().get();

            admin.deleteTopics(names).all().get();

            cluster.createTopic("gone1", Map.of());
            assertThat(
                            admin.listConsumerGroupOffsets("readers")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                    .isEmpty();
        }
        assertThat(cluster.active().broker().metadataQuorum().term()).isEqualTo(term);
    }

    @Test
    void offsetsThatOutliveTheirTopicDoNotApplyToItsSuccessor() throws Exception {
        cluster.createTopic("reborn", Map.of());
        var partition = new TopicPartition("reborn", 0);
        try (Admin admin = cluster.admin()) {
            admin.alterConsumerGroupOffsets(
                            "survivors", Map.of(partition, new OffsetAndMetadata(7)))
                    .all()
                    .get();
        }
        // The coordinator misses the deletion, as it does when its node dies at that moment.
        cluster.active().plugins().stop("protocol-kafka");
        cluster.active()
                .broker()
                .topics()
                .delete(cluster.partition("reborn").topic().id())
                .toCompletableFuture()
                .get();
        cluster.active().plugins().start("protocol-kafka");

        cluster.createTopic("reborn", Map.of());

        try (var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", cluster.bootstrap(), "group.id", "survivors"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            assertThat(consumer.committed(Set.of(partition)).get(partition)).isNull();
        }
    }

    @Test
    void peerAddressesMayChange() throws Exception {
        cluster.createTopic("moved", Map.of());
        cluster.produce("moved", List.of("before"));
        cluster.close();

        cluster.choosePeerPorts();
        cluster.start().failOver();

        cluster.produce("moved", List.of("after"));
        assertThat(cluster.read("moved")).containsExactly("0=before", "1=after");
    }

    @Test
    void commandsWorkOnEveryNode() {
        cluster.awaitInSync();
        int active = cluster.awaitActive();
        int passive = cluster.passive();

        // Each node polls the others for their roles, so its view lags.
        Await.until(
                "a status with the current roles and without warnings",
                () -> {
                    String status = cluster.command(active, "cluster status");
                    return showsInSync(status, active, "active")
                            && showsInSync(status, passive, "passive")
                            && !status.contains("warning");
                });
        Await.until(
                "the passive node is ready",
                () -> cluster.command(passive, "status").contains("ready     yes"));
        cluster.command(passive, "topic create forwarded");
        cluster.command(passive, "publish forwarded " + "x".repeat(400_000));
        assertThat(cluster.command(active, "topic list")).contains("forwarded");
        assertThat(cluster.command(passive, "consume forwarded --format value"))
                .hasSizeGreaterThan(400_000);
        assertThat(cluster.command(passive, "topic describe absent")).contains("absent");
        assertThat(cluster.command(passive, "backup create unused"))
                .contains("run the command on node " + active);
        Await.until(
                "the passive node shows the active one",
                () -> showsInSync(cluster.command(passive, "cluster status"), active, "active"));
        assertThat(cluster.command(active, "plugin uninstall storage-segment --force"))
                .contains("no node of a cluster could continue without it");
        assertThat(cluster.command(active, "plugin stop storage-memory"))
                .contains("cannot be started or stopped");
    }

    private static boolean showsInSync(String status, int node, String role) {
        return status.lines()
                .anyMatch(it -> it.matches(node + " +127.0.0.1:\\d+ +" + role + " +yes .*"));
    }

    @Test
    void aStoppedPluginStaysStoppedOnTheNextNodeUntilItIsStarted() throws Exception {
        cluster.active().plugins().stop("protocol-mqtt");
        cluster.failOver();
        assertThatThrownBy(() -> cluster.active().port("mqtt")).hasMessageContaining("no listener");

        cluster.active().plugins().start("protocol-mqtt");
        cluster.failOver();
        assertThat(cluster.active().port("mqtt")).isPositive();
    }

    @Test
    void aBackupOfTheClusterRestoresAsASingleNode(@TempDir Path restored) throws Exception {
        cluster.createTopic("saved", Map.of());
        cluster.produce("saved", List.of("kept"));
        int active = cluster.awaitActive();
        Path backup = restored.resolve("backup");
        cluster.command(active, "backup create " + backup);

        var builder = EmbeddedCluster.builder(restored.resolve("data")).config("nodeId: " + active);
        builder.restore(backup);

        try (EmbeddedBroker single = builder.start()) {
            assertThat(KafkaRead.all("127.0.0.1:" + single.port("kafka"), "saved"))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("kept");
        }
    }
}
