// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.BuiltinExchangeType;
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

/** Exchanges and bindings of every kind, as messages feel them. */
class TopologyTest {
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
    void directTopicAndFanout() throws Exception {
        for (boolean durable : new boolean[] {true, false}) {
            String kind = durable ? "durable-" : "brief-";
            channel.exchangeDeclare(kind + "direct", BuiltinExchangeType.DIRECT, durable);
            channel.queueBind(a, kind + "direct", "k");
            channel.queueBind(b, kind + "direct", "other");
            publish(kind + "direct", "k", "1");
            assertThat(drain(a)).containsExactly("1 from " + kind + "direct/k");
            assertThat(drain(b)).isEmpty();

            channel.exchangeDeclare(kind + "topic", BuiltinExchangeType.TOPIC, durable);
            channel.queueBind(a, kind + "topic", "eu.*.new");
            channel.queueBind(a, kind + "topic", "eu.#");
            channel.queueBind(b, kind + "topic", "#.new");
            publish(kind + "topic", "eu.x.new", "2");
            publish(kind + "topic", "us.new", "3");
            publish(kind + "topic", "eu", "4");
            assertThat(drain(a))
                    .containsExactly(
                            "2 from " + kind + "topic/eu.x.new", "4 from " + kind + "topic/eu");
            assertThat(drain(b))
                    .containsExactly(
                            "2 from " + kind + "topic/eu.x.new", "3 from " + kind + "topic/us.new");

            channel.exchangeDeclare(kind + "fanout", BuiltinExchangeType.FANOUT, durable);
            channel.queueBind(a, kind + "fanout", "");
            channel.queueBind(b, kind + "fanout", "");
            publish(kind + "fanout", "any/thing#+", "5");
            assertThat(drain(a)).containsExactly("5 from " + kind + "fanout/any/thing#+");
            assertThat(drain(b)).hasSize(1);
        }
    }

    @Test
    void headersAndCarbonCopies() throws Exception {
        channel.queueBind(a, "amq.headers", "", Map.of("x-match", "any", "kind", "x", "n", 1));
        channel.queueBind(b, "amq.headers", "", Map.of("kind", "x", "n", 1));
        publish("amq.headers", "", "1", Map.of("n", 1L));
        publish("amq.headers", "", "2", Map.of("n", 1L, "kind", "x"));
        assertThat(drain(a)).hasSize(2);
        assertThat(drain(b)).containsExactly("2 from amq.headers/");

        publish("", a, "3", Map.of("CC", List.of(b, a), "BCC", List.of("nobody")));
        GetResponse copy = channel.basicGet(b, true);
        assertThat(copy.getEnvelope().getRoutingKey()).isEqualTo(a);
        assertThat(copy.getProps().getHeaders()).containsOnlyKeys("CC");
        assertThat(drain(a)).hasSize(1);
    }

    @Test
    void carbonCopiesChangeTheRouteOfNoOtherMessageWithTheKey() throws Exception {
        publish("", a, "1", Map.of("trace", "x"));
        publish("", a, "2", Map.of("CC", List.of(b)));
        publish("", a, "3", Map.of("trace", "y"));
        publish("", a, "4", Map.of("BCC", List.of(b)));
        publish("", a, "5");

        assertThat(drain(a)).hasSize(5);
        assertThat(drain(b)).containsExactly("2 from /" + a, "4 from /" + a);
    }

    @Test
    void exchangesPassOnAndAlternate() throws Exception {
        channel.exchangeDeclare("last", "fanout");
        channel.exchangeDeclare(
                "first", "direct", false, false, Map.of("alternate-exchange", "last"));
        channel.exchangeDeclare("second", "topic");
        channel.exchangeBind("second", "first", "k.1");
        channel.queueBind(a, "second", "k.*");
        channel.queueBind(a, "first", "k.1");
        channel.queueBind(b, "last", "");
        publish("first", "k.1", "1");
        publish("first", "unknown", "2");
        assertThat(drain(a)).containsExactly("1 from first/k.1");
        assertThat(drain(b)).containsExactly("2 from first/unknown");
        channel.exchangeUnbind("second", "first", "k.1");
        channel.queueUnbind(a, "first", "k.1");
        publish("first", "k.1", "3");
        assertThat(drain(a)).isEmpty();
        assertThat(drain(b)).hasSize(1);
    }

    @Test
    void anUnboundQueueGetsNothingMore() throws Exception {
        channel.exchangeDeclare("unbinding", "topic", true);
        channel.queueBind(a, "unbinding", "x");
        channel.queueBind(a, "unbinding", "x", Map.of("same", "filter"));
        publish("unbinding", "x", "1");
        channel.queueUnbind(a, "unbinding", "x");
        publish("unbinding", "x", "2");
        channel.queueUnbind(a, "unbinding", "x", Map.of("same", "filter"));
        publish("unbinding", "x", "3");
        assertThat(drain(a)).hasSize(2);
        channel.exchangeDelete("unbinding");
        channel.exchangeDelete("unbinding");
    }

    @Test
    void exclusiveAndAutoDeletedQueuesGo() throws Exception {
        try (Connection other = broker.connect()) {
            Channel brief = other.createChannel();
            brief.queueDeclare("mine", false, true, false, null);
            brief.queueDeclare("passing", false, false, true, null);
            String tag = brief.basicConsume("passing", true, (_, _) -> {}, _ -> {});
            brief.basicCancel(tag);
        }
        assertThat(exists("mine")).isFalse();
        assertThat(exists("passing")).isFalse();
    }

    private boolean exists(String queue) throws Exception {
        Channel passive = connection.createChannel();
        try {
            passive.queueDeclarePassive(queue);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void publish(String exchange, String key, String body) throws Exception {
        publish(exchange, key, body, null);
    }

    private void publish(String exchange, String key, String body, Map<String, Object> headers)
            throws Exception {
        AMQP.BasicProperties properties =
                new AMQP.BasicProperties.Builder().headers(headers).build();
        channel.basicPublish(exchange, key, properties, body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(10_000);
    }

    /** Everything in a queue: bodies, and where they came from. */
    private List<String> drain(String queue) throws IOException {
        List<String> drained = new ArrayList<>();
        GetResponse next = channel.basicGet(queue, true);
        while (next != null) {
            String exchange = next.getEnvelope().getExchange();
            String key = next.getEnvelope().getRoutingKey();
            drained.add(new String(next.getBody(), UTF_8) + " from " + exchange + "/" + key);
            next = channel.basicGet(queue, true);
        }
        return drained;
    }
}
