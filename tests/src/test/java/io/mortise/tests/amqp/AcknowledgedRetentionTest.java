// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Messages that only AMQP queues read free their disk; all others keep their retention. */
class AcknowledgedRetentionTest {
    private static final String CONFIG =
            "{logs: {retentionCheckSeconds: 1}, topics: {defaults: {segment.bytes: 2097152}}}";

    @TempDir Path data;
    private AmqpBroker broker;
    private Connection connection;
    private Channel channel;
    private int markers;

    @BeforeEach
    void start() throws Exception {
        broker = AmqpBroker.start(AmqpBroker.builder(data).config(CONFIG));
        connection = broker.connect();
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterEach
    void stop() {
        connection.abort();
        broker.close();
    }

    private Topics topics() {
        return broker.broker().broker().topics();
    }

    private Topic topic(String exchange) {
        return Objects.requireNonNull(topics().find(TenantId.DEFAULT, "amq.exchange." + exchange));
    }

    private Partition log(String exchange) {
        return Objects.requireNonNull(topic(exchange).partition(0));
    }

    private void declare(String exchange, String... queues) throws Exception {
        channel.exchangeDeclare(exchange, "direct", true);
        for (String queue : queues) {
            channel.queueDeclare(queue, true, false, false, null);
            channel.queueBind(queue, exchange, queue);
        }
    }

    private static byte[] body(int number, int bytes) {
        byte[] body = new byte[bytes];
        Arrays.fill(body, (byte) number);
        return body;
    }

    private void publish(String exchange, String queue, byte[] body) throws Exception {
        channel.basicPublish(exchange, queue, null, body);
        channel.waitForConfirmsOrDie(60_000);
    }

    private byte[] take(String queue) throws Exception {
        GetResponse got = channel.basicGet(queue, false);
        channel.basicAck(got.getEnvelope().getDeliveryTag(), false);
        return got.getBody();
    }

    private void passThrough(String name) throws Exception {
        publish(name, name, body(1, 10));
        take(name);
    }

    /** Returns when a pass has deleted a message that was acknowledged after all earlier ones. */
    private void awaitPasses() throws Exception {
        for (int i = 0; i < 2; i++) {
            String name = "marker" + markers++;
            declare(name, name);
            passThrough(name);
            Await.until("the marker is deleted", () -> log(name).logStartOffset() == 1);
        }
    }

    @Test
    void diskIsFreedAroundWhatAQueueStillNeedsAndOrderSurvivesARestart() throws Exception {
        declare("later", "later");
        set("later", "retention.mode", "limits");
        passThrough("later");
        declare("work", "slow", "fast");
        for (int i = 0; i < 60; i++) {
            if (i % 20 == 0) {
                publish("work", "slow", body(i, 10));
            }
            publish("work", "fast", body(i, 300_000));
            take("fast");
        }
        channel.basicGet("slow", false);
        Await.until("most of 18 MB is freed", () -> log("work").sizeInBytes() < 6_000_000);
        assertThat(log("work").logStartOffset()).isZero();

        stop();
        runWithoutAmqp();
        start();
        assertThat(channel.messageCount("fast")).isZero();
        for (int i = 0; i < 60; i += 20) {
            assertThat(take("slow")).isEqualTo(body(i, 10));
        }
        Await.until("all is freed", () -> log("work").sizeInBytes() == 0);
        assertThat(topic("work").config("retention.mode")).isEqualTo("auto");
    }

    @Test
    void topicsThatExistedOrHaveARetentionOrOtherReadersKeepTheirMessages() throws Exception {
        topics().create(
                        new Topics.TopicSpec(
                                TenantId.DEFAULT, "amq.exchange.old", 1, Map.of(), false))
                .toCompletableFuture()
                .join();
        subscribeAndLeave("amq.exchange.mqtt/#");
        List<String> names = List.of("old", "chosen", "kafka", "mqtt");
        for (String name : names) {
            declare(name, name);
        }
        set("chosen", "retention.ms", "3600000");
        publish("kafka", "kafka", body(1, 10));
        readWithKafka("amq.exchange.kafka");
        Await.until("the reader is stored", () -> mode("kafka").equals("limits"));
        take("kafka");

        stop();
        start();
        for (String name : names) {
            passThrough(name);
        }
        awaitPasses();
        assertThat(names).allSatisfy(name -> assertThat(log(name).logStartOffset()).isZero());
        assertThat(mode("mqtt")).isEqualTo("limits");

        set("old", "retention.mode", "auto");
        set("mqtt", "retention.mode", "acknowledged");
        Await.until(
                "both are freed", () -> log("old").sizeInBytes() + log("mqtt").sizeInBytes() == 0);
    }

    /** Runs until a pass has emptied another topic, with the plugin absent. */
    private void runWithoutAmqp() throws Exception {
        broker =
                AmqpBroker.start(
                        AmqpBroker.builder(data).plugins("storage-segment").config(CONFIG));
        try {
            topics().alterConfig(topic("later").id(), Map.of("retention.mode", "auto"))
                    .toCompletableFuture()
                    .join();
            topic("later").opened().toCompletableFuture().join();
            Await.until("a pass has run", () -> log("later").logStartOffset() == 1);
        } finally {
            broker.close();
        }
    }

    private String mode(String exchange) {
        return topic(exchange).config("retention.mode");
    }

    private void set(String exchange, String key, String value) {
        topics().alterConfig(topic(exchange).id(), Map.of(key, value)).toCompletableFuture().join();
    }

    private void subscribeAndLeave(String filter) {
        Mqtt5BlockingClient device =
                Mqtt5Client.builder()
                        .identifier("sleeper")
                        .serverHost("127.0.0.1")
                        .serverPort(broker.broker().port("mqtt"))
                        .buildBlocking();
        device.connectWith().sessionExpiryInterval(3_600).send();
        device.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
        device.disconnect();
    }

    private void readWithKafka(String topic) {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.broker().port("kafka"),
                        "auto.offset.reset",
                        "earliest");
        var bytes = new ByteArrayDeserializer();
        try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            Await.until("Kafka reads", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }
    }
}
