// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ForwardingFileLayer;
import io.mortise.tests.cluster.SingleNode;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.rocketmq.WireClient;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Messages that only AMQP queues read free their disk; all others keep their retention. */
@Tag("system")
class AcknowledgedRetentionTest {
    private static final String CONFIG =
            "{logs: {retentionCheckSeconds: 1}, topics: {defaults: {segment.bytes: 1048576}}}";

    private static final int PULL_MESSAGE = 11;
    private static final int UPDATE_CONSUMER_OFFSET = 15;

    @TempDir Path data;
    private AmqpBroker broker;
    private Connection connection;
    private Channel channel;
    private int markers;
    private final AtomicInteger rewritesToFail = new AtomicInteger();

    @BeforeEach
    void start() throws Exception {
        broker =
                AmqpBroker.start(
                        AmqpBroker.builder(data)
                                .plugins(
                                        "storage-segment",
                                        "protocol-amqp",
                                        "protocol-mqtt",
                                        "protocol-kafka",
                                        "protocol-rocketmq")
                                .aroundLogs((_, files) -> failingRewrites(files))
                                .config(CONFIG));
        connection = broker.connect();
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    private FileLayer failingRewrites(FileLayer files) {
        return new ForwardingFileLayer(files) {
            @Override
            public void rename(String from, String to) throws IOException {
                if (from.contains("replacement-") && rewritesToFail.getAndDecrement() > 0) {
                    throw new IOException("No space left on device");
                }
                super.rename(from, to);
            }
        };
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
        rewritesToFail.set(5);
        for (int i = 0; i < 60; i++) {
            if (i % 20 == 0) {
                publish("work", "slow", body(i, 10));
            }
            publish("work", "fast", body(i, 300_000));
            take("fast");
        }
        channel.basicGet("slow", false);
        Await.until("most of 18 MB is freed", () -> log("work").sizeInBytes() < 3_000_000);
        assertThat(log("work").logStartOffset()).isZero();
        assertThat(rewritesToFail).as("failed rewrites were repeated").hasNegativeValue();

        stop();
        runWithoutAmqp();
        start();
        assertThat(channel.messageCount("fast")).isZero();
        for (int i = 0; i < 60; i += 20) {
            assertThat(take("slow")).isEqualTo(body(i, 10));
        }
        Await.until("all is freed", () -> log("work").sizeInBytes() == 0);
        assertThat(topic("work").config("retention.mode")).isEqualTo("auto");

        topics().delete(topic("work").id()).toCompletableFuture().join();
        publish("work", "slow", body(1, 10));
        assertThat(take("slow")).isEqualTo(body(1, 10));
        assertThat(mode("work")).as("of the topic that the publisher created").isEqualTo("auto");
        assertThat(topic("work").partitionCount()).isOne();
        topics().createAutomatically(TenantId.DEFAULT, "amq.exchange.none")
                .toCompletableFuture()
                .join();
        assertThat(mode("none")).as("without an exchange").isEqualTo("limits");
    }

    @Test
    @SingleNode("A cluster refuses to uninstall plugins")
    void topicsThatExistedOrHaveARetentionOrOtherReadersKeepTheirMessages() throws Exception {
        topics().create(
                        new Topics.TopicSpec(
                                TenantId.DEFAULT, "amq.exchange.old", 1, Map.of(), false))
                .toCompletableFuture()
                .join();
        subscribeAndLeave("amq.exchange.mqtt/#");
        subscribeAndLeave("$share/crew/amq.exchange.shared/#");
        List<String> read =
                List.of("kafka", "mqtt", "shared", "rocket", "sink", "kafka-group", "rocket-group");
        List<String> names = Stream.concat(Stream.of("old", "chosen"), read.stream()).toList();
        for (String name : names) {
            declare(name, name);
        }
        set("chosen", "retention.ms", "3600000");
        publish("kafka", "kafka", body(1, 10));
        readWithKafka("amq.exchange.kafka");
        Await.until("the reader is stored", () -> mode("kafka").equals("limits"));
        take("kafka");
        publish("rocket", "rocket", body(1, 10));
        callRocketMq(PULL_MESSAGE, "rocket", "queueOffset=0 maxMsgNums=1 sysFlag=4 subscription=*");
        Await.until("the reader is stored", () -> mode("rocket").equals("limits"));
        take("rocket");
        definePausedSink("amq.exchange.sink");
        // Groups that read their topics before the operator switches these over.
        set("kafka-group", "retention.mode", "limits");
        set("rocket-group", "retention.mode", "limits");
        commitWithKafka("amq.exchange.kafka-group");
        callRocketMq(UPDATE_CONSUMER_OFFSET, "rocket-group", "commitOffset=0");

        stop();
        start();
        List.of("sink", "kafka-group", "rocket-group")
                .forEach(it -> set(it, "retention.mode", "auto"));
        for (String name : names) {
            passThrough(name);
        }
        awaitPasses();
        assertThat(names).allSatisfy(name -> assertThat(log(name).logStartOffset()).isZero());
        assertThat(read).allSatisfy(name -> assertThat(mode(name)).isEqualTo("limits"));

        set("old", "retention.mode", "auto");
        set("mqtt", "retention.mode", "acknowledged");
        Await.until(
                "both are freed", () -> log("old").sizeInBytes() + log("mqtt").sizeInBytes() == 0);
    }

    @Test
    @SingleNode("A subscriber on another node counts as another reader")
    void aWildcardSubscriberSuspendsTheDeletionOnlyUntilItLeaves() throws Exception {
        for (String name : List.of("seen", "named", "forced")) {
            declare(name, name);
        }
        set("forced", "retention.mode", "acknowledged");
        Mqtt5BlockingClient watcher =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.broker().port("mqtt"))
                        .buildBlocking();
        watcher.connect();
        try (var inbox = watcher.publishes(MqttGlobalPublishFilter.ALL)) {
            for (String filter : List.of("+/seen", "amq.exchange.named/#")) {
                watcher.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
            }
            for (String name : List.of("seen", "named")) {
                passThrough(name);
                assertThat(inbox.receive(60, TimeUnit.SECONDS)).isPresent();
            }
            for (int i = 1; i <= 3; i++) {
                long end = i;
                passThrough("forced");
                Await.until("a pass has run", () -> log("forced").logStartOffset() == end);
            }
            assertThat(log("seen").logStartOffset()).isZero();
        } finally {
            watcher.disconnect();
        }
        Await.until("the deletion resumes", () -> log("seen").logStartOffset() == 1);
        assertThat(mode("seen")).isEqualTo("auto");
        assertThat(mode("named")).isEqualTo("limits");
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
                        .identifier(filter)
                        .serverHost("127.0.0.1")
                        .serverPort(broker.broker().port("mqtt"))
                        .buildBlocking();
        device.connectWith().sessionExpiryInterval(3_600).send();
        device.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
        device.disconnect();
    }

