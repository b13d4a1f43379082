// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import static com.rabbitmq.client.MessageProperties.PERSISTENT_BASIC;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The features of AMQP 0-9-1. An operation is a delivery unless its name says otherwise. */
final class AmqpScenes {
    private static final int WINDOW = 100;
    private static final int PRIORITIES = 10;

    private AmqpScenes() {}

    static List<Scene> all() {
        return List.of(
                new Scene("AMQP, basic.get", "waiting", 2_000, AmqpScenes::get),
                new Scene("AMQP, prefetch 1", "consumers", 2, it -> work(it, Map.of(), 1)),
                new Scene(
                        "AMQP, quorum queue",
                        "consumers",
                        2,
                        it -> work(it, Map.of("x-queue-type", "quorum"), WINDOW)),
                new Scene(
                        "AMQP, priorities",
                        "consumers",
                        2,
                        it -> work(it, Map.of("x-max-priority", PRIORITIES), WINDOW)),
                new Scene("AMQP, among idle queues", "queues", 200, AmqpScenes::amongQueues),
                new Scene("AMQP, fanout", "queues", 100, it -> fanOut(it, "fanout", false)),
                new Scene(
                        "AMQP, fanout behind an exchange",
                        "queues",
                        100,
                        it -> fanOut(it, "fanout", true)),
                new Scene(
                        "AMQP, headers exchange", "queues", 10, it -> fanOut(it, "headers", false)),
                new Scene("AMQP, topic exchange", "bindings", 1_000, AmqpScenes::bindings),
                new Scene(
                        "AMQP, dead letters by expiry", "messages at once", 50, AmqpScenes::expiry),
                new Scene("AMQP, transactions", "messages each", 2, AmqpScenes::transactions));
    }

    private static void get(Stage stage) throws Exception {
        var client = new AmqpClient(stage);
        String queue = client.queue(stage.name, Map.of());
        client.publish("", queue, stage.size);
        stage.time(
                "",
                () -> {
                    client.publish("", queue, WINDOW);
                    for (int i = 0; i < WINDOW; i++) {
                        GetResponse got =
                                Objects.requireNonNull(client.channel.basicGet(queue, false));
                        client.channel.basicAck(got.getEnvelope().getDeliveryTag(), false);
                    }
                    return WINDOW;
                });
    }

    private static void work(Stage stage, Map<String, Object> arguments, int prefetch)
            throws Exception {
        var writer = new AmqpClient(stage);
        String queue = writer.queue(stage.name, arguments);
        var arrivals = new Arrivals();
        for (int i = 0; i < stage.size; i++) {
            new AmqpClient(stage).consume(queue, prefetch, arrivals);
        }
        boolean prioritized = arguments.containsKey("x-max-priority");
        stage.time(
                "",
                () -> {
                    for (int i = 0; i < WINDOW; i++) {
                        int priority = prioritized ? i % PRIORITIES : 0;
                        writer.send(
                                "", queue, PERSISTENT_BASIC.builder().priority(priority).build());
                    }
                    writer.channel.waitForConfirmsOrDie();
                    return arrivals.await(WINDOW);
                });
    }

    private static void amongQueues(Stage stage) throws Exception {
        var client = new AmqpClient(stage);
        String exchange = client.exchange(stage.name, "direct");
        for (String name : stage.names()) {
            client.channel.queueBind(client.queue(name, Map.of()), exchange, name);
        }
        String requests = client.queue(stage.name, Map.of());
        var responder = new AmqpClient(stage);
        responder.channel.basicConsume(
                requests,
                true,
                (_, request) ->
                        responder.send("", request.getProperties().getReplyTo(), PERSISTENT_BASIC),
                _ -> {});
        var replies = new Arrivals();
        stage.time(
                "a request with its own reply queue",
                () -> {
                    String temporary = client.channel.queueDeclare().getQueue();
                    String tag =
                            client.channel.basicConsume(
                                    temporary, true, (_, _) -> replies.add(1), _ -> {});
                    client.send(
                            "", requests, PERSISTENT_BASIC.builder().replyTo(temporary).build());
                    replies.await(1);
                    client.channel.basicCancel(tag);
                    return 1;
                });
        String churned = stage.name + "-new";
        stage.time(
                "declare, bind and delete",
                () -> {
                    client.channel.queueDeclare(churned, true, false, false, null);
                    client.channel.queueBind(churned, exchange, churned);
                    client.channel.queueDelete(churned);
                    return 1;
                });
        stage.time(
                "connect, publish and close",
                () -> {
                    try (Connection connection = AmqpClient.connect(stage.server)) {
                        connection
                                .createChannel()
                                .basicPublish(
                                        exchange,
                                        stage.name(stage.any()),
                                        PERSISTENT_BASIC,
                                        new byte[1]);
                    }
                    return 1;
                });
    }

