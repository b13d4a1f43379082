// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;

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

    private final BrokerProcess broker;
    private final AdminClient admin;
    private final FanoutQueues queues;

    KeptOrder(BrokerProcess broker) {
        this.broker = broker;
        this.admin = new AdminClient(broker);
        this.queues = new FanoutQueues(broker);
    }

    @Override
    public void fill() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            publishAlternately(channel, "copied", EXPIRING);
        }
        for (String exchange : EXPIRING) {
            broker.command(
                    "topic",
                    "config",
                    FanoutQueues.TOPIC_PREFIX + exchange,
                    "--set",
                    "retention.ms=1",
                    "--force");
        }
        Await.until(
                "retention to move the messages",
                () ->
                        EXPIRING.stream()
                                .allMatch(
                                        it ->
                                                admin.recordCount(FanoutQueues.TOPIC_PREFIX + it)
                                                        == 0));
    }

    @Override
    public void fillMore() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            publishAlternately(channel, "merged", List.of("left", "right"));

            queues.declareExchange(channel, "notices");
            queues.declareQueue(channel, "roomy", Map.of(), List.of("notices"));
            queues.declareQueue(
                    channel,
                    "full",
                    Map.of("x-max-length", 1, "x-overflow", "reject-publish"),
                    List.of("notices"));
            assertThat(queues.publish(channel, "notices", "accepted")).isTrue();
            assertThat(queues.publish(channel, "notices", "refused")).isFalse();
        }
    }

    private void publishAlternately(Channel channel, String queue, List<String> exchanges)
            throws Exception {
        channel.confirmSelect();
        queues.declare(channel, queue, Map.of(), exchanges);
        for (int i = 0; i < VALUES.size(); i++) {
            assertThat(queues.publish(channel, exchanges.get(i % 2), VALUES.get(i))).isTrue();
        }
    }

    @Override
    public void check() throws Exception {
        // The fixture denies a part of a topic, which closes the topics that can hold its copies.
        admin.call(
                "POST",
                "/rules",
                Map.of("principal", "User:*", "patternType", "prefix", "pattern", "amq."));
        assertThat(
                        KafkaRead.all(broker.bootstrap(), FanoutQueues.TOPIC_PREFIX + "notices")
                                .getLast()
                                .headers())
                .filteredOn(header -> header.key().equals("m.n"))
                .map(header -> new String(header.value(), UTF_8))
                .containsExactly("full");
        assertThat(queues.drain("full")).containsExactly("accepted");
        assertThat(queues.drain("roomy")).containsExactly("accepted", "refused");
        assertThat(queues.drain("copied")).isEqualTo(VALUES);
    }

    @Override
    public void checkAgain() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            assertThat(queues.publish(channel, "left", "later")).isTrue();
        }
        assertThat(queues.drain("merged")).containsExactly("0", "1", "2", "3", "4", "5", "later");
        assertThat(queues.drain("full")).isEmpty();
    }
}
