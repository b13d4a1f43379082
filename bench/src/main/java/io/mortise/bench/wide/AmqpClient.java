// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** A channel with publisher confirms, whose durable queues and exchanges end with the stage. */
final class AmqpClient {
    private static final int PAYLOAD_BYTES = 100;

    final Channel channel;

    private final Stage stage;
    private final byte[] payload;

    AmqpClient(Stage stage) throws IOException, TimeoutException {
        this.stage = stage;
        this.payload = stage.payload(PAYLOAD_BYTES);
        this.channel = stage.own(connect(stage.server)).createChannel();
        channel.confirmSelect();
    }

    static Connection connect(Server server) throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(server.port("amqp"));
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    String queue(String name, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(name, true, false, false, arguments);
        stage.atEnd(() -> channel.queueDelete(name));
        return name;
    }

    String exchange(String name, String type) throws IOException {
        channel.exchangeDeclare(name, type, true);
        stage.atEnd(() -> channel.exchangeDelete(name));
        return name;
    }

    /** Publishes persistent messages, and waits for their confirms. */
    void publish(String exchange, String key, int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            send(exchange, key, MessageProperties.PERSISTENT_BASIC);
        }
        channel.waitForConfirmsOrDie();
    }

    void send(String exchange, String key, BasicProperties properties) throws IOException {
        channel.basicPublish(exchange, key, properties, payload);
    }

    /** Consumes a queue, and acknowledges each message. */
    void consume(String queue, int prefetch, Arrivals arrivals) throws IOException {
        channel.basicQos(prefetch);
        channel.basicConsume(
                queue,
                (_, delivery) -> {
                    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    arrivals.add(1);
                },
                _ -> {});
    }
}
