// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.spi.protocol.ProtocolQueues;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reads and writes the death history in a message's headers: RabbitMQ's {@code x-death}, with one
 * table for each queue and reason, latest first, and the separate headers for the first and last
 * death.
 */
public final class Deaths {
    static final String REJECTED = "rejected";

    private static final String ALL = "x-death";
    private static final String FIRST = "x-first-death-";
    private static final String LAST = "x-last-death-";

    private Deaths() {}

    /**
     * One entry of the death history.
     *
     * @param exchange the exchange that the message was published to
     * @param routingKeys the routing keys that consumers may see
     * @param expiration the message's expiration property, or null
     */
    record Death(
            String queue,
            String reason,
            String exchange,
            List<String> routingKeys,
            @Nullable String expiration) {
        private FieldTable table(Instant now) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("count", 1L);
            fields.put("reason", reason);
            fields.put("queue", queue);
            fields.put("time", now);
            fields.put("exchange", exchange);
            fields.put("routing-keys", routingKeys);
            if (expiration != null) {
                fields.put("original-expiration", expiration);
            }
            return FieldTable.of(fields);
        }

        private boolean isLike(FieldTable other) {
            return queue.equals(text(other, "queue")) && reason.equals(text(other, "reason"));
        }
    }

    /**
     * Returns the headers with a death added.
     *
     * @param died whether the message was dead-lettered before; if not, death headers from the
     *     publisher are ignored
     */
    static FieldTable add(FieldTable headers, boolean died, Death death, Instant now) {
        List<FieldTable> all = died ? all(headers) : new ArrayList<>();
        FieldTable latest = death.table(now);
        for (FieldTable earlier : List.copyOf(all)) {
            if (death.isLike(earlier)) {
                all.remove(earlier);
                latest = earlier.with("count", count(earlier) + 1);
            }
        }
        all.addFirst(latest);
        FieldTable told = headers.with(ALL, all);
        if (!died) {
            told = addSummaryHeaders(told, FIRST, death);
        }
        return addSummaryHeaders(told, LAST, death);
    }

    private static FieldTable addSummaryHeaders(FieldTable headers, String prefix, Death death) {
        return headers.with(prefix + "reason", death.reason)
                .with(prefix + "queue", death.queue)
                .with(prefix + "exchange", death.exchange);
    }

    /**
     * Returns true if the message has died in this queue and was not rejected since, so that
     * routing it there again would loop forever.
     *
     * @param headers as returned by {@link #add}
     */
    public static boolean isCycle(FieldTable headers, String queue) {
        for (FieldTable death : all(headers)) {
            if (REJECTED.equals(text(death, "reason"))) {
                return false;
            } else if (queue.equals(text(death, "queue"))) {
                return true;
            }
        }
        return false;
    }

    /** The latest death in the headers of {@link #add}, or null. */
    static @Nullable Latest latest(FieldTable headers) {
        List<FieldTable> all = all(headers);
        if (all.isEmpty()) {
            return null;
        }
        FieldTable death = all.getFirst();
        FieldValue time = death.get("time");
        return new Latest(
                new ProtocolQueues.Death(
                        Objects.requireNonNullElse(text(death, "queue"), ""),
                        Objects.requireNonNullElse(text(death, "reason"), ""),
                        count(death),
                        time != null && time.value() instanceof Instant at
                                ? at.toEpochMilli()
                                : -1),
                Objects.requireNonNullElse(text(death, "exchange"), ""),
                RoutingKeys.texts(death, "routing-keys"));
    }

    /** Returns the routing keys with which a dead letter was published to an exchange. */
    static List<String> keysIn(FieldTable headers, String exchange) {
        return all(headers).stream()
                .filter(death -> exchange.equals(text(death, "exchange")))
                .flatMap(death -> RoutingKeys.texts(death, "routing-keys").stream().limit(1))
                .toList();
    }

    /**
     * Returns the routing keys of the default exchange with which a message has died in a queue
     * that none of its keys names.
     *
     * @param hidden the message's keys that the history omits
     */
    static List<String> otherAddressees(FieldTable headers, List<String> hidden) {
        List<String> addressees = new ArrayList<>();
        for (FieldTable death : all(headers)) {
            String queue = text(death, "queue");
            List<String> keys = RoutingKeys.texts(death, "routing-keys");
            if ("".equals(text(death, "exchange"))
                    && queue != null
                    && !keys.isEmpty()
                    && !keys.contains(queue)
                    && !hidden.contains(queue)) {
                addressees.add(keys.getFirst());
            }
        }
        return addressees;
    }

    static List<DeadLetter.Arrival> arrivals(FieldTable headers) {
        List<DeadLetter.Arrival> arrivals = new ArrayList<>();
        for (FieldTable death : all(headers)) {
            String queue = text(death, "queue");
            String exchange = text(death, "exchange");
            List<String> keys = RoutingKeys.texts(death, "routing-keys");
            if (queue != null && exchange != null && !exchange.isEmpty() && !keys.isEmpty()) {
                arrivals.add(
                        new DeadLetter.Arrival(
                                queue, new Addresses.Origin(exchange, keys.getFirst())));
            }
        }
        return arrivals;
    }

    /** Returns the names of the queues in which a message has died. */
    public static List<String> queues(FieldTable headers) {
        return all(headers).stream()
                .flatMap(death -> Stream.ofNullable(text(death, "queue")))
                .toList();
    }

    /** Returns the exchanges, except the default one, from which a message has entered a queue. */
    static List<String> exchanges(FieldTable headers) {
        return all(headers).stream()
                .flatMap(death -> Stream.ofNullable(text(death, "exchange")))
                .filter(exchange -> !exchange.isEmpty())
                .toList();
    }

    /** A death, with the exchange and routing keys by which the message reached the queue. */
    record Latest(ProtocolQueues.Death death, String exchange, List<String> routingKeys) {}

    private static List<FieldTable> all(FieldTable headers) {
        List<FieldTable> all = new ArrayList<>();
        FieldValue value = headers.get(ALL);
        if (value != null && value.value() instanceof List<?> list) {
            for (Object element : list) {
                if (element instanceof FieldValue it && it.value() instanceof FieldTable death) {
                    all.add(death);
                }
            }
        }
        return all;
    }

    private static @Nullable String text(FieldTable death, String name) {
        FieldValue value = death.get(name);
        return value != null && value.value() instanceof String text ? text : null;
    }

    private static long count(FieldTable death) {
        FieldValue value = death.get("count");
        return value != null && value.value() instanceof Long count ? count : 0;
    }
}
