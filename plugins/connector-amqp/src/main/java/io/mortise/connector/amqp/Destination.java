// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.Channel;

import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The exchange and routing key that a sink publishes to.
 *
 * @param exchange the exchange name; empty for the default exchange, which routes by queue name
 * @param pattern the routing key pattern for {@link RoutingKeys#of}
 */
record Destination(String exchange, String pattern) {
    static final String EXCHANGE = "exchange";
    static final String ROUTING_KEY = "routing.key";
    static final String QUEUE = "queue";

    static Destination of(Settings settings) {
        if (settings.has(QUEUE)) {
            return new Destination("", settings.text(QUEUE));
        }
        return new Destination(
                settings.has(EXCHANGE) ? settings.text(EXCHANGE) : "amq.topic",
                settings.has(ROUTING_KEY) ? settings.text(ROUTING_KEY) : "${address}");
    }

    static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        if (settings.has(QUEUE) && (settings.has(EXCHANGE) || settings.has(ROUTING_KEY))) {
            faults.add(new SettingFault(QUEUE, "cannot be combined with exchange or routing.key"));
        }
        if (settings.text(EXCHANGE).contains("${")) {
            faults.add(new SettingFault(EXCHANGE, "must not contain placeholders"));
        }
        for (String name : List.of(ROUTING_KEY, QUEUE)) {
            if (!RoutingKeys.isPattern(settings.text(name))) {
                faults.add(
                        new SettingFault(
                                name,
                                "supports only ${address}, ${topic}, ${key} and "
                                        + "${header.NAME}"));
            }
        }
        for (String name : List.of(EXCHANGE, ROUTING_KEY, QUEUE)) {
            if (!Texts.isShort(settings.text(name))) {
                faults.add(new SettingFault(name, "must have at most 255 bytes"));
            }
        }
        return faults;
    }

    /**
     * Checks that the exchange, or a queue named without placeholders, exists. If it does not, this
     * method throws and RabbitMQ closes the channel.
     */
    void find(Channel channel) throws IOException {
        if (!exchange.isEmpty()) {
            channel.exchangeDeclarePassive(exchange);
        } else if (!pattern.contains("${")) {
            channel.queueDeclarePassive(pattern);
        }
    }
}
