// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Exchange types that RabbitMQ has by its plugins, as messages feel them. */
class PluginExchangesTest {
    private static AmqpBroker broker;

    private Connection connection;
    private Channel channel;
    private String a;
    private String b;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void connect() throws Exception {
        connection = broker.connect();
        channel = connection.createChannel();
        channel.confirmSelect();
        a = channel.queueDeclare().getQueue();
        b = channel.queueDeclare().getQueue();
    }

    @AfterEach
    void disconnect() throws Exception {
        connection.close();
    }

    @Test
    void oneQueueGetsEachMessage() throws Exception {
        for (String type :
                List.of("x-consistent-hash", "x-modulus-hash", "x-random", "x-local-random")) {
            channel.exchangeDeclare("one-" + type, type, true);
            String key = type.equals("x-consistent-hash") ? "1" : "";
            channel.queueBind(a, "one-" + type, key);
            channel.queueBind(b, "one-" + type, key);
            for (int i = 0; i < 100; i++) {
                channel.basicPublish("one-" + type, "key-" + i, null, ("" + i).getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(10_000);
            List<String> ofA = drain(a);
            List<String> ofB = drain(b);
            assertThat(ofA).as(type).isNotEmpty().doesNotContainAnyElementsOf(ofB);
            assertThat(ofA.size() + ofB.size()).as(type).isEqualTo(100);
        }
    }

    @Test
    void whoComesLaterGetsTheLastMessages() throws Exception {
        channel.exchangeDeclare(
                "chat", "x-recent-history", false, true, Map.of("x-recent-history-length", 2));
        channel.queueBind(a, "chat", "");
        for (String body : List.of("1", "2", "3")) {
            publish("chat", "k", body, Map.of());
        }
        publish("chat", "k", "secret", Map.of("x-recent-history-no-store", true));
        assertThat(drain(a)).containsExactly("1", "2", "3", "secret");
        channel.queueBind(b, "chat", "");
        channel.queueBind(b, "chat", "");
        GetResponse first = channel.basicGet(b, true);
        assertThat(first.getEnvelope().getExchange()).isEqualTo("chat");
        assertThat(first.getEnvelope().getRoutingKey()).isEqualTo("k");
        assertThat(new String(first.getBody(), UTF_8)).isEqualTo("2");
        publish("chat", "k", "4", Map.of());
        assertThat(drain(b)).containsExactly("3", "4");
        channel.exchangeDeclare("last", "fanout");
        String c = channel.queueDeclare().getQueue();
        channel.queueBind(c, "last", "");
        channel.exchangeBind("last", "chat", "");
        assertThat(drain(c)).containsExactly("3", "4");
    }

    private void publish(String exchange, String key, String body, Map<String, Object> headers)
            throws Exception {
        AMQP.BasicProperties properties =
                new AMQP.BasicProperties.Builder().headers(headers).build();
        channel.basicPublish(exchange, key, properties, body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(10_000);
    }

    private List<String> drain(String queue) throws IOException {
        List<String> drained = new ArrayList<>();
        GetResponse next = channel.basicGet(queue, true);
        while (next != null) {
            drained.add(new String(next.getBody(), UTF_8));
            next = channel.basicGet(queue, true);
        }
        return drained;
    }
}
