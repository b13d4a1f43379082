// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** A standby joins a cluster, follows it, and takes over from it. */
@Tag("system")
@Tag("no-rerun")
class StandbyTest {
    private static final int STANDBY = 3;

    @TempDir private Path folder;
    private EmbeddedCluster cluster;
    private final Map<Integer, UsersFile> users = new HashMap<>();

    @BeforeEach
    void start() throws Exception {
        cluster =
                new EmbeddedCluster(folder, "", this::giveUsers)
                        .with("maxRaftLogBytes: " + (16 << 20))
                        .start();
        cluster.createTopic("orders", Map.of());
        cluster.produce("orders", List.of("first"));
        cluster.startStandby(STANDBY);
        awaitStandby(STANDBY);
    }

    private void giveUsers(int id, EmbeddedBroker.Builder node) {
        if (users.containsKey(id)) {
            node.users(users.get(id));
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Waits until a standby reports that it has all that is acknowledged by now. */
    private void awaitStandby(int id) {
        long now = System.currentTimeMillis();
        Await.until(
                "node " + id + " has caught up",
                () ->
                        standby(id).path("inSync").asBoolean()
                                && standby(id).path("completeMillis").asLong() > now);
    }

    /** Returns the first standby as a node sees it. */
    private JsonNode standby(int seenBy) {
        return cluster.status(seenBy).at("/standbys/0");
    }

    private void loseSite() {
        EmbeddedCluster.NODES.forEach(cluster::stop);
    }

    private void enqueue(String... bodies) throws Exception {
        try (Connection connection = cluster.amqp()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, null);
            channel.confirmSelect();
            for (String body : bodies) {
                channel.basicPublish(
                        "", "jobs", MessageProperties.PERSISTENT_BASIC, body.getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie();
        }
    }

    private List<String> dequeue(int max) throws Exception {
        List<String> bodies = new ArrayList<>();
        try (Connection connection = cluster.amqp()) {
            Channel channel = connection.createChannel();
            for (GetResponse next;
                    bodies.size() < max && (next = channel.basicGet("jobs", false)) != null; ) {
                bodies.add(new String(next.getBody(), UTF_8));
                channel.basicAck(next.getEnvelope().getDeliveryTag(), false);
            }
            channel.close();
        }
        return bodies;
    }

    /** Publishes at QoS 2 with the packet identifier 1, which a client library would release. */
    private void publishUnreleased(char payload) throws Exception {
        try (var socket = new Socket("127.0.0.1", cluster.mqttPort(cluster.awaitActive()))) {
            String connect = "\020\015\0\4MQTT\4\0\0\0\0\1q";
            String publish = "\064\013\0\6once/1\0\1" + payload;
            socket.getOutputStream().write((connect + publish).getBytes(UTF_8));
            assertThat(socket.getInputStream().readNBytes(8)).endsWith(0x50, 2, 0, 1);
        }
    }

    @Test
    void aPromotedStandbyServesEverythingAndGrowsToThree() throws Exception {
        enqueue("done", "waiting");
        assertThat(dequeue(1)).containsExactly("done");
        Mqtt5BlockingClient device = cluster.mqtt("device");
        device.subscribeWith().topicFilter("commands/#").qos(MqttQos.AT_LEAST_ONCE).send();
        device.disconnect();
        Mqtt5BlockingClient sender = cluster.mqtt("sender");
        sender.publishWith()
                .topic("commands/1")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("open".getBytes(UTF_8))
                .send();
        sender.disconnect();
        cluster.createTopic("once", Map.of());
        publishUnreleased('a');
        cluster.failOver();
        cluster.createTopic("volatile", Map.of("storage.engine", "memory", "durability", "MEMORY"));
        int epoch = cluster.partition("orders").leaderEpoch();
        awaitStandby(STANDBY);

        assertThat(cluster.node(STANDBY).endpoints()).isEmpty();
        assertThat(cluster.active().broker().replicas().inSync()).doesNotContain(STANDBY);
        assertThat(cluster.command(STANDBY, "cluster promote --force"))
                .contains("of the first site answers");
        assertThat(cluster.command(0, "cluster promote --force")).contains("not a standby");
        loseSite();
        cluster.stop(STANDBY);
        cluster.start(STANDBY);
        Await.until("the stored lag", () -> standby(STANDBY).path("promotable").asBoolean());
        assertThat(cluster.command(STANDBY, "cluster promote"))
                .contains("acknowledged after 20", "topics in memory: volatile", "--force");
        String preview = cluster.command(STANDBY, "cluster promote --dry-run");
        String bounds = preview.substring(preview.indexOf("--confirm ")).lines().findFirst().get();
        assertThat(cluster.command(STANDBY, "cluster promote " + bounds))
                .contains("node 3 is active");

        assertThat(dequeue(10)).containsExactly("waiting");
        publishUnreleased('b'); // The first site may have released the identifier.
        publishUnreleased('b');
        assertThat(cluster.read("once")).containsExactly("0=a", "1=b");
        assertThat(cluster.receive("device", 1)).containsExactly("open");
        assertThat(cluster.partition("orders").leaderEpoch()).isGreaterThan(epoch + 1_000);
        cluster.start(4);
        cluster.start(5);
        Await.until("three members", () -> cluster.status(STANDBY).path("members").size() == 3);
        assertThat(cluster.awaitVoters(STANDBY)).containsExactly(3, 4, 5);
        cluster.produce("orders", List.of("second"));
        cluster.stop(STANDBY);
        cluster.awaitActive();
        assertThat(cluster.read("orders")).containsExactly("0=first", "1=second");
    }

    @Test
    void theFirstSiteReturnsOnlyAsAnEmptyStandby() throws Exception {
        cluster.stop(STANDBY);
        cluster.produce("orders", List.of("only at the first site"));
        loseSite();
        cluster.start(STANDBY);
        Await.until("the open standby", () -> standby(STANDBY).path("promotable").asBoolean());
        assertThat(cluster.command(STANDBY, "cluster promote --force")).contains("is active");
        cluster.produce("orders", List.of("second"));

        for (int id : List.of(0, 1)) {
            cluster.start(id);
        }
        for (int id : List.of(0, 1)) {
            assertThat(cluster.awaitRefusal(id)).contains("was promoted");
            cluster.stop(id);
        }
        cluster.loseDisk(2);
        cluster.listNodesUpTo(STANDBY);
        cluster.start(2);
        assertThat(cluster.awaitRefusal(2)).contains("Give it 'roles: [standby]'");
        cluster.stop(2);
        cluster.configure(2, "roles: [standby]");
        cluster.start(2);
        awaitStandby(2);
        assertThat(cluster.read("orders")).containsExactly("0=first", "1=second");

        cluster.member(0).recover(true);
        cluster.stop(2);
        cluster.stop(STANDBY);
        cluster.startAlone(0);
        assertThat(cluster.read("orders")).containsExactly("0=first", "1=only at the first site");
    }

    @Test
    void theFirstSiteStaysSupersededAfterASwitchBack() throws Exception {
        loseSite();
        assertThat(cluster.command(STANDBY, "cluster promote --force")).contains("is active");
        cluster.loseDisk(0);
        cluster.listNodesUpTo(STANDBY);
        cluster.startStandby(0);
        assertThat(cluster.command(0, "cluster promote --planned")).contains("node 0 is active");
        awaitStandby(STANDBY);

        cluster.start(1);
        cluster.start(2);

        assertThat(cluster.awaitRefusal(1)).contains("was promoted");
        assertThat(cluster.awaitRefusal(2)).contains("was promoted");
    }

    @Test
    void onlyOneOfTwoStandbysIsPromoted() throws Exception {
        int ahead = STANDBY + 1;
        cluster.startStandby(ahead);
        Await.until("two standbys", () -> cluster.status(STANDBY).path("standbys").size() == 2);
        cluster.stop(STANDBY);
        cluster.produce("orders", List.of("second"));
        long now = System.currentTimeMillis();
        Await.until(
                "the last record",
                () -> cluster.status(ahead).at("/standbys/1/completeMillis").asLong() > now);
        loseSite();
        assertThat(cluster.command(ahead, "cluster promote --dry-run"))
                .contains("standby node 3 does not answer");
        cluster.start(STANDBY);
        Await.until("the open standby", () -> standby(ahead).path("promotable").asBoolean());
        assertThat(cluster.command(STANDBY, "cluster promote --dry-run"))
                .contains("standby node 4 has applied more");

        List<String> outputs =
                Stream.of(STANDBY, ahead)
                        .gather(
                                Gatherers.mapConcurrent(
                                        2, id -> cluster.command(id, "cluster promote --force")))
                        .toList();

        if (outputs.stream().noneMatch(it -> it.contains("is active"))) {
            assertThat(outputs).allMatch(it -> it.contains("is being promoted"));
            assertThat(cluster.command(ahead, "cluster promote --force")).contains("is active");
        }
        int other = STANDBY + ahead - cluster.awaitActive();
        assertThat(cluster.awaitRefusal(other)).contains("was promoted");
    }

    @Test
    void aPlannedSwitchMakesTheActiveNodeAStandby() throws Exception {
        enqueue("one");
        cluster.createTopic("once", Map.of());
        publishUnreleased('a');
        int first = cluster.awaitActive();

        assertThat(cluster.command(STANDBY, "cluster promote --planned"))
                .contains("node 3 is active");
        for (int id : EmbeddedCluster.NODES) {
            if (id != first) {
                assertThat(cluster.awaitRefusal(id)).contains("was promoted");
                cluster.stop(id);
            }
        }
        enqueue("two");
        publishUnreleased('a');
        assertThat(cluster.read("once")).containsExactly("0=a");
        awaitStandby(first);
        cluster.stop(first);
        cluster.start(first);
        awaitStandby(first);
        assertThat(cluster.command(first, "cluster promote --planned"))
                .contains("node " + first + " is active");
        awaitStandby(STANDBY);

        assertThat(cluster.awaitActive()).isEqualTo(first);
        assertThat(dequeue(10)).containsExactly("one", "two");
    }

    @Test
    void aStandbyCopiesAfterALongOutageAndDelaysNoChangeOfTheMembers() throws Exception {
        cluster.stop(STANDBY);
        int active = cluster.awaitActive();
        long firstIndex = cluster.status(active).path("firstIndex").asLong();
        cluster.produce("orders", Collections.nCopies(100, "x".repeat(500_000)));
        Await.until(
                "a purged Raft log",
                () -> cluster.status(active).path("firstIndex").asLong() > firstIndex);
        assertThat(cluster.command(active, "status")).contains("standby node 3 is unreachable");
        assertThat(standby(active).path("lagSeconds").asDouble()).isPositive();
        assertThat(standby(active).path("promotable").isNull()).isTrue();
        int replaced = cluster.passive();
        cluster.loseDisk(replaced);
        cluster.start(replaced);
        assertThat(cluster.awaitVoters(replaced)).containsExactly(0, 1, 2);

        cluster.start(STANDBY);
        awaitStandby(STANDBY);
        cluster.stop(STANDBY);
        Path copy = folder.resolve("drill");
        try (Stream<Path> files = Files.walk(cluster.data(STANDBY))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(cluster.data(STANDBY).relativize(file)));
            }
        }
        cluster.start(STANDBY);
        EmbeddedCluster.builder(copy)
                .config("roles: [standby]\nnodeId: 3\ncluster: {peers: [" + cluster.peers(3) + "]}")
                .recoverForDrill();
        try (var drill = EmbeddedCluster.builder(copy).config("nodeId: 3").start()) {
            assertThat(KafkaRead.all("127.0.0.1:" + drill.port("kafka"), "orders")).hasSize(101);
        }

        awaitStandby(STANDBY);
        assertThat(cluster.command(active, "cluster remove 3")).contains("node 3 is removed");
        assertThat(cluster.awaitRefusal(STANDBY)).contains("was removed");
        assertThat(cluster.status(active).path("standbys")).isEmpty();
    }

    @Test
    void wrongSettingsNeitherChangeARoleNorShortenARetention() throws Exception {
        cluster.stop(STANDBY);
        cluster.configure(STANDBY, "");
        assertThatThrownBy(() -> cluster.start(STANDBY))
                .hasMessageContaining("belongs to a standby");
        int member = cluster.passive();
        cluster.stop(member);
        assertThatThrownBy(() -> cluster.member(member).recoverForDrill())
                .hasMessageContaining("copy of a standby");
        cluster.configure(member, "roles: [standby]");
        assertThatThrownBy(() -> cluster.start(member)).hasMessageContaining("belongs to a member");

        cluster.configure(STANDBY, "roles: [standby]\ntopics: {defaults: {retention.ms: 1000}}");
        cluster.start(STANDBY);
        Await.until(
                "the obstacle",
                () -> standby(cluster.awaitActive()).path("obstacle").asText().contains("topics"));
        assertThat(cluster.command(STANDBY, "cluster promote --planned --force"))
                .contains("its section topics differs");
    }

    @Test
    void aPromotionOpensNoAccessThatTheClusterDenies() throws Exception {
        cluster.stop(STANDBY);
        users.put(STANDBY, UsersFile.read("users.yaml", "users: [{name: gone, password: secret}]"));
        cluster.start(STANDBY);
        awaitObstacle("users.yaml");
        loseSite();
        cluster.stop(STANDBY);
        cluster.start(STANDBY);
        awaitObstacle("users.yaml");
        assertThat(cluster.command(STANDBY, "cluster promote --force"))
                .contains("its users.yaml differs");

        cluster.stop(STANDBY);
        users.clear();
        cluster.configure(STANDBY, "roles: [standby]\nsecurity: {anonymous: false}");
        cluster.start(STANDBY);
        awaitObstacle("section security");

        cluster.stop(STANDBY);
        cluster.configure(STANDBY, "roles: [standby]");
        cluster.start(STANDBY);
        Await.until("the open standby", () -> standby(STANDBY).path("promotable").asBoolean());
    }

    private void awaitObstacle(String text) {
        Await.until(
                "the obstacle", () -> standby(STANDBY).path("obstacle").asText().contains(text));
    }

    @Test
    void membersWithAnotherKeyDoNotCountAsLost() throws Exception {
        cluster.stop(STANDBY);
        cluster.withKey().start(STANDBY);
        Await.until("the open standby", () -> standby(STANDBY).path("promotable").asBoolean());

        assertThat(cluster.command(STANDBY, "cluster promote --force"))
                .contains("of the first site answers", "key");
    }

    @Test
    void theNextStartCompletesAnInterruptedPromotion() throws Exception {
        loseSite();
        cluster.stop(STANDBY);
        String group;
        try (Stream<Path> groups = Files.list(cluster.data(STANDBY).resolve("cluster/raft"))) {
            group = groups.findFirst().orElseThrow().getFileName().toString();
        }
        new SmallFile(new DiskFileLayer(cluster.data(STANDBY)), "", "promoting", 0x4D50_524D, 1)
                .write(
                        "{\"group\": \"%s\", \"version\": 9, \"nodes\": []}"
                                .formatted(group)
                                .getBytes(UTF_8));

        cluster.start(STANDBY);

        assertThat(cluster.awaitActive()).isEqualTo(STANDBY);
        assertThat(cluster.read("orders")).containsExactly("0=first");
        assertThat(cluster.data(STANDBY).resolve("promoting")).doesNotExist();
    }
}
