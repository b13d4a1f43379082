// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** What an MQTT session, an AMQP queue and a webhook get of the transactions of Kafka producers. */
class OpenTransactionTest {
    private static final String TOPIC = "orders";

    private final List<String> subscriber = new CopyOnWriteArrayList<>();
    private final List<String> queue = new CopyOnWriteArrayList<>();
    private final List<String> expected = new ArrayList<>();

    @Test
    void aTransactionComesAtItsCommitAndHoldsNothingBackAlsoAcrossARestart(@TempDir Path data)
            throws Exception {
        int kafkaPort = FreePorts.next();
        List<String> slowly = IntStream.range(0, 200).mapToObj(i -> text("slow " + i)).toList();
        var slow = producer("slow", kafkaPort);
        var quick = producer("quick", kafkaPort);
        try (var hook = new Receiver()) {
            try (var broker = start(data, kafkaPort)) {
                broker.topic(TOPIC, 1);
                broker.connector(
                        "hook", "connector-http", TOPIC, "{\"url\": \"" + hook.url() + "\"}");
                try (var _ = new Readers(broker)) {
                    slow.initTransactions();
                    quick.initTransactions();
                    slow.beginTransaction();
                    send(slow, slowly.subList(0, 100));
                    quick.beginTransaction();
                    send(quick, List.of(text("aborted")));
                    quick.abortTransaction();
                    quick.beginTransaction();
                    send(quick, List.of(text("quick")));
                    quick.commitTransaction();
                    allGet(hook, List.of(text("quick")));
                    broker.publish(TOPIC + "/k", text("plain"));
                    allGet(hook, List.of(text("plain")));
                    awaitNoLag(broker);
                    awaitAcknowledged(broker);
                }
            }
            try (var broker = start(data, kafkaPort);
                    var _ = new Readers(broker)) {
                broker.publish(TOPIC + "/k", text("after the restart"));
                allGet(hook, List.of(text("after the restart")));
                send(slow, slowly.subList(100, 200));
                slow.commitTransaction();
                allGet(hook, slowly);

                awaitNoLag(broker);
                assertThat(broker.read(TOPIC, expected.size()))
                        .as("Kafka's consumers keep the order of offsets")
                        .extracting(ConsumerRecord::value)
                        .startsWith(slowly.getFirst())
                        .containsExactlyInAnyOrderElementsOf(expected);
            }
        } finally {
            slow.close(Duration.ZERO);
            quick.close(Duration.ZERO);
        }
    }

    private static ConnectorBroker start(Path data, int kafkaPort) throws Exception {
        return ConnectorBroker.start(data, kafkaPort, "connector-http", "protocol-amqp");
    }

    /** The receiver of webhooks takes JSON only. */
    private static String text(String text) {
        return '"' + text + '"';
    }

    private static KafkaProducer<String, String> producer(String id, int port) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + port,
                        "transactional.id",
                        id,
                        "transaction.timeout.ms",
                        600_000,
                        "compression.type",
                        "lz4",
                        "batch.size",
                        200);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static void send(KafkaProducer<String, String> producer, List<String> values)
            throws Exception {
        var sent = values.stream().map(it -> producer.send(new ProducerRecord<>(TOPIC, "k", it)));
        for (var each : sent.toList()) {
            each.get();
        }
    }

    private void allGet(Receiver hook, List<String> more) {
        expected.addAll(more);
        ConnectorBroker.await(
                () ->
                        Math.min(subscriber.size(), Math.min(queue.size(), hook.taken.size()))
                                >= expected.size(),
                () ->
                        "not "
                                + more
                                + ": MQTT "
                                + subscriber
                                + ", AMQP "
                                + queue
                                + ", "
                                + hook.taken);
        assertThat(subscriber).as("MQTT").isEqualTo(expected);
        assertThat(queue).as("AMQP").isEqualTo(expected);
        assertThat(hook.taken).extracting(Receiver.Request::body).isEqualTo(expected);
    }

    /** Neither markers nor what is open count as something that waits. */
    private static void awaitNoLag(ConnectorBroker broker) {
        ConnectorBroker.await(
                () -> broker.status("hook").at("/lag/0/lag").asLong(-1) == 0,
                () -> "the sink lags");
    }

    /** Otherwise QoS 1 may bring a message again. */
    private static void awaitAcknowledged(ConnectorBroker broker) {
        ConnectorBroker.await(
                () ->
                        broker.request("GET", "/sessions/reader", null).path("inFlight").asInt(-1)
                                == 0,
                () -> "the session has messages in flight");
    }

    /** A persistent session and a durable queue, while they are connected. */
    private final class Readers implements AutoCloseable {
        private final Mqtt5AsyncClient mqtt;
        private final Connection amqp;

        Readers(ConnectorBroker broker) throws Exception {
            mqtt =
                    Mqtt5Client.builder()
                            .identifier("reader")
                            .serverHost("127.0.0.1")
                            .serverPort(broker.mqttPort())
                            .buildAsync();
            mqtt.publishes(
                    MqttGlobalPublishFilter.ALL,
                    it -> subscriber.add(new String(it.getPayloadAsBytes(), UTF_8)));
            boolean present =
                    mqtt.connectWith()
                            .cleanStart(false)
                            .sessionExpiryInterval(3600)
                            .restrictions()
                            .receiveMaximum(10)
                            .applyRestrictions()
                            .send()
                            .get()
                            .isSessionPresent();
            var factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(broker.broker().port("amqp"));
            amqp = factory.newConnection();
            Channel channel = amqp.createChannel();
            if (!present) {
                mqtt.subscribeWith()
                        .topicFilter(TOPIC + "/#")
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .send()
                        .get();
                channel.queueDeclare("q", true, false, false, null);
                channel.queueBind("q", "amq.topic", TOPIC + ".#");
            }
            channel.basicQos(10);
            channel.basicConsume(
                    "q",
                    (tag, message) -> {
                        channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
                        queue.add(new String(message.getBody(), UTF_8));
                    },
                    tag -> {});
        }

        @Override
        public void close() throws IOException {
            mqtt.disconnect().join();
            amqp.close();
        }
    }
}
