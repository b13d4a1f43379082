// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Two nodes that share only their metadata ({@code metadata.carrier: ratis}). A node must not
 * delete anything because it lacks state that the other node keeps.
 */
@Timeout(180)
@Tag("system")
@Tag("cluster")
final class SeveralNodesTest {
    /** The node that founds the group with its data, and therefore keeps queues and sessions. */
    private static final int OWNER = 0;

    private static final int OTHER = 1;
    private static final String SESSIONS = "__mortise_sessions";
    private static final String SHARED = "$share/workers/tasks";
    private static final Map<String, Object> STREAM = Map.of("x-queue-type", "stream");

    @TempDir private Path folder;
    private final Map<Integer, EmbeddedBroker> nodes = new ConcurrentHashMap<>();
    private final String peers =
            "'0@127.0.0.1:%d', '1@127.0.0.1:%d'".formatted(FreePorts.next(), FreePorts.next());
    private String clusterId = "AAAAAAAAQACAAAAAAAAAAQ";

    @Test
    void newNodesStartTogetherAndOneOfThemKeepsEachInternalTopic() throws Exception {
        startBoth();
        for (String name : List.of("__mortise_queues", SESSIONS)) {
            Topic first = topic(OWNER, name);
            Topic second = topic(OTHER, name);
            for (int shard = 0; shard < first.partitionCount(); shard++) {
                assertThat(first.ledHere(shard)).isEqualTo(first.ledHere(0));
                assertThat(second.ledHere(shard)).isNotEqualTo(first.ledHere(0));
            }
        }
    }

    @Test
    void otherNodeRefusesToDeclareAStreamAndKeepsItsLog() throws Exception {
        foundGroup();
        amqp(
                OWNER,
                channel -> {
                    channel.queueDeclare("events", true, false, false, STREAM);
                    publish(channel, "", "events");
                });
        Topic log = topic(OTHER, "amq.queue.events");

        assertRefused(channel -> channel.queueDeclare("events", true, false, false, STREAM));

        assertThat(topic(OTHER, log.name()).id()).isEqualTo(log.id());
        assertThat(requireNonNull(topic(OWNER, log.name()).partition(0)).highWatermark()).isOne();
    }

    @Test
    void refusedDeclarationLeavesTheDefaultTopicToTheOwner() throws Exception {
        foundGroup();
        assertRefused(channel -> channel.queueDeclare("jobs", true, false, false, null));
        assertThat(topics(OTHER).find(TenantId.DEFAULT, "amq.default")).isNull();
        amqp(
                OWNER,
                channel -> {
                    channel.queueDeclare("jobs", true, false, false, null);
                    assertRouted(channel, "", "jobs");
                });
    }

    @Test
    void otherNodeLeavesTheBindingsOfQueuesAlone() throws Exception {
        foundGroup();
        amqp(OWNER, SeveralNodesTest::declareBoundQueue);
        awaitMetadata(OTHER);

        // A node sweeps the bindings of missing queues after its first successful declaration.
        assertRefused(channel -> channel.queueDeclare("jobs", true, false, false, null));
        assertRefused(channel -> channel.queueDeclare("more", true, false, false, null));
        assertRefused(channel -> channel.queueUnbind("jobs", "plant", "jobs"));
        assertRefused(channel -> channel.queueBind("jobs", "plant", "more"));

        restartBoth();
        amqp(OWNER, channel -> assertRouted(channel, "plant", "jobs"));
    }

    @Test
    void onlyTheOwnerDecidesThatAnExchangeIsUnused() throws Exception {
        foundGroup();
        amqp(
                OWNER,
                channel -> {
                    // The binding of a transient queue is not in the metadata.
                    channel.exchangeDeclare("plant", "direct", true, true, null);
                    channel.queueDeclare("jobs", false, true, false, null);
                    channel.queueBind("jobs", "plant", "jobs");
                    awaitMetadata(OTHER);

                    amqp(OTHER, SeveralNodesTest::bindAndUnbindExchange);
                    awaitMetadata(OWNER);
                    assertRouted(channel, "plant", "jobs");

                    assertThatThrownBy(() -> amqp(OTHER, it -> it.exchangeDelete("plant", true)))
                            .rootCause()
                            .hasMessageContaining("in use");
                    awaitMetadata(OWNER);
                    assertRouted(channel, "plant", "jobs");
                });
    }

