// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The same messages in AMQP, MQTT and Kafka (docs/mapping.md). */
class OtherProtocolsTest {
    private static AmqpBroker broker;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void amqTopicSharesItsAddressesWithMqtt() throws Exception {
        Mqtt5BlockingClient mqtt =
                Mqtt5Client.builder()
                        .identifier("beside")
                        .serverHost("127.0.0.1")
                        .serverPort(broker.broker().port("mqtt"))
                        .buildBlocking();
        mqtt.connect();
        try (Connection connection = broker.connect();
                Mqtt5BlockingClient.Mqtt5Publishes arrived =
                        mqtt.publishes(MqttGlobalPublishFilter.ALL)) {
            mqtt.subscribeWith().topicFilter("factory/+/set").send();
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "amq.topic", "factory.*.temp");

            mqtt.publishWith()
                    .topic("factory/line1.a/temp")
                    .payload("20".getBytes(UTF_8))
                    .contentType("text/plain")
                    .userProperties()
                    .add("unit", "C")
                    .applyUserProperties()
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
            GetResponse measured = channel.basicGet(queue, true);
            assertThat(measured).isNotNull();
            assertThat(measured.getBody()).asString().isEqualTo("20");
            assertThat(measured.getEnvelope().getExchange()).isEqualTo("amq.topic");
            assertThat(measured.getEnvelope().getRoutingKey()).isEqualTo("factory.line1%2Ea.temp");
            assertThat(measured.getProps().getContentType()).isEqualTo("text/plain");
            assertThat(measured.getProps().getHeaders().get("unit")).hasToString("C");

            AMQP.BasicProperties properties =
                    new AMQP.BasicProperties.Builder()
                            .contentType("text/x")
                            .headers(Map.of("n", 5))
                            .build();
            channel.basicPublish("amq.topic", "factory.line2.set", properties, "x".getBytes(UTF_8));
            Mqtt5Publish wanted = arrived.receive(10, TimeUnit.SECONDS).orElseThrow();
            assertThat(wanted.getTopic()).hasToString("factory/line2/set");
            assertThat(wanted.getPayloadAsBytes()).asString().isEqualTo("x");
            assertThat(wanted.getContentType()).map(Object::toString).contains("text/x");
            assertThat(wanted.getUserProperties().asList()).hasToString("[(n, 5)]");
        } finally {
            mqtt.disconnect();
        }
    }

    @Test
    void mqttOmitsAKafkaHeaderWithALineBreak() throws Exception {
        Mqtt5BlockingClient mqtt = mqtt("traces");
        try (var arrived = mqtt.publishes(MqttGlobalPublishFilter.ALL);
                var producer = producer()) {
            mqtt.subscribeWith().topicFilter("failures/#").send();
            var record = new ProducerRecord<>("failures", "a", "first");
            record.headers()
                    .add("error", "failed\n\tat Main".getBytes(UTF_8))
                    .add("cause", "größe".getBytes(UTF_8));
            producer.send(record).get();
            Mqtt5Publish message = arrived.receive(10, TimeUnit.SECONDS).orElseThrow();
            assertThat(message.getUserProperties().asList()).hasToString("[(cause, größe)]");
        } finally {
            mqtt.disconnect();
        }
    }

    private static Mqtt5BlockingClient mqtt(String id) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier(id)
                        .serverHost("127.0.0.1")
                        .serverPort(broker.broker().port("mqtt"))
                        .buildBlocking();
        client.connect();
        return client;
    }

    private static KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", kafka()),
                new StringSerializer(),
                new StringSerializer());
    }

    @Test
    void wildcardsGetEachMessageOfEveryProtocolOnce() throws Exception {
        Mqtt5BlockingClient mqtt = mqtt("watcher");
        try (Connection connection = broker.connect();
                var arrived = mqtt.publishes(MqttGlobalPublishFilter.ALL);
                var producer = producer()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            Map<String, String> queues =
                    bind(channel, "#", "*.temp", "#.temp", "dev2.#.temp", "#.hall.#");
            channel.queueBind(queues.get("#"), "amq.topic", "dev1.#");
            channel.queueDeclare("temp", false, true, true, null);
            channel.exchangeBind("amq.fanout", "amq.topic", "dev3.*");
            channel.queueBind("temp", "amq.fanout", "");
            mqtt.subscribeWith().topicFilter("#").qos(MqttQos.AT_LEAST_ONCE).send();

            for (String topic : List.of("dev1/temp", "dev1/door")) {
                mqtt.publishWith().topic(topic).qos(MqttQos.AT_LEAST_ONCE).send();
            }
            producer.send(new ProducerRecord<>("dev2", "hall/temp", "")).get();
            channel.basicPublish("amq.topic", "dev3.temp", null, new byte[0]);
            channel.basicPublish("", "temp", null, new byte[0]);
            channel.basicPublish("amq.topic", "last", null, new byte[0]);
            channel.waitForConfirmsOrDie(10_000);

            assertThat(keys(channel, queues.get("#")))
                    .containsExactlyInAnyOrder(
                            "dev1.temp", "dev1.door", "dev2.hall.temp", "dev3.temp", "last");
            assertThat(keys(channel, queues.get("*.temp")))
                    .containsExactly("dev1.temp", "dev3.temp");
            assertThat(keys(channel, queues.get("#.temp")))
                    .containsExactlyInAnyOrder("dev1.temp", "dev2.hall.temp", "dev3.temp");
            assertThat(keys(channel, queues.get("dev2.#.temp"))).containsExactly("dev2.hall.temp");
            assertThat(keys(channel, queues.get("#.hall.#"))).containsExactly("dev2.hall.temp");
            assertThat(keys(channel, "temp")).containsExactly("dev3.temp", "temp");
            List<String> topics = new ArrayList<>();
            while (!topics.contains("last")) {
                topics.add(
                        arrived.receive(10, TimeUnit.SECONDS).orElseThrow().getTopic().toString());
            }
            assertThat(topics)
                    .containsExactlyInAnyOrder(
                            "dev1/temp",
                            "dev1/door",
                            "dev2/hall/temp",
                            "dev3/temp",
                            "amq.default/temp",
                            "last");
        } finally {
            mqtt.disconnect();
        }
    }

    @Test
    void keysThatDifferOnlyInEscapesReachOnlyTheirOwnQueues() throws Exception {
        try (Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            Map<String, String> queues =
                    bind(
                            channel,
                            "sms.+49",
                            "sms.%2B49",
                            "sms.%252B49",
                            "sms.a/b",
                            "sms.a%2Fb",
                            "sms.50%",
                            "sms.50%25");
            for (String key : queues.keySet()) {
                channel.basicPublish("amq.topic", key, null, new byte[0]);
            }
            channel.waitForConfirmsOrDie(10_000);
            for (var queue : queues.entrySet()) {
                assertThat(keys(channel, queue.getValue())).containsExactly(queue.getKey());
            }
        }
    }

    /**
     * Binds a new queue to {@code amq.topic} with each key, and returns the queues by their keys.
     */
    private static Map<String, String> bind(Channel channel, String... keys) throws IOException {
        Map<String, String> queues = new HashMap<>();
        for (String key : keys) {
            queues.put(key, channel.queueDeclare().getQueue());
            channel.queueBind(queues.get(key), "amq.topic", key);
        }
        return queues;
    }

    /** Empties a queue, and returns the routing keys of its messages. */
    private static List<String> keys(Channel channel, String queue) throws IOException {
        List<String> keys = new ArrayList<>();
        for (GetResponse next; (next = channel.basicGet(queue, true)) != null; ) {
            keys.add(next.getEnvelope().getRoutingKey());
        }
        return keys;
    }

    @Test
    void kafkaReadsWhatAnExchangeTook() throws Exception {
        try (Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("orders", "topic", true);
            for (String queue : List.of("a", "b", "c")) {
                channel.queueDeclare(queue, true, false, false, null);
                channel.queueBind(queue, "orders", "eu.#");
            }
            channel.confirmSelect();
            AMQP.BasicProperties properties =
                    new AMQP.BasicProperties.Builder().contentType("text/x").build();
            channel.basicPublish("orders", "eu.new", properties, "one".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(10_000);
            List<ConsumerRecord<String, String>> records = read("amq.exchange.orders");
            assertThat(records).as("one append for three queues").hasSize(1);
            assertThat(records.get(0).key()).isEqualTo("eu/new");
            assertThat(records.get(0).value()).isEqualTo("one");
            assertThat(records.get(0).headers().lastHeader("content-type").value())
                    .asString()
                    .isEqualTo("text/x");
        }
    }

    @Test
    void aKafkaRecordFromTheFutureDoesNotReorderABacklog() throws Exception {
        try (Connection connection = broker.connect();
                var producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of("bootstrap.servers", kafka()),
                                new StringSerializer(),
                                new StringSerializer())) {
            broker.broker()
                    .broker()
                    .topics()
                    .create(new TopicSpec(TenantId.DEFAULT, "skewed", 4, Map.of(), false))
                    .toCompletableFuture()
                    .join();
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "amq.topic", "skewed.#");
            producer.partitionsFor("skewed");
            long future = System.currentTimeMillis() + 1_000;
            producer.send(new ProducerRecord<>("skewed", 0, future, "kafka", "kafka")).get();
            List<String> sent = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
            for (String body : sent) {
                channel.basicPublish("amq.topic", "skewed." + body, null, body.getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(10_000);
            Await.until("the record's time", () -> System.currentTimeMillis() > future);

            List<String> received = new ArrayList<>();
            for (int i = 0; i <= sent.size(); i++) {
                received.add(new String(channel.basicGet(queue, true).getBody(), UTF_8));
            }

            assertThat(received).containsSubsequence(sent);
        }
    }

    @Test
    void librdkafkaReadsEveryRecordOfABurstAsCreateTime() throws Exception {
        try (Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            String queue = channel.queueDeclare().getQueue();
            List<String> topics = List.of("even", "odd");
            for (String topic : topics) {
                channel.queueBind(queue, "amq.topic", topic + ".#");
            }
            for (int i = 0; i < 2_000; i++) {
                channel.basicPublish("amq.topic", topics.get(i % 2) + ".x", null, new byte[1]);
            }
            channel.waitForConfirmsOrDie(20_000);

            Process kcat =
                    new ProcessBuilder(
                                    "kcat", "-b", kafka(), "-C", "-t", "odd", "-c", "1000", "-e",
                                    "-q", "-J")
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();

            assertThat(new String(kcat.getInputStream().readAllBytes(), UTF_8).lines())
                    .hasSize(1_000)
                    .allMatch(it -> it.contains("\"tstype\":\"create\""));
        }
    }

    private static String kafka() {
        return "127.0.0.1:" + broker.broker().port("kafka");
    }

    private static List<ConsumerRecord<String, String>> read(String topic) {
        Map<String, Object> settings =
                Map.of(
                        ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        kafka(),
                        ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                        "earliest");
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            assertThat(end).isPositive();
            return consumer.poll(Duration.ofSeconds(10)).records(partition);
        }
    }
}
