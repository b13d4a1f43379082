// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.protocol.amqp.traffic.Traffic.QueueType;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Maps message counters to the names in RabbitMQ's {@code message_stats}. */
final class MessageStats {
    private static final Map<String, Step> INCOMING = new LinkedHashMap<>();
    private static final Map<String, Step> OUTGOING = new LinkedHashMap<>();

    static {
        INCOMING.put("publish", Step.PUBLISHED);
        INCOMING.put("confirm", Step.CONFIRMED);
        INCOMING.put("drop_unroutable", Step.DROPPED);
        INCOMING.put("return_unroutable", Step.RETURNED);
        OUTGOING.put("deliver", Step.DELIVERED);
        OUTGOING.put("deliver_no_ack", Step.DELIVERED_SETTLED);
        OUTGOING.put("get", Step.TAKEN);
        OUTGOING.put("get_no_ack", Step.TAKEN_SETTLED);
        OUTGOING.put("get_empty", Step.FOUND_EMPTY);
        OUTGOING.put("redeliver", Step.REDELIVERED);
        OUTGOING.put("ack", Step.ACKNOWLEDGED);
    }

    private MessageStats() {}

    /** Returns the counts of published messages. */
    static Map<String, Long> incoming(ToLongFunction<Step> counts) {
        return of(INCOMING, counts);
    }

    /** Returns the counts of deliveries. */
    static Map<String, Long> outgoing(ToLongFunction<Step> counts) {
        Map<String, Long> all = of(OUTGOING, counts);
        all.put(
                "deliver_get",
                counts.applyAsLong(Step.DELIVERED)
                        + counts.applyAsLong(Step.DELIVERED_SETTLED)
                        + counts.applyAsLong(Step.TAKEN)
                        + counts.applyAsLong(Step.TAKEN_SETTLED));
        return all;
    }

    private static Map<String, Long> of(Map<String, Step> names, ToLongFunction<Step> counts) {
        Map<String, Long> all = new LinkedHashMap<>();
        names.forEach((name, step) -> all.put(name, counts.applyAsLong(step)));
        return all;
    }

    /** Returns the total counts since the plugin started. */
    static Map<String, Long> all(Traffic traffic) {
        Map<String, Long> all = incoming(traffic.published()::of);
        all.putAll(
                outgoing(
                        step -> {
                            long sum = 0;
                            for (QueueType type : QueueType.values()) {
                                sum += traffic.from(type).of(step);
                            }
                            return sum;
                        }));
        return all;
    }
}