    @Test
    void ownerDeletesAnAutoDeleteExchangeThatTheOtherNodeUnbound() throws Exception {
        foundGroup();
        amqp(
                OTHER,
                channel -> {
                    channel.exchangeDeclare("plant", "direct", true, true, null);
                    bindAndUnbindExchange(channel);
                });
        awaitMetadata(OWNER);
        awaitMetadata(OWNER); // follows the deletion that the removed binding caused
        awaitMetadata(OTHER);
        for (int node : List.of(OWNER, OTHER)) {
            assertThatThrownBy(() -> amqp(node, it -> it.exchangeDeclarePassive("plant")))
                    .rootCause()
                    .hasMessageContaining("NOT_FOUND");
        }
    }

    @Test
    void otherNodeDeletesATopicOfTheOwnerOnlyByForce() throws Exception {
        foundGroup();
        amqp(
                OWNER,
                channel -> {
                    declareBoundQueue(channel);
                    publish(channel, "plant", "jobs");
                });
        String needed = topic(OTHER, "amq.exchange.plant").name();

        assertThat(deleteTopic(OTHER, needed, Map.of())).isEqualTo(409);
        amqp(OWNER, channel -> assertThat(channel.basicGet("jobs", false)).isNotNull());
        assertThat(deleteTopic(OTHER, needed, Map.of("force", "true"))).isEqualTo(200);

        // No queue or session can read a topic of the other node.
        createTopic(OTHER, "unread", 1, false);
        assertThat(deleteTopic(OWNER, topic(OWNER, "unread").name(), Map.of())).isEqualTo(200);
    }

    @Test
    void sharedSubscriptionKeepsItsMessagesForAnAbsentMember() throws Exception {
        foundGroup();
        Mqtt5BlockingClient member = mqtt(OWNER, "member");
        member.connectWith().cleanStart(false).noSessionExpiry().send();
        subscribe(member);
        member.disconnect();
        assertThatThrownBy(mqtt(OTHER, "visitor")::connect)
                .isInstanceOf(Mqtt5ConnAckException.class);

        // When a member leaves, its node deletes the group unless it knows another member.
        Mqtt5BlockingClient visitor = mqtt(OWNER, "visitor");
        visitor.connect();
        subscribe(visitor);
        visitor.unsubscribeWith().topicFilter(SHARED).send();
        visitor.publishWith().topic("tasks").qos(MqttQos.AT_LEAST_ONCE).send();
        visitor.disconnect();

        try (var messages = member.publishes(MqttGlobalPublishFilter.ALL)) {
            member.connectWith().cleanStart(false).noSessionExpiry().send();
            assertThat(messages.receive(60, TimeUnit.SECONDS)).isPresent();
            member.disconnect();
        }
    }

    /** A group therefore never has its queue on one node and a member on another. */
    @Test
    void sharedSubscriptionNeedsSessionsAndQueuesOnOneNode() throws Exception {
        foundGroup();
        Topic sessions = topic(OTHER, SESSIONS);
        int shards = sessions.partitionCount();
        topics(OTHER).delete(sessions.id()).toCompletableFuture().get();
        createTopic(OTHER, SESSIONS, shards, true);
        restartBoth();

        assertThatThrownBy(mqtt(OWNER, "member")::connect)
                .isInstanceOf(Mqtt5ConnAckException.class);
        Mqtt5BlockingClient member = mqtt(OTHER, "member");
        member.connectWith().cleanStart(false).noSessionExpiry().send();
        assertThatThrownBy(() -> subscribe(member)).isInstanceOf(Mqtt5SubAckException.class);
        member.disconnect();
    }

