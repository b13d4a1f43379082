// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mortise.connector.testing.RabbitServer;
import io.mortise.connector.testing.SharedServer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The one RabbitMQ of all tests here, and an application that uses it. */
final class Rabbit extends SharedServer<RabbitServer> {
    static final int MAX_MESSAGE_BYTES = 100_000;

    private static final AtomicInteger QUEUES = new AtomicInteger();

    interface Work {
        void on(Channel channel) throws Exception;
    }

    Rabbit() {
        super(
                RabbitServer.class,
                () -> new RabbitServer("max_message_size = " + MAX_MESSAGE_BYTES));
    }

    /** The URI, and more settings as name and value. */
    Map<String, String> settings(String... more) {
        Map<String, String> settings = new HashMap<>(Map.of("connection.uri", server().uri()));
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return settings;
    }

    /** Returns when what the work published is confirmed. */
    void run(Work work) throws Exception {
        var factory = new ConnectionFactory();
        factory.setUri(server().uri());
        factory.setAutomaticRecoveryEnabled(false);
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            work.on(channel);
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    /** The name of a new durable queue. */
    String queue(Map<String, Object> arguments) throws Exception {
        String name = "queue-" + QUEUES.incrementAndGet();
        run(it -> it.queueDeclare(name, true, false, false, arguments));
        return name;
    }

    void publish(String queue, List<String> bodies) throws Exception {
        var persistent = new BasicProperties.Builder().deliveryMode(2).build();
        run(
                it -> {
                    for (String body : bodies) {
                        it.basicPublish("", queue, persistent, body.getBytes(UTF_8));
                    }
                });
    }

    /** Empties a queue. */
    List<GetResponse> take(String queue) throws Exception {
        List<GetResponse> all = new ArrayList<>();
        run(
                it -> {
                    for (var next = it.basicGet(queue, true);
                            next != null;
                            next = it.basicGet(queue, true)) {
                        all.add(next);
                    }
                });
        return all;
    }

    List<String> takeBodies(String queue) throws Exception {
        return take(queue).stream().map(it -> new String(it.getBody(), UTF_8)).toList();
    }
}
