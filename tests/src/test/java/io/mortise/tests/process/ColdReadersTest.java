// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.spi.testing.Await;
import io.mortise.tests.console.Browser;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Every kind of reader on records that are only in the object store, across an outage of the store.
 */
@Timeout(900)
@Tag("system")
@Tag("no-rerun")
class ColdReadersTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final List<String> VALUES =
            IntStream.range(0, 200).mapToObj(it -> it + "-" + "x".repeat(12_000)).toList();
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir private Path folder;
    private TieredBroker broker;

    @BeforeEach
    void create() throws Exception {
        broker = new TieredBroker(folder, 600);
        broker.process.start();
    }

    @AfterEach
    void close() throws Exception {
        broker.close();
    }

    @Test
    void readersWaitForTheStoreAndMissNothing() throws Exception {
        fill();
        if (DEEP) {
            TimeUnit.SECONDS.sleep(25); // Queues store their read positions every 10 s.
        }
        broker.proxy.answer(503, "<Error><Code>SlowDown</Code></Error>");
        broker.process.kill();
        broker.process.start();
        broker.proxy.delay(600_000);
        assertThat(broker.process.command("queue", "list")).contains("jobs");
        assertThat(broker.process.command("session", "list")).contains("sleeper");
        broker.proxy.delay(100);

        BlockingQueue<String> queued = new LinkedBlockingQueue<>();
        BlockingQueue<String> slept = new LinkedBlockingQueue<>();
        try (var amqp = amqp().newConnection()) {
            if (DEEP) {
                assertThat(amqp.createChannel().queueDeclarePassive("jobs").getMessageCount())
                        .isEqualTo(VALUES.size());
            }
            amqp.createChannel()
                    .basicConsume(
                            "jobs",
                            true,
                            (_, it) -> queued.add(new String(it.getBody(), UTF_8)),
                            _ -> {});
            Mqtt5BlockingClient publisher = mqtt("publisher", new LinkedBlockingQueue<>());
            publish(publisher, "hot", "during the outage");
            publisher.disconnect();
            Mqtt5BlockingClient sleeper = mqtt("sleeper", slept);
            createSink();
            checkOutage();
            assertThat(slept).as("a local message does not overtake the cold ones").isEmpty();

            broker.proxy.forward();
            assertReceivesAll(queued);
            assertReceivesAll(slept);
            assertThat(slept.poll(60, TimeUnit.SECONDS)).isEqualTo("during the outage");
            sleeper.disconnect();
        }
        checkReplay();
        checkKafka();
        checkRocketMq();
        checkSink();
        try (var browser = new Browser(broker.process)) {
            browser.step("logInByLink", Browser.token(broker.process.command("console")));
            browser.step("coldTopic", "orders", "first-order");
        }
        broker.awaitCold("hot");
        Await.until(
                "the end of the outage",
                () -> broker.api.call("GET", "/remote").path("state").asText().equals("ready"));
    }

    private void fill() throws Exception {
        Mqtt5BlockingClient sleeper = mqtt("sleeper", new LinkedBlockingQueue<>());
        for (String topic : List.of("plant", "hot")) {
            broker.process.command("topic", "create", topic);
            sleeper.subscribeWith().topicFilter(topic + "/#").qos(MqttQos.AT_LEAST_ONCE).send();
        }
        sleeper.disconnect();
        try (var amqp = amqp().newConnection()) {
            Channel channel = amqp.createChannel();
            channel.queueDeclare("jobs", true, false, false, null);
            channel.queueBind("jobs", "amq.topic", "plant.#");
        }
        Mqtt5BlockingClient publisher = mqtt("publisher", new LinkedBlockingQueue<>());
        VALUES.forEach(it -> publish(publisher, "plant/line", it));
        publisher.disconnect();
        try (var producer = broker.producer(Map.of("transactional.id", "shop"))) {
            producer.initTransactions();

            for (String value : List.of("first-order", "aborted", "second-order")) {
                producer.beginTransaction();

                producer.send(new ProducerRecord<>("orders", value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        broker.awaitCold("plant");
        broker.awaitCold("orders");
    }

    /** A cold partition does not hold up a local one in the same fetch. */
    private void checkOutage() throws Exception {
        try (var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                broker.process.bootstrap(),
                                "auto.offset.reset",
                                "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(List.of(ORDERS, new TopicPartition("hot", 0)));
            assertThat(consumer.poll(Duration.ofSeconds(60)))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("during the outage");
        }
        Await.until(
                "the outage in the status",
                () -> broker.api.call("GET", "/remote").path("reason").asText().contains("503"));
        if (DEEP) {
            TimeUnit.SECONDS.sleep(60); // The length of the outage.
            assertThat(broker.process.command("status")).contains("[remote-unavailable]");
        }
    }

    private void checkReplay() throws InterruptedException {
        BlockingQueue<String> replayed = new LinkedBlockingQueue<>();
        Mqtt5BlockingClient client = mqtt("replayer", replayed);
        client.subscribeWith()
                .topicFilter("$replay/1h/plant/line")
                .qos(MqttQos.AT_LEAST_ONCE)
                .send();
        assertReceivesAll(replayed);
        client.disconnect();
    }

    private void checkKafka() throws Exception {
        assertThat(
                        KafkaRead.all(
                                Map.of(
                                        "bootstrap.servers",
                                        broker.process.bootstrap(),
                                        "isolation.level",
                                        "read_committed"),
                                "orders"))
                .extracting(ConsumerRecord::value)
                .containsExactly("first-order", "second-order");
        broker.awaitCold("orders");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.process.bootstrap()))) {
            assertThat(offset(admin, ORDERS, OffsetSpec.earliestLocal())).isEqualTo(6);
            assertThat(offset(admin, ORDERS, OffsetSpec.latestTiered())).isEqualTo(5);
            var records = KafkaRead.all(broker.process.bootstrap(), "plant");
            for (int index : List.of(0, 120, 199)) {
                long time = records.get(index).timestamp();
                assertThat(
                                offset(
                                        admin,
                                        new TopicPartition("plant", 0),
                                        index == 199
                                                ? OffsetSpec.maxTimestamp()
                                                : OffsetSpec.forTimestamp(time)))
                        .isEqualTo(records.stream().filter(it -> it.timestamp() < time).count());
            }
        }
    }

    private static long offset(Admin admin, TopicPartition partition, OffsetSpec which)
            throws Exception {
        return admin.listOffsets(Map.of(partition, which))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private void checkRocketMq() throws Exception {
        try (var clients = new RemotingClients(broker.process, "", "")) {
            var consumer = new DefaultLitePullConsumer("pullers");
            consumer.setNamesrvAddr(clients.address());
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.start();
            try {
                consumer.assign(consumer.fetchMessageQueues("plant"));
                BlockingQueue<String> pulled = new LinkedBlockingQueue<>();
                Await.until(
                        "RocketMQ's messages",
                        () -> {
                            consumer.poll(100)
                                    .forEach(it -> pulled.add(new String(it.getBody(), UTF_8)));
                            return pulled.size() >= VALUES.size();
                        });
                assertReceivesAll(pulled);
            } finally {
                consumer.shutdown();
            }
        }
    }

    private void createSink() throws IOException {
        broker.process.command("plugin", "install", "connector-file");
        Path config =
                Files.writeString(
                        folder.resolve("sink.yaml"), "topics: orders\npath: out\nformat: text\n");
        broker.process.command(
                "connector",
                "create",
                "out",
                "--plugin",
                "connector-file",
                "--config",
                config.toString());
    }

    private void checkSink() {
        String expected = "first-order\nsecond-order\n";
        File out = broker.process.data().resolve("connector-file/out").toFile();
        Supplier<Stream<File>> files =
                () ->
                        Stream.ofNullable(out.listFiles((_, name) -> name.startsWith("orders-")))
                                .flatMap(Stream::of);
        Await.until(
                "the sink's file",
                () -> files.get().anyMatch(it -> it.length() >= expected.length()));
        assertThat(files.get().findFirst().orElseThrow()).hasContent(expected);
    }

    /** Compares hashes, so that a failure does not print megabytes. */
    private static void assertReceivesAll(BlockingQueue<String> received)
            throws InterruptedException {
        for (int i = 0; i < VALUES.size(); i++) {
            assertThat(Objects.hashCode(received.poll(60, TimeUnit.SECONDS)))
                    .as("message %d", i)
                    .isEqualTo(VALUES.get(i).hashCode());
        }
    }

    private ConnectionFactory amqp() {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.process.amqpPort());
        return factory;
    }

    private Mqtt5BlockingClient mqtt(String id, BlockingQueue<String> inbox) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier(id)
                        .serverHost("127.0.0.1")
                        .serverPort(broker.process.mqttPort())
                        .buildBlocking();
        client.toAsync()
                .publishes(
                        MqttGlobalPublishFilter.ALL,
                        it -> inbox.add(new String(it.getPayloadAsBytes(), UTF_8)));
        client.connectWith().cleanStart(false).noSessionExpiry().send();
        return client;
    }

    private static void publish(Mqtt5BlockingClient client, String topic, String value) {
        client.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(value.getBytes(UTF_8))
                .send();
    }
}
