// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mortise.spi.testing.Await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * AMQP queues whose order across two exchanges depends on order stamps. Retention has moved the
 * messages of one queue to {@code __mortise_stragglers} (header {@code m.s}). A full queue has
 * refused a message that reached another queue (header {@code m.n}). Since 0.5.0.
 */
final class KeptOrder implements KeptFeature {
    private static final List<String> VALUES = List.of("0", "1", "2", "3", "4", "5");
    private static final List<String> EXPIRING = List.of("dawn", "dusk");
    private static final String TOPIC_PREFIX = "amq.exchange.";

    private final BrokerProcess broker;
    private final AdminClient admin;

    KeptOrder(BrokerProcess broker) {
        this.broker = broker;
        this.admin = new AdminClient(broker);
    }

    @Override
    public void fill() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            publishAlternately(channel, "copied", EXPIRING);
        }
        for (String exchange : EXPIRING) {
            broker.command("topic", "config", TOPIC_PREFIX + exchange, "--set", "retention.ms=1");
        }
        Await.until(
                "retention to move the messages",
                () -> EXPIRING.stream().allMatch(it -> admin.recordCount(TOPIC_PREFIX + it) == 0));
    }

    @Override
    public void fillMore() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            publishAlternately(channel, "merged", List.of("left", "right"));

            declareExchange(channel, "notices");
            declareQueue(channel, "roomy", Map.of(), List.of("notices"));
            declareQueue(
                    channel,
                    "full",
                    Map.of("x-max-length", 1, "x-overflow", "reject-publish"),
                    List.of("notices"));
            assertThat(publish(channel, "notices", "accepted")).isTrue();
            assertThat(publish(channel, "notices", "refused")).isFalse();
        }
    }

    private void publishAlternately(Channel channel, String queue, List<String> exchanges)
            throws Exception {
        channel.confirmSelect();
        for (String exchange : exchanges) {
            declareExchange(channel, exchange);
        }
        declareQueue(channel, queue, Map.of(), exchanges);
        for (int i = 0; i < VALUES.size(); i++) {
            assertThat(publish(channel, exchanges.get(i % 2), VALUES.get(i))).isTrue();
        }
    }

    private void declareExchange(Channel channel, String name) throws IOException {
        admin.createTopic(TOPIC_PREFIX + name);
        channel.exchangeDeclare(name, "fanout", true);
    }

    private static void declareQueue(
            Channel channel, String name, Map<String, Object> arguments, List<String> exchanges)
            throws IOException {
        channel.queueDeclare(name, true, false, false, arguments);
        for (String exchange : exchanges) {
            channel.queueBind(name, exchange, "");
        }
    }

    /** Returns true if the broker confirms the message, and false if it refuses it. */
    private static boolean publish(Channel channel, String exchange, String value)
            throws Exception {
        channel.basicPublish(
                exchange, "", MessageProperties.PERSISTENT_BASIC, value.getBytes(UTF_8));
        return channel.waitForConfirms();
    }

    @Override
    public void check() throws Exception {
        assertThat(KafkaRead.all(broker.bootstrap(), TOPIC_PREFIX + "notices").getLast().headers())
                .filteredOn(header -> header.key().equals("m.n"))
                .map(header -> new String(header.value(), UTF_8))
                .containsExactly("full");
        assertThat(drain("full")).containsExactly("accepted");
        assertThat(drain("roomy")).containsExactly("accepted", "refused");
        assertThat(drain("copied")).isEqualTo(VALUES);
    }

    @Override
    public void checkAgain() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            assertThat(publish(channel, "left", "later")).isTrue();
        }
        assertThat(drain("merged")).containsExactly("0", "1", "2", "3", "4", "5", "later");
        assertThat(drain("full")).isEmpty();
    }

    private List<String> drain(String queue) throws Exception {
        List<String> values = new ArrayList<>();
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            for (GetResponse got = channel.basicGet(queue, true);
                    got != null;
                    got = channel.basicGet(queue, true)) {
                values.add(new String(got.getBody(), UTF_8));
            }
        }
        return values;
    }
}
