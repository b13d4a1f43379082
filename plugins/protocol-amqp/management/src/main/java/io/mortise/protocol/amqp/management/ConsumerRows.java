// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.session.ConsumerState;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** Converts consumers to their JSON representation in the API. */
final class ConsumerRows {
    private static final String SINGLE_ACTIVE = "single_active";

    private final ManagementContext inside;
    private final Clients clients;

    ConsumerRows(ManagementContext inside) {
        this.inside = inside;
        this.clients = new Clients(inside.loops());
    }

    /** Adds the consumers of a connection. Called on its event loop. */
    void add(AmqpConnection connection, List<Map<String, @Nullable Object>> rows) {
        connection.consumers().stream()
                .filter(ConsumerState::isSubscribed)
                .forEach(it -> rows.add(row(connection, it)));
    }

    private Map<String, @Nullable Object> row(AmqpConnection connection, ConsumerState consumer) {
        DeclaredQueue queue =
                inside.hosts().of(connection.principal().tenant()).queue(consumer.queue());
        boolean active = consumer.active();
        return ManagementJson.object(
                "consumer_tag", consumer.tag(),
                "ack_required", consumer.terms().settles(),
                "active", active,
                "activity_status", activityStatus(queue, active),
                "exclusive", consumer.terms().exclusive(),
                "prefetch_count", consumer.terms().prefetch(),
                "arguments", Tables.json(consumer.terms().arguments()),
                "consumer_timeout", Math.max(0, timeoutMillis(queue, consumer)),
                "queue",
                        ManagementJson.object(
                                "name", consumer.queue(), "vhost", connection.virtualHost()),
                "channel_details",
                        ManagementJson.object(
                                "connection_name", connection.name(),
                                "name", ConnectionRoutes.name(connection, consumer.channel()),
                                "node", inside.nodeName(),
                                "number", consumer.channel(),
                                "peer_host", connection.remote().getHostString(),
                                "peer_port", connection.remote().getPort(),
                                "user", connection.userName()));
    }

    private static String activityStatus(@Nullable DeclaredQueue queue, boolean active) {
        if (!active) {
            return "waiting";
        }
        return queue != null && queue.settings().options().singleActiveConsumer()
                ? SINGLE_ACTIVE
                : "up";
    }

    private static long timeoutMillis(@Nullable DeclaredQueue queue, ConsumerState consumer) {
        long own = consumer.terms().timeoutMillis();
        return own >= 0 || queue == null
                ? own
                : queue.settings().options().acknowledgeWithinMillis();
    }

    /** Adds the consumer details to a queue's row. Blocks. */
    void addTo(Map<String, @Nullable Object> queue) {
        Map<String, @Nullable Object> name =
                ManagementJson.object("name", queue.get("name"), "vhost", queue.get("vhost"));
        List<Map<String, @Nullable Object>> consumers = clients.gather(this::add);
        consumers.removeIf(row -> !name.equals(row.get("queue")));
        queue.put("consumer_details", consumers);
        queue.put("exclusive_consumer_tag", tag(consumers, "exclusive", true));
        queue.put("single_active_consumer_tag", tag(consumers, "activity_status", SINGLE_ACTIVE));
    }

    private static @Nullable Object tag(
            List<Map<String, @Nullable Object>> consumers, String field, Object value) {
        return consumers.stream()
                .filter(it -> value.equals(it.get(field)))
                .map(it -> it.get("consumer_tag"))
                .findFirst()
                .orElse(null);
    }
}