    private static void fanOut(Stage stage, String type, boolean behind) throws Exception {
        var writer = new AmqpClient(stage);
        String exchange = writer.exchange(stage.name, type);
        String entry = behind ? writer.exchange(stage.name + "-front", "topic") : exchange;
        if (behind) {
            writer.channel.exchangeBind(exchange, entry, "#");
        }
        Map<String, Object> headers = Map.of("kind", "report");
        var reader = new AmqpClient(stage);
        var arrivals = new Arrivals();
        for (String name : stage.names()) {
            writer.channel.queueBind(writer.queue(name, Map.of()), exchange, "", headers);
            reader.consume(name, WINDOW, arrivals);
        }
        int count = 10;
        stage.time(
                "",
                () -> {
                    for (int i = 0; i < count; i++) {
                        writer.send(
                                entry, "a", PERSISTENT_BASIC.builder().headers(headers).build());
                    }
                    writer.channel.waitForConfirmsOrDie();
                    return arrivals.await(count * stage.size);
                });
    }

    private static void bindings(Stage stage) throws Exception {
        var client = new AmqpClient(stage);
        String exchange = client.exchange(stage.name, "topic");
        var reader = new AmqpClient(stage);
        var arrivals = new Arrivals();
        int queues = 10;
        for (int i = 0; i < queues; i++) {
            reader.consume(client.queue(stage.name(i), Map.of()), WINDOW, arrivals);
        }
        for (int i = 0; i < stage.size; i++) {
            client.channel.queueBind(stage.name(i % queues), exchange, "device." + i + ".*");
        }
        stage.time(
                "a message",
                () -> {
                    for (int i = 0; i < WINDOW; i++) {
                        client.send(exchange, "device." + stage.any() + ".state", PERSISTENT_BASIC);
                    }
                    client.channel.waitForConfirmsOrDie();
                    return arrivals.await(WINDOW);
                });
        stage.time(
                "bind and unbind",
                () -> {
                    client.channel.queueBind(stage.name(0), exchange, "other.*");
                    client.channel.queueUnbind(stage.name(0), exchange, "other.*");
                    return 1;
                });
    }

    private static void expiry(Stage stage) throws Exception {
        var client = new AmqpClient(stage);
        String target = client.queue(stage.name(0), Map.of());
        String delay =
                client.queue(
                        stage.name(1),
                        Map.of(
                                "x-message-ttl",
                                1,
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                target));
        var arrivals = new Arrivals();
        new AmqpClient(stage).consume(target, WINDOW, arrivals);
        stage.time(
                "",
                () -> {
                    client.publish("", delay, stage.size);
                    return arrivals.await(stage.size);
                });
    }

    private static void transactions(Stage stage) throws Exception {
        var reader = new AmqpClient(stage);
        String queue = reader.queue(stage.name, Map.of());
        var arrivals = new Arrivals();
        reader.consume(queue, WINDOW, arrivals);
        Channel channel = stage.own(AmqpClient.connect(stage.server)).createChannel();
        channel.txSelect();
        byte[] payload = stage.payload(100);
        stage.time(
                "",
                () -> {
                    for (int i = 0; i < stage.size; i++) {
                        channel.basicPublish("", queue, PERSISTENT_BASIC, payload);
                    }
                    channel.txCommit();
                    return arrivals.await(stage.size);
                });
    }
}
