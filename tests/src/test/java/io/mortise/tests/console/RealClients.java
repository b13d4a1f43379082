// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** Makes clients of each protocol for a broker, and closes them all. One thread. */
final class RealClients implements AutoCloseable {
    private final BrokerProcess broker;
    private final Deque<AutoCloseable> made = new ArrayDeque<>();

    RealClients(BrokerProcess broker) {
        this.broker = broker;
    }

    /** Not yet connected. */
    Mqtt5BlockingClient mqtt(String id) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier(id)
                        .serverHost("127.0.0.1")
                        .serverPort(broker.mqttPort())
                        .buildBlocking();
        made.push(
                () -> {
                    if (client.getState().isConnected()) {
                        client.disconnect();
                    }
                });
        return client;
    }

    Admin admin() {
        return kept(
                Admin.create(
                        Map.of(
                                "bootstrap.servers",
                                broker.bootstrap(),
                                "client.id",
                                "provisioning")));
    }

    KafkaProducer<String, String> producer(String id) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker.bootstrap(), "client.id", id);
        return kept(new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()));
    }

    KafkaConsumer<String, String> consumer(String group) {
        return consumer(group, Map.of());
    }

    KafkaConsumer<String, String> consumer(String group, Map<String, Object> moreSettings) {
        Map<String, Object> settings = new HashMap<>(moreSettings);
        settings.putAll(
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrap(),
                        "client.id",
                        group + "-1",
                        "group.id",
                        group,
                        "auto.offset.reset",
                        "earliest"));
        return kept(
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer()));
    }

    /** A channel with publisher confirms, on a connection of that name. */
    Channel amqp(String name) throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout(60_000);
        Connection connection = factory.newConnection(name);
        made.push(connection::abort);
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        return channel;
    }

    private <T extends AutoCloseable> T kept(T client) {
        made.push(client);
        return client;
    }

    @Override
    public void close() throws Exception {
        while (!made.isEmpty()) {
            made.pop().close();
        }
    }
}
