// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.login.QuickPasswords;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;

/** A broker that speaks AMQP, with MQTT and Kafka beside it. */
final class AmqpBroker implements AutoCloseable {
    private final EmbeddedBroker broker;

    private AmqpBroker(EmbeddedBroker broker) {
        this.broker = broker;
    }

    /** Starts on new or earlier data. */
    static AmqpBroker start(Path data) throws IOException, InterruptedException {
        return new AmqpBroker(PassiveEntry.start(builder(data)));
    }

    /** The same, for who wants more. */
    static EmbeddedBroker.Builder builder(Path data) {
        return EmbeddedBroker.builder(data)
                .plugins("protocol-amqp", "protocol-mqtt", "protocol-kafka", "storage-segment");
    }

    static AmqpBroker start(EmbeddedBroker.Builder wanted)
            throws IOException, InterruptedException {
        return new AmqpBroker(PassiveEntry.start(wanted));
    }

    /** The same, where users may be added. */
    static AmqpBroker startWithUsers(Path data) throws IOException, InterruptedException {
        return new AmqpBroker(
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .config(QuickPasswords.CONFIG)
                                .plugins("protocol-amqp", "auth-builtin", "storage-segment")));
    }

    /** The whole broker. */
    EmbeddedBroker broker() {
        return broker;
    }

    /** As an application connects that was told nothing but the port. */
    ConnectionFactory factory() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setAutomaticRecoveryEnabled(false);
        return factory;
    }

    /** The same for a user. */
    ConnectionFactory factory(String user, String password) {
        ConnectionFactory factory = factory();
        factory.setUsername(user);
        factory.setPassword(password);
        return factory;
    }

    /** An MQTT client of the same broker, which is not connected yet. */
    Mqtt5BlockingClient device(String id, String user, String password) {
        return Mqtt5Client.builder()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(broker.port("mqtt"))
                .simpleAuth()
                .username(user)
                .password(password.getBytes(UTF_8))
                .applySimpleAuth()
                .buildBlocking();
    }

    /** Where clients in other languages connect to. */
    String url() {
        return "amqp://127.0.0.1:" + broker.port("amqp");
    }

    Connection connect() throws IOException, TimeoutException {
        return factory().newConnection();
    }

    @Override
    public void close() {
        broker.close();
    }
}
