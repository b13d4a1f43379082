// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Messages, clients, sessions, groups and queues on the command line, beside real clients. */
class OperatorCommandsTest {
    @TempDir private static Path data;
    private static EmbeddedBroker broker;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void start() throws Exception {
        broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp")
                        .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void showsMessagesOfEveryProtocol() throws Exception {
        Mqtt5BlockingClient device = device("thermometer");
        device.connect();
        device.publishWith()
                .topic("mixed/line1/temp")
                .payload("by mqtt".getBytes(UTF_8))
                .qos(MqttQos.AT_LEAST_ONCE)
                .userProperties()
                .add("unit", "C")
                .applyUserProperties()
                .send();
        device.disconnect();
        try (var producer =
                new KafkaProducer<>(kafka(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("mixed", "line1/temp", "by kafka"))
                    .get(30, TimeUnit.SECONDS);
        }
        try (Connection connection = amqp()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("amq.topic", "mixed.line1.temp", null, "by amqp".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(30_000);
        }
        assertThat(mortise("publish", "mixed", "--key", "line1/temp", "by hand")).isZero();
        assertThat(mortise("consume", "mixed/+/temp", "--format", "value")).isZero();
        assertThat(out).hasToString("by mqtt\nby kafka\nby amqp\nby hand\n");
        assertThat(mortise("consume", "mixed")).isZero();
        assertThat(out.toString()).contains("mixed/line1/temp [unit=C] by mqtt\n");
        assertThat(mortise("consume", "mixed", "-b", "-n", "1", "--format", "json")).isZero();
        assertThat(out.toString())
                .startsWith("{\"topic\":\"mixed\",\"partition\":")
                .contains("\"key\":\"line1/temp\",\"value\":\"by mqtt\"")
                .contains("\"headers\":[{\"name\":\"unit\",\"value\":\"C\"}]");
        assertThat(mortise("consume", "mixde")).isEqualTo(1);
        assertThat(err).hasToString("mortise: there is no topic 'mixde'; did you mean 'mixed'?\n");
    }

    @Test
    void whatIsPublishedReachesSubscribers() throws Exception {
        Mqtt5BlockingClient device = device("listener");
        device.connect();
        try (var arrived = device.publishes(MqttGlobalPublishFilter.ALL)) {
            device.subscribeWith().topicFilter("heard/#").qos(MqttQos.AT_LEAST_ONCE).send();
            assertThat(mortise("publish", "heard/a", "hello", "-H", "unit=C", "--retain")).isZero();
            assertThat(out.toString()).startsWith("published to topic 'heard' partition ");
            Mqtt5Publish live = arrived.receive(30, TimeUnit.SECONDS).orElseThrow();
            assertThat(live.getPayloadAsBytes()).asString().isEqualTo("hello");
            assertThat(live.getUserProperties().asList()).hasToString("[(unit, C)]");
            device.subscribeWith().topicFilter("+/a").qos(MqttQos.AT_LEAST_ONCE).send();
            Mqtt5Publish kept = arrived.receive(30, TimeUnit.SECONDS).orElseThrow();
            assertThat(kept.isRetain()).isTrue();
        }
        device.disconnect();
        assertThat(mortise("publish", "__mortise_sessions", "x")).isEqualTo(1);
        assertThat(mortise("publish", "__mortise_sessions", "x", "-p", "0")).isEqualTo(1);
        assertThat(err.toString()).contains("is internal: publishing is refused");
        assertThat(mortise("publish", "heard/#", "x")).isEqualTo(1);
        assertThat(mortise("publish", "$SYS/a", "x")).isZero();
        assertThat(out).hasToString("sent to '$SYS/a'; nothing of it is kept\n");
    }

    @Test
    void whatUsersWroteDoesNothingToATerminal() throws Exception {
        String evil = "\u001b[31mred\u001b]0;title\u0007\n\u009b2J\u202eabc";
        Path binary = Files.write(data.resolve("binary"), new byte[] {'a', (byte) 0xFF, 0});
        assertThat(mortise("publish", "evil", evil)).isZero();
        assertThat(mortise("publish", "evil", "-k", "k\u001b", "--file", binary.toString()))
                .isZero();
        assertThat(mortise("publish", "evil", "-k", "gone", "--null")).isZero();
        for (String format : List.of("text", "value", "json")) {
            assertThat(mortise("consume", "evil", "--format", format)).isZero();
            assertThat(out.toString().lines()).hasSize(3);
            assertThat(out.toString()).matches("[ -~\n]*");
        }
        assertThat(out.toString())
                .contains("\"valueBase64\":\"Yf8A\"")
                .contains("\"key\":\"gone\",\"value\":null");
        assertThat(mortise("consume", evil)).isEqualTo(1);
        assertThat(err.toString()).matches("[ -~\n]*");
    }

    @Test
    void followsFromAPlace() throws Exception {
        for (String value : List.of("1", "2", "3")) {
            assertThat(mortise("publish", "steps", "-k", "k", value)).isZero();
        }
        assertThat(mortise("consume", "steps", "--offset", "1", "--format", "value")).isZero();
        assertThat(out).hasToString("2\n3\n");
        assertThat(mortise("consume", "steps", "-n", "2", "--format", "value")).isZero();
        assertThat(out).hasToString("2\n3\n");
        assertThat(mortise("consume", "steps", "--since", "1h", "--format", "value")).isZero();
        assertThat(out).hasToString("1\n2\n3\n");

        var followed = new StringWriter();
        CompletableFuture<Integer> following =
                CompletableFuture.supplyAsync(
                        () ->
                                io.mortise.cli.Main.run(
                                        new PrintWriter(followed, true),
                                        new PrintWriter(new StringWriter(), true),
                                        "consume",
                                        "steps",
                                        "--last=1",
                                        "-f",
                                        "-n2",
                                        "--format=value",
                                        "--data=" + data));
        assertThat(mortise("publish", "steps", "-k", "k", "4")).isZero();
        assertThat(mortise("publish", "steps", "-k", "k", "5")).isZero();
        assertThat(following.get(30, TimeUnit.SECONDS)).isZero();
        assertThat(followed.toString()).isIn("3\n4\n", "4\n5\n");
        assertThat(mortise("consume", "steps", "-f", "--timeout", "0")).isEqualTo(1);
    }

    @Test
    void listsClientsSessionsGroupsAndQueues() throws Exception {
        assertThat(mortise("publish", "lists/a", "0")).isZero();
        Mqtt5BlockingClient device = device("away/é 1");
        device.connectWith().sessionExpiryInterval(600).send();
        device.subscribeWith().topicFilter("lists/#").qos(MqttQos.AT_LEAST_ONCE).send();
        try (Connection connection = amqp();
                var consumer =
                        new KafkaConsumer<>(
                                kafka(), new StringDeserializer(), new StringDeserializer())) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "jobs", null, "job".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(30_000);
            consumer.subscribe(List.of("lists"));
            while (consumer.poll(Duration.ofMillis(100)).isEmpty()) {
                Thread.onSpinWait();
            }
            consumer.commitSync();
            assertThat(mortise("client", "list")).isZero();
            assertThat(out.toString())
                    .containsPattern("away/é 1 +mqtt +127.0.0.1:\\d+ +- +no +20")
                    .containsPattern("reader +kafka +127.0.0.1:\\d+")
                    .containsPattern("worker +amqp +127.0.0.1:\\d+");
            device.disconnect();
            assertThat(mortise("publish", "lists/a", "1")).isZero();
            assertThat(mortise("group", "list")).isZero();
            assertThat(out.toString()).containsPattern("readers +Stable +1 +1 +kafka\n");
            assertThat(mortise("group", "describe", "readers")).isZero();
            assertThat(out.toString())
                    .containsPattern("reader +127.0.0.1 +lists-0 lists-1 lists-2 lists-3\n")
                    .containsPattern("lists +\\d +1 +2 +1\n");
        }
        assertThat(mortise("session", "list")).isZero();
        assertThat(out.toString()).containsPattern("away/é 1 +- +20\\S+ +1 +0 +1 +0\n");
        assertThat(mortise("session", "describe", "away/é 1")).isZero();
        assertThat(out.toString()).contains("subscribed to  lists/#\n");
        assertThat(mortise("queue", "list")).isZero();
        assertThat(out.toString()).containsPattern("jobs +1 +0 +0 +0 +0 +20\\S+ +yes\n");
        assertThat(mortise("group", "describe", "nobody")).isEqualTo(1);
    }

    private static Mqtt5BlockingClient device(String id) {
        return Mqtt5Client.builder()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(broker.port("mqtt"))
                .buildBlocking();
    }

    private static Connection amqp() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        return factory.newConnection("worker");
    }

    private static Map<String, Object> kafka() {
        return Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                "127.0.0.1:" + broker.port("kafka"),
                ProducerConfig.CLIENT_ID_CONFIG,
                "reader",
                ConsumerConfig.GROUP_ID_CONFIG,
                "readers",
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                "earliest",
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                "false");
    }

    /** Runs a command with fresh output. */
    private int mortise(String... words) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        String[] arguments = Arrays.copyOf(words, words.length + 1);
        arguments[words.length] = "--data=" + data;
        return io.mortise.cli.Main.run(
                new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }
}
