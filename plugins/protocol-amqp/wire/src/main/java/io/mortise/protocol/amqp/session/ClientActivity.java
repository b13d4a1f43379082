// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.mortise.spi.protocol.ConnectedClient.Source;
import io.mortise.spi.protocol.ProtocolConsumers.ConsumerInfo;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Describes a client's activity for the broker's administration API. Runs on the connection's event
 * loop.
 */
public final class ClientActivity {
    private ClientActivity() {}

    /** Describes the connection's consumers and unacknowledged deliveries, including basic.get. */
    public static Activity of(AmqpConnection connection) {
        List<Source> consumers =
                connection.consumers().stream()
                        .filter(ConsumerState::isSubscribed)
                        .map(ClientActivity::source)
                        .toList();
        return new Activity(consumers, connection.unsettledCount(), details(connection), null);
    }

    /**
     * Describes the connection's consumers of a queue, and its channels that hold messages from
     * basic.get.
     */
    public static List<ConsumerInfo> consumersOf(AmqpConnection connection, String queue) {
        return connection.consumers().stream()
                .filter(it -> it.queue().equals(queue))
                .map(it -> describe(connection, it))
                .toList();
    }

    private static ConsumerInfo describe(AmqpConnection connection, ConsumerState consumer) {
        return new ConsumerInfo(
                consumer.tag(),
                told(connection, "connection_name"),
                connection.host() + ":" + connection.remote().getPort(),
                consumer.active(),
                consumer.terms().settles(),
                consumer.prefetch(),
                consumer.unsettled(),
                consumer.idleMillis());
    }

    private static Source source(ConsumerState consumer) {
        var detail = new StringJoiner(", ");
        detail.add("consumer " + consumer.tag() + " on channel " + consumer.channel());
        if (consumer.terms().settles()) {
            int prefetch = consumer.terms().prefetch();
            detail.add(prefetch == 0 ? "no prefetch limit" : "prefetch " + prefetch);
            detail.add(consumer.unsettled() + " unacknowledged");
        } else {
            detail.add("no acknowledgements");
        }
        return new Source(consumer.queue(), detail.toString());
    }

    private static Map<String, String> details(AmqpConnection connection) {
        Map<String, String> details = new LinkedHashMap<>();
        String software = (told(connection, "product") + " " + told(connection, "version")).strip();
        if (!software.isEmpty()) {
            details.put("software", software);
        }
        if (connection.isOpen()) {
            int heartbeat = connection.heartbeatSeconds();
            details.put("virtual host", connection.virtualHost());
            if (connection instanceof ClientConnection) {
                details.put("channels", Integer.toString(connection.channels().size()));
            } else {
                details.put("protocol", connection.protocol());
            }
            details.put("heartbeat", heartbeat == 0 ? "none" : heartbeat + " s");
            details.put("state", connection.isHeldBack() ? "blocked" : "running");
        }
        return details;
    }

    private static String told(AmqpConnection connection, String property) {
        FieldValue value = connection.properties().get(property);
        return value != null && value.value() instanceof String text ? text : "";
    }
}
