// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient.Mqtt5Publishes;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.SingleNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** The second of two disks completes no flush while the test holds a lock. */
@SingleNode("Its log directory belongs to one node")
class SlowDiskTest {
    private final ReentrantLock slowDisk = new ReentrantLock();
    private AmqpBroker broker;
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        Path second = folder.resolve("second");
        broker =
                AmqpBroker.start(
                        AmqpBroker.builder(folder.resolve("data"))
                                .config("logs: {directories: ['" + second + "']}")
                                .aroundLogs(
                                        (path, files) ->
                                                path.equals(second)
                                                        ? BlockedTest.waitingFor(slowDisk, files)
                                                        : files));
        connection = broker.connect();
        channel = connection.createChannel();
        channel.confirmSelect();
        // Partitions are placed on the disks in turn.
        for (String topic : List.of("healthy", "slow")) {
            broker.broker()
                    .broker()
                    .topics()
                    .create(new TopicSpec(TenantId.DEFAULT, topic, 1, Map.of(), false))
                    .toCompletableFuture()
                    .join();
        }
    }

    @AfterEach
    void stop() throws IOException {

        connection.close();
        broker.close();
    }

    private List<String> consume(Map<String, Object> arguments, String... keys) throws IOException {
        String queue = channel.queueDeclare("", false, true, false, arguments).getQueue();
        for (String key : keys) {
            channel.queueBind(queue, "amq.topic", key);
        }
        List<String> bodies = new CopyOnWriteArrayList<>();
        channel.basicConsume(
                queue, true, (_, it) -> bodies.add(new String(it.getBody(), UTF_8)), _ -> {});
        return bodies;
    }

    private void publish(String key, BasicProperties.Builder properties, String body)
            throws IOException {
        channel.basicPublish("amq.topic", key, properties.build(), body.getBytes(UTF_8));
    }

    @Test
    void aShortTimeToLiveDoesNotPassDuringAFlush() throws Exception {
        List<List<String>> consumers =
                List.of(
                        consume(Map.of("x-message-ttl", 0), "slow.plain"),
                        consume(Map.of("x-message-ttl", 200), "slow.plain"),
                        consume(Map.of(), "slow.expiring"));

        slowDisk.lock();
        try {
            publish("slow.plain", new BasicProperties.Builder(), "confirmed");
            publish("slow.expiring", new BasicProperties.Builder().expiration("0"), "confirmed");
            Await.until("a flush", slowDisk::hasQueuedThreads);
            Thread.sleep(400); // The flush must outlast the time to live of 200 ms.
        } finally {
            slowDisk.unlock();
        }
        channel.waitForConfirmsOrDie(20_000);

        Await.until(
                "all deliveries", () -> consumers.stream().allMatch(List.of("confirmed")::equals));
    }

    @Test
    void readersOfTheHealthyDiskDoNotWaitForReadersOfBoth() throws Exception {
        List<List<String>> queuesOfBoth = new ArrayList<>();
        List<Mqtt5Publishes> subscribersOfBoth = new ArrayList<>();
        for (int i = 0; i < 4; i++) { // Enough that they share feeds with the other readers.
            queuesOfBoth.add(consume(Map.of("x-message-ttl", 0), "healthy.#", "slow.#"));
            subscribersOfBoth.add(subscribe("both" + i, "#"));
        }
        List<String> queue = consume(Map.of(), "healthy.#");
        Mqtt5Publishes subscriber = subscribe("one", "healthy/#");

        slowDisk.lock();
        try {
            publish("slow.x", new BasicProperties.Builder(), "first");
            publish("healthy.x", new BasicProperties.Builder(), "second");

            assertThat(next(subscriber)).isEqualTo("second");
            Await.until("the healthy disk's message", () -> queue.contains("second"));
            assertThat(queuesOfBoth).allMatch(List::isEmpty);
        } finally {
            slowDisk.unlock();
        }
        Await.until("both messages", () -> queuesOfBoth.stream().allMatch(it -> it.size() == 2));
        assertThat(queuesOfBoth).containsOnly(List.of("first", "second"));
        for (Mqtt5Publishes each : subscribersOfBoth) {
            assertThat(List.of(next(each), next(each))).containsExactly("first", "second");
        }
    }

    private Mqtt5Publishes subscribe(String id, String filter) {
        Mqtt5BlockingClient client = broker.device(id, "anyone", "anything");
        client.connect();
        Mqtt5Publishes received = client.publishes(MqttGlobalPublishFilter.ALL);
        client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
        return received;
    }

    private static String next(Mqtt5Publishes received) throws InterruptedException {
        return new String(
                received.receive(20, TimeUnit.SECONDS).orElseThrow().getPayloadAsBytes(), UTF_8);
    }
}
