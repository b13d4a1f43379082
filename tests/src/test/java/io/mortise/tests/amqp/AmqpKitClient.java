// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An AMQP client for the protocol kit. It publishes to {@code amq.topic} with confirms, and
 * consumes from the queue of the topic's name without a prefetch limit.
 */
final class AmqpKitClient implements ProtocolClient {
    private static final String EXCHANGE = "amq.topic";
    private static final int TIMEOUT_MILLIS = 60_000;

    private final BlockingQueue<Delivery> inbox = new LinkedBlockingQueue<>();
    private final Connection connection;
    private final Channel channel;

    AmqpKitClient(InetSocketAddress address, @Nullable Login login)
            throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setHost(address.getHostString());
        factory.setPort(address.getPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout(TIMEOUT_MILLIS);
        if (login == null) {
            factory.setSaslConfig(DefaultSaslConfig.ANONYMOUS);
        } else {
            factory.setUsername(login.user());
            factory.setPassword(login.password());
            factory.setVirtualHost(login.tenant().equals("default") ? "/" : login.tenant());
        }
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    void declareQueue(String topic) throws IOException {
        channel.queueDeclare(topic, true, false, false, Map.of());
        channel.queueBind(topic, EXCHANGE, topic);
    }

    @Override
    public void publish(String topic, String text) throws IOException, InterruptedException {
        channel.basicPublish(
                EXCHANGE, topic, MessageProperties.PERSISTENT_BASIC, text.getBytes(UTF_8));
        if (!channel.waitForConfirms()) {
            throw new IOException("The broker answered with basic.nack");
        }
    }

    @Override
    public void subscribe(String topic) throws IOException {
        channel.basicConsume(topic, false, (_, delivery) -> inbox.add(delivery), _ -> {});
    }

    @Override
    public @Nullable String receive(Duration timeout) throws IOException, InterruptedException {
        Delivery delivery = inbox.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (delivery == null) {
            return null;
        }
        if (channel.isOpen()) {
            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        }
        return new String(delivery.getBody(), UTF_8);
    }

    @Override
    public void close() {
        connection.abort(TIMEOUT_MILLIS);
    }
}
