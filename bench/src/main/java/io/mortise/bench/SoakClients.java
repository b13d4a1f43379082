// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Connects a producer and a consumer in each protocol for {@link Soak}. They last until the process
 * ends.
 */
final class SoakClients {
    private static final int KEYS = 1_000;

    /** Sends a message without waiting for its acknowledgement. */
    interface Sender {
        void send(int number, byte[] payload) throws Exception;
    }

    private final Options ports;

    SoakClients(Options ports) {
        this.ports = ports;
    }

    Sender connect(String protocol, Consumer<byte[]> receiver) throws Exception {
        return switch (protocol) {
            case "MQTT" -> mqtt(receiver);
            case "Kafka" -> kafka(receiver);
            case "AMQP 0-9-1" -> amqp(receiver);
            case "AMQP 1.0" -> jms(receiver);
            case "RocketMQ" -> rocketMq(receiver);
            case "NATS" -> nats(receiver);
            default -> throw new IllegalArgumentException("unknown protocol " + protocol);
        };
    }

    BlockingMqttClient mqttClient(String clientId, boolean persistent) throws InterruptedException {
        return new BlockingMqttClient(ports.number("mqtt"), clientId, persistent, _ -> {});
    }

    Connection amqpConnection() throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(ports.number("amqp"));
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    Admin kafkaAdmin() {
        return Admin.create(Map.of("bootstrap.servers", address("kafka")));
    }

    KafkaProducer<byte[], byte[]> kafkaProducer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", address("kafka"), "linger.ms", 0),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Returns a member of the group that has the topic's name. */
    KafkaConsumer<byte[], byte[]> kafkaConsumer(String topic) {
        var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                address("kafka"),
                                "group.id",
                                topic,
                                "auto.offset.reset",
                                "earliest"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private String address(String listener) {
        return "127.0.0.1:" + ports.number(listener);
    }

    private Sender mqtt(Consumer<byte[]> receiver) throws InterruptedException {
        new BlockingMqttClient(ports.number("mqtt"), "reader", true, receiver)
                .subscribeAndWait("compacted/#");
        BlockingMqttClient writer = mqttClient("writer", false);
        return (number, payload) ->
                writer.publish(List.of("compacted/" + number % KEYS), payload, false);
    }

    private Sender kafka(Consumer<byte[]> receiver) {
        KafkaConsumer<byte[], byte[]> consumer = kafkaConsumer("tiered");
        Run.repeat(
                "kafka-consumer",
                () ->
                        consumer.poll(Duration.ofSeconds(1))
                                .forEach(it -> receiver.accept(it.value())));
        KafkaProducer<byte[], byte[]> producer = kafkaProducer();
        return (_, payload) -> {
            var _ = producer.send(new ProducerRecord<>("tiered", payload));
        };
    }

    private Sender amqp(Consumer<byte[]> receiver) throws IOException, TimeoutException {
        Channel reading = amqpConnection().createChannel();
        reading.queueDeclare("jobs", true, false, false, null);
        reading.basicQos(1_000);
        reading.basicConsume(
                "jobs",
                (_, delivery) -> {
                    receiver.accept(delivery.getBody());
                    reading.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                },
                _ -> Run.fail("the AMQP consumer was cancelled"));
        Channel writing = amqpConnection().createChannel();
        writing.confirmSelect();
        return (_, payload) ->
                writing.basicPublish("", "jobs", MessageProperties.PERSISTENT_BASIC, payload);
    }

    private Sender jms(Consumer<byte[]> receiver) {
        var factory =
                new JmsConnectionFactory(
                        "guest", "guest", "amqp://" + address("amqp") + "?jms.forceAsyncSend=true");
        JMSContext reading = factory.createContext();
        var queue = reading.createQueue("orders");
        reading.createConsumer(queue)
                .setMessageListener(
                        it -> Run.orFail(() -> receiver.accept(it.getBody(byte[].class))));
        JMSProducer producer = factory.createContext().createProducer();
        return (_, payload) -> producer.send(queue, payload);
    }

    private Sender rocketMq(Consumer<byte[]> receiver) throws MQClientException {
        var consumer = new DefaultMQPushConsumer("trades");
        consumer.setNamesrvAddr(address("rocketmq"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("trades", "*");
        MessageListenerConcurrently listener =
                (batch, _) -> {
                    batch.forEach(it -> receiver.accept(it.getBody()));
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                };
        consumer.registerMessageListener(listener);
        consumer.start();
        var producer = new DefaultMQProducer("trades");
        producer.setNamesrvAddr(address("rocketmq"));
        producer.setSendMsgTimeout(60_000);
        producer.start();
        var callback =
                new SendCallback() {
                    @Override
                    public void onSuccess(SendResult result) {}

                    @Override
                    public void onException(Throwable failure) {
                        Run.fail(failure);
                    }
                };
        return (_, payload) -> producer.send(new Message("trades", payload), callback);
    }

    private Sender nats(Consumer<byte[]> receiver) throws IOException {
        var client = new NatsClient(ports.number("nats"));
        client.call("SUB signals.all 1");
        Run.repeat(
                "nats-consumer",
                () -> {
                    client.next();
                    receiver.accept(client.payloadBytes());
                });
        return (_, payload) ->
                client.send(
                        ("PUB signals.all "
                                        + payload.length
                                        + "\r\n"
                                        + new String(payload, ISO_8859_1)
                                        + "\r\n")
                                .getBytes(ISO_8859_1));
    }
}