    private static void declareBoundQueue(Channel channel) throws IOException {
        channel.exchangeDeclare("plant", "direct", true);
        channel.queueDeclare("jobs", true, false, false, null);
        channel.queueBind("jobs", "plant", "jobs");
    }

    private static void bindAndUnbindExchange(Channel channel) throws IOException {
        channel.exchangeBind("amq.fanout", "plant", "copies");
        channel.exchangeUnbind("amq.fanout", "plant", "copies");
    }

    private static void publish(Channel channel, String exchange, String key) throws Exception {
        channel.confirmSelect();
        channel.basicPublish(exchange, key, null, "message".getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }

    /** Asserts that a message reaches the queue that has the name of its routing key. */
    private static void assertRouted(Channel channel, String exchange, String queue)
            throws Exception {
        publish(channel, exchange, queue);
        GetResponse received = channel.basicGet(queue, true);
        assertThat(received).as("a message in %s", queue).isNotNull();
    }

    private void assertRefused(ChannelAction action) {
        assertThatThrownBy(() -> amqp(OTHER, action))
                .rootCause()
                .hasMessageContaining("belongs to another node");
    }

    private interface ChannelAction {
        void run(Channel channel) throws Exception;
    }

    private void amqp(int node, ChannelAction action) throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node(node).port("amqp"));
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection();
        try {
            action.run(connection.createChannel());
        } finally {
            connection.abort(); // A refusal may have closed it.
        }
    }

    private Mqtt5BlockingClient mqtt(int node, String clientId) {
        return Mqtt5Client.builder()
                .identifier(clientId)
                .serverHost("127.0.0.1")
                .serverPort(node(node).port("mqtt"))
                .buildBlocking();
    }

    private static void subscribe(Mqtt5BlockingClient client) {
        client.subscribeWith().topicFilter(SHARED).qos(MqttQos.AT_LEAST_ONCE).send();
    }

    private int deleteTopic(int node, String name, Map<String, String> query) {
        var request =
                new Administration.Request(
                        "DELETE", "/api/v1/topics/" + name, query, "application/json", new byte[0]);
        return node(node).administration().handle(request).toCompletableFuture().join().status();
    }

    /** Waits until a node has applied all committed metadata, by making a change there. */
    private void awaitMetadata(int node) throws Exception {
        createTopic(node, "barrier-" + System.nanoTime(), 1, false);
    }

    private void createTopic(int node, String name, int partitions, boolean internal)
            throws Exception {
        var spec = new TopicSpec(TenantId.DEFAULT, name, partitions, Map.of(), internal);
        topics(node).create(spec).toCompletableFuture().get();
    }

    private Topic topic(int node, String name) {
        Await.until(name, () -> topics(node).find(TenantId.DEFAULT, name) != null);
        return requireNonNull(topics(node).find(TenantId.DEFAULT, name));
    }

    private Topics topics(int node) {
        return node(node).broker().topics();
    }

    private EmbeddedBroker node(int id) {
        return requireNonNull(nodes.get(id));
    }

    private void foundGroup() throws Exception {
        try (EmbeddedBroker alone = start(OWNER, "")) {
            clusterId = alone.broker().clusterId();
        }
        startBoth();
    }

    private void restartBoth() throws Exception {
        stopBoth();
        startBoth();
    }

    /** Starts the nodes concurrently, because each waits for a majority. */
    private void startBoth() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<?> start : threads.invokeAll(List.of(member(OWNER), member(OTHER)))) {
                start.get();
            }
        }
    }

    private Callable<Object> member(int id) {
        String config =
                "nodeId: %d\nmetadata: {carrier: ratis, clusterId: '%s', peers: [%s]}"
                        .formatted(id, clusterId, peers);
        return () -> nodes.put(id, start(id, config));
    }

    private EmbeddedBroker start(int id, String config) throws Exception {
        return EmbeddedBroker.builder(folder.resolve("node" + id))
                .config(config)
                .plugins("storage-segment", "protocol-amqp", "protocol-mqtt")
                .start();
    }

    @AfterEach
    void stopBoth() {
        nodes.values().forEach(EmbeddedBroker::close);
        nodes.clear();
    }
}