    private void definePausedSink(String topic) throws Exception {
        Path bundle =
                Shipped.jars("connectors").stream()
                        .filter(it -> it.toString().contains("-connector-file-"))
                        .findFirst()
                        .orElseThrow();
        try (var bytes = Files.newInputStream(bundle)) {
            broker.broker().plugins().install(broker.broker().plugins().receive(bytes));
        }
        post(
                "/connectors",
                ("{'name': 'archive', 'plugin': 'connector-file', 'topics': ['%s'],"
                                + " 'settings': {'path': 'out'}}")
                        .formatted(topic));
        post("/connectors/archive/pause", "");
    }

    private void post(String path, String body) {
        var request =
                new Request(
                        "POST",
                        "/api/v1" + path,
                        Map.of(),
                        null,
                        body.replace('\'', '"').getBytes(UTF_8));
        var response =
                broker.broker().administration().handle(request).toCompletableFuture().join();
        assertThat(response.status()).as(new String(response.body(), UTF_8)).isEqualTo(200);
    }

    private void callRocketMq(int code, String exchange, String fields) throws Exception {
        String queue = "consumerGroup=rockets queueId=0 topic=amq%exchange%" + exchange;
        try (var client = new WireClient(broker.broker().port("rocketmq"))) {
            var response = client.call(code, queue + " " + fields, "");
            assertThat(response.getCode()).as(response.getRemark()).isZero();
        }
    }

    private void commitWithKafka(String topic) throws Exception {
        String address = "127.0.0.1:" + broker.broker().port("kafka");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0));
            admin.alterConsumerGroupOffsets("nightly", offsets).all().get();
        }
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
