// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.cluster.PassiveEntry;

import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.JmsQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One broker for a test class, with clients that are closed after each test. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class Amqp10Fixture {
    static final long WAIT_MILLIS = 60_000;

    private final Deque<AutoCloseable> clients = new ArrayDeque<>();
    private Path data;
    EmbeddedBroker broker;

    /** An AMQP 0-9-1 channel with confirms. */
    Channel channel;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        data = directory;
        broker = PassiveEntry.start(configure(EmbeddedBroker.builder(data)));
    }

    EmbeddedBroker.Builder configure(EmbeddedBroker.Builder builder) {
        return builder.plugins("protocol-amqp", "storage-segment");
    }

    @BeforeEach
    void openChannel() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setHandshakeTimeout((int) WAIT_MILLIS);
        channel = closeLater(factory.newConnection()).createChannel();
        channel.confirmSelect();
    }

    @AfterEach
    void closeClients() throws Exception {
        while (!clients.isEmpty()) {
            clients.pop().close();
        }
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    void restart() throws Exception {
        closeClients();
        stop();
        start(data);
        openChannel();
    }

    <C extends AutoCloseable> C closeLater(C client) {
        clients.push(client);
        return client;
    }

    /** Returns a factory of Qpid JMS with further options of its URI. */
    JmsConnectionFactory factory(String... options) {
        return new JmsConnectionFactory(
                "amqp://127.0.0.1:%d?jms.connectTimeout=%d%s"
                        .formatted(
                                broker.port("amqp"),
                                WAIT_MILLIS,
                                Arrays.stream(options)
                                        .map(it -> "&" + it)
                                        .collect(Collectors.joining())));
    }

    JMSContext jms(String... options) {
        return jms(JMSContext.AUTO_ACKNOWLEDGE, options);
    }

    JMSContext jms(int sessionMode, String... options) {
        return closeLater(factory(options).createContext(sessionMode));
    }

    /** Declares a durable queue with AMQP 0-9-1. */
    Queue declare(String name, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(name, true, false, false, arguments);
        return new JmsQueue(name);
    }

    static void send(JMSContext context, Destination destination, String... texts) {
        for (String text : texts) {
            context.createProducer().send(destination, text);
        }
    }

    /** Receives texts until the broker has no more. */
    static List<String> drain(JMSConsumer consumer) {
        return Stream.generate(() -> consumer.receiveBodyNoWait(String.class))
                .takeWhile(Objects::nonNull)
                .toList();
    }

    static List<String> drain(JMSContext context, Destination destination) {
        try (JMSConsumer consumer = context.createConsumer(destination)) {
            return drain(consumer);
        }
    }
}
