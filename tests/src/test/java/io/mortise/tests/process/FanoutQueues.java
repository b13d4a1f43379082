// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Declares, fills and drains durable AMQP queues of fanout exchanges whose records never expire.
 */
final class FanoutQueues {
    static final String TOPIC_PREFIX = "amq.exchange.";

    private final BrokerProcess broker;

    FanoutQueues(BrokerProcess broker) {
        this.broker = broker;
    }

    /** Declares a queue and the new exchanges that it is bound to. */
    void declare(
            Channel channel, String queue, Map<String, Object> arguments, List<String> exchanges)
            throws IOException {
        for (String exchange : exchanges) {
            declareExchange(channel, exchange);
        }
        declareQueue(channel, queue, arguments, exchanges);
    }

    void declareExchange(Channel channel, String name) throws IOException {
        new AdminClient(broker).createTopic(TOPIC_PREFIX + name);
        channel.exchangeDeclare(name, "fanout", true);
    }

    void declareQueue(
            Channel channel, String name, Map<String, Object> arguments, List<String> exchanges)
            throws IOException {
        channel.queueDeclare(name, true, false, false, arguments);
        for (String exchange : exchanges) {
            channel.queueBind(name, exchange, "");
        }
    }

    /** Returns true if the broker confirms the message, and false if it refuses it. */
    boolean publish(Channel channel, String exchange, String value) throws Exception {
        channel.basicPublish(
                exchange, "", MessageProperties.PERSISTENT_BASIC, value.getBytes(UTF_8));
        return channel.waitForConfirms();
    }

    List<String> drain(String queue) throws Exception {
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
