// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Through the broker, from and to RabbitMQ. */
@Tag("system")
class AmqpBrokerTest {
    @RegisterExtension static final Rabbit RABBIT = new Rabbit();
    private static final String PLUGIN = "connector-amqp";

    @TempDir private Path data;

    private static String json(String... settings) throws Exception {
        return new ObjectMapper().writeValueAsString(RABBIT.settings(settings));
    }

    private static GetResponse awaitOne(String queue) {
        List<GetResponse> all = new ArrayList<>();
        ConnectorBroker.await(() -> all.addAll(RABBIT.take(queue)), () -> queue + " stays empty");
        assertThat(all).hasSize(1);
        return all.getFirst();
    }

    @Test
    void messagesKeepTheirPropertiesThereAndBack() throws Exception {
        String in = RABBIT.queue(Map.of("x-queue-type", "quorum"));
        String out = RABBIT.queue(Map.of());
        var sent =
                new BasicProperties.Builder()
                        .contentType("text/plain")
                        .contentEncoding("identity")
                        .messageId("m1")
                        .priority(3)
                        .userId("guest")
                        .expiration("3600000")
                        .headers(
                                Map.of(
                                        "weight",
                                        3000,
                                        "via",
                                        List.of(Map.of("hop", 1)),
                                        "CC",
                                        List.of("none")))
                        .build();
        RABBIT.run(
                it -> {
                    it.queueBind(in, "amq.direct", "eu.new");
                    it.queueBind(out, "amq.topic", "orders.#");
                    it.basicPublish("amq.direct", "eu.new", sent, "tea".getBytes(UTF_8));
                });
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.topic("orders", 1);
            broker.connector(
                    "in", PLUGIN, "", json("type", "source", "queues", in, "topic", "orders"));
            broker.connector("out", PLUGIN, "orders", json());

            assertThat(broker.read("orders", 1))
                    .extracting(it -> it.key() + "=" + it.value())
                    .containsExactly("eu/new=tea");
            assertThat(
                            broker.read("orders", 1)
                                    .getFirst()
                                    .headers()
                                    .lastHeader("__mortise.expires"))
                    .isNotNull();
            GetResponse back = awaitOne(out);
            assertThat(back.getEnvelope().getRoutingKey()).isEqualTo("orders.eu.new");
            assertThat(back.getProps())
                    .extracting(
                            "contentType",
                            "contentEncoding",
                            "messageId",
                            "priority",
                            "deliveryMode")
                    .containsExactly("text/plain", "identity", "m1", 3, 2);
            assertThat(back.getProps().getHeaders().toString())
                    .contains("weight=3000", "via=[{\"hop\":1}]", "user.CC=", "amqp.user-id=guest");

            broker.publish("orders/v1.2", "milk");
            assertThat(awaitOne(out).getEnvelope().getRoutingKey()).isEqualTo("orders.v1%2E2");
        }
    }

    @Test
    void messagesOfTheBrokersOwnListenerKeepTheirPropertiesUnlessTheyHaveExpired()
            throws Exception {
        String out = RABBIT.queue(Map.of());
        RABBIT.run(it -> it.queueBind(out, "amq.topic", "jobs.#"));
        var sent =
                new BasicProperties.Builder()
                        .contentEncoding("gzip")
                        .messageId("m1")
                        .priority(3)
                        .expiration("3600000")
                        .headers(Map.of("weight", 3000, "via", List.of(7)))
                        .build();
        try (var broker = ConnectorBroker.start(data, PLUGIN, "protocol-amqp")) {
            broker.topic("jobs", 1);
            var factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(broker.broker().port("amqp"));
            try (var connection = factory.newConnection();
                    var channel = connection.createChannel()) {
                channel.confirmSelect();
                channel.basicPublish(
                        "amq.topic", "jobs.a", sent.builder().expiration("0").build(), new byte[1]);
                channel.basicPublish("amq.topic", "jobs.b", sent, new byte[1]);
                channel.waitForConfirmsOrDie();
            }
            broker.connector("out", PLUGIN, "jobs", json());

            GetResponse job = awaitOne(out);
            assertThat(job.getEnvelope().getRoutingKey()).isEqualTo("jobs.b");
            assertThat(job.getProps())
                    .extracting("contentEncoding", "messageId", "priority")
                    .containsExactly("gzip", "m1", 3);
            assertThat(Long.parseLong(job.getProps().getExpiration()))
                    .isBetween(3_000_000L, 3_600_000L);
            assertThat(job.getProps().getHeaders()).isEqualTo(sent.getHeaders());
        }
    }

    @Test
    void aStreamIsReadOnceAcrossRestarts() throws Exception {
        String stream = RABBIT.queue(Map.of("x-queue-type", "stream"));
        RABBIT.publish(stream, List.of("a", "b"));
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.topic(stream, 1);
            broker.connector(
                    "in",
                    PLUGIN,
                    "",
                    json("type", "source", "queues", stream, "queue.type", "stream"));
            broker.read(stream, 2);
        }
        RABBIT.publish(stream, List.of("c"));
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            assertThat(broker.read(stream, 3))
                    .extracting(it -> it.value())
                    .containsExactly("a", "b", "c");
        }
    }
}
