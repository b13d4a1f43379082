// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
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

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
                    .qos(com.hivemq.client.mqtt.datatypes.MqttQos.AT_LEAST_ONCE)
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
