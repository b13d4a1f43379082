// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperty;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.LongString;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A real client of each protocol, all at the address {@code factory/line1}. They write and read
 * headers as OpenTelemetry's instrumentation of each does.
 */
final class TracedClients implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final EmbeddedBroker broker;
    private final String token;
    private final Mqtt5BlockingClient mqtt;
    private final Mqtt5BlockingClient.Mqtt5Publishes mqttReceived;
    private final Connection amqp;
    private final Channel channel;
    private final BlockingQueue<Delivery> amqpReceived = new LinkedBlockingQueue<>();
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;

    /** How a message is published. */
    enum Way {
        MQTT("mqtt"),
        KAFKA("kafka"),
        AMQP_TEXT("amqp"),
        AMQP_BYTES("amqp"),
        REST_BODY("http"),
        REST_HEADERS("http");

        final String protocol;

        Way(String protocol) {
            this.protocol = protocol;
        }
    }

    TracedClients(EmbeddedBroker broker, String token) throws Exception {
        this.broker = broker;
        this.token = token;
        mqtt = mqtt(broker);
        mqttReceived = mqtt.publishes(MqttGlobalPublishFilter.ALL);
        mqtt.subscribeWith().topicFilter("factory/#").qos(MqttQos.AT_LEAST_ONCE).send();

        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setHandshakeTimeout((int) PATIENCE.toMillis());
        amqp = factory.newConnection();
        channel = amqp.createChannel();
        channel.queueDeclare("orders", true, false, false, Map.of());
        channel.queueBind("orders", "amq.topic", "factory.#");
        channel.basicConsume("orders", true, (_, it) -> amqpReceived.add(it), _ -> {});

        producer = producer("zstd", "all");
        consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", bootstrap(), "fetch.max.wait.ms", 100),
                        new StringDeserializer(),
                        new StringDeserializer());
        consumer.assign(List.of(new TopicPartition("factory", 0)));
        consumer.seek(new TopicPartition("factory", 0), 0);
    }

    static Mqtt5BlockingClient mqtt(EmbeddedBroker broker) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier("sensor-1")
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        client.connect();
        return client;
    }

    static Mqtt5Publish message(String topic, MqttQos qos, Map<String, String> headers) {
        List<Mqtt5UserProperty> properties =
                headers.entrySet().stream()
                        .map(it -> Mqtt5UserProperty.of(it.getKey(), it.getValue()))
                        .toList();
        return Mqtt5Publish.builder()
                .topic(topic)
                .qos(qos)
                .payload("21.5".getBytes(UTF_8))
                .userProperties(Mqtt5UserProperties.of(properties))
                .build();
    }

    Mqtt5BlockingClient mqtt() {
        return mqtt;
    }

    Channel channel() {
        return channel;
    }

    private String bootstrap() {
        return "127.0.0.1:" + broker.port("kafka");
    }

    KafkaProducer<String, String> producer(String compression, String acks) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap(),
                        "compression.type",
                        compression,
                        "acks",
                        acks,
                        "linger.ms",
                        60_000),
                new StringSerializer(),
                new StringSerializer());
    }

    static ProducerRecord<String, String> record(String topic, Map<String, String> headers) {
        var record = new ProducerRecord<>(topic, "line1", "21.5");
        headers.forEach((name, value) -> record.headers().add(name, value.getBytes(UTF_8)));
        return record;
    }

    void publish(Way way, Map<String, String> headers) throws Exception {
        switch (way) {
            case MQTT -> mqtt.publish(message("factory/line1", MqttQos.AT_LEAST_ONCE, headers));
            case KAFKA -> {
                var sent = producer.send(record("factory", headers));
                producer.flush();
                sent.get();
            }
            case AMQP_TEXT, AMQP_BYTES -> {
                Map<String, Object> table = new HashMap<>(headers);
                if (way == Way.AMQP_BYTES) {
                    headers.forEach((name, value) -> table.put(name, value.getBytes(UTF_8)));
                }
                var properties = new AMQP.BasicProperties.Builder().headers(table).build();
                channel.basicPublish(
                        "amq.topic", "factory.line1", properties, "21.5".getBytes(UTF_8));
            }
            case REST_BODY -> post(Map.of(), headers);
            case REST_HEADERS -> post(headers, Map.of());
        }
    }

    void post(Map<String, String> ofRequest, Map<String, String> ofMessage) throws Exception {
        List<?> headers =
                ofMessage.entrySet().stream()
                        .map(it -> Map.of("name", it.getKey(), "value", it.getValue()))
                        .toList();
        String body =
                new ObjectMapper()
                        .writeValueAsString(
                                Map.of(
                                        "topic",
                                        "factory/line1",
                                        "value",
                                        "21.5",
                                        "headers",
                                        headers));
        URI url = URI.create("http://127.0.0.1:" + broker.port("admin") + "/api/v1/messages");
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url)
                        .header("Authorization", "Bearer " + token)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body));
        ofRequest.forEach(request::header);
        try (HttpClient http = HttpClient.newHttpClient()) {
            var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        }
    }

    /** Headers of the next message, by the protocol that got it. Only text counts. */
    Map<String, Map<String, String>> receive() throws InterruptedException {
        Map<String, String> byMqtt = new HashMap<>();
        mqttReceived
                .receive(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .orElseThrow()
                .getUserProperties()
                .asList()
                .forEach(it -> byMqtt.put(it.getName().toString(), it.getValue().toString()));

        Map<String, String> byAmqp = new HashMap<>();
        Delivery delivery = amqpReceived.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        if (delivery.getProperties().getHeaders() != null) {
            delivery.getProperties()
                    .getHeaders()
                    .forEach(
                            (name, value) ->
                                    byAmqp.put(
                                            name,
                                            value instanceof LongString text
                                                    ? text.toString()
                                                    : "no text"));
        }

        Map<String, String> byKafka = new HashMap<>();
        ConsumerRecord<String, String> record = consumer.poll(PATIENCE).iterator().next();
        record.headers().forEach(it -> byKafka.put(it.key(), new String(it.value(), UTF_8)));
        return Map.of("mqtt", byMqtt, "amqp", byAmqp, "kafka", byKafka);
    }

    @Override
    public void close() throws Exception {
        consumer.close();
        producer.close();
        amqp.close();
        mqttReceived.close();
        mqtt.disconnect();
    }
}
