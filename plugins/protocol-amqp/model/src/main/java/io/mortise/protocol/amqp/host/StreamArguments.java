// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates the arguments of a stream queue and converts them to configs of its topic. */
public final class StreamArguments {
    private static final String MAX_AGE = "x-max-age";
    private static final String MAX_BYTES = "x-max-length-bytes";
    private static final String SEGMENT_BYTES = "x-stream-max-segment-size-bytes";

    /** The arguments that streams accept. The last three have no effect. */
    private static final Set<String> KNOWN =
            Set.of(
                    "x-queue-type",
                    MAX_AGE,
                    MAX_BYTES,
                    SEGMENT_BYTES,
                    "x-stream-filter-size-bytes",
                    "x-initial-cluster-size",
                    "x-queue-leader-locator");

    /** The arguments that must be equal in a redeclaration. */
    public static final List<String> COMPARED = List.of("x-queue-type", MAX_AGE, MAX_BYTES);

    private static final Pattern AGE = Pattern.compile("(\\d{1,9})([YMDhms])");

    /** The maximum age: over a thousand years, but small enough that sums do not overflow. */
    private static final long MAX_MILLIS = 1L << 45;

    private static final long MIN_SEGMENT = 1 << 20;
    private static final long MAX_SEGMENT = 1 << 30;
    private static final long MAX_ASKED_SEGMENT = 3_000_000_000L;

    private StreamArguments() {}

    /** Returns true if the arguments declare a stream. */
    public static boolean isStream(FieldTable arguments) {
        FieldValue type = arguments.get("x-queue-type");
        return type != null && "stream".equals(type.value());
    }

    /**
     * Validates a stream declaration.
     *
     * @param queue the queue as named in error texts
     * @throws AmqpException PRECONDITION_FAILED
     */
    public static void check(DeclaredQueue.Request wanted, String queue) {
        String property =
                wanted.autoDelete()
                        ? "auto-delete"
                        : wanted.owner() != null
                                ? "exclusive-owner"
                                : wanted.durable() ? null : "non-durable";
        if (property != null) {
            throw refused("invalid property '" + property + "' for " + queue);
        }
        for (Map.Entry<String, FieldValue> argument : wanted.arguments().values().entrySet()) {
            String name = argument.getKey();
            if (name.startsWith("x-") && !KNOWN.contains(name)) {
                throw refused(
                        "invalid arg '"
                                + name
                                + "' for "
                                + queue
                                + " of queue type rabbit_stream_queue");
            }
        }
        FieldTable arguments = wanted.arguments();
        FieldValue age = arguments.get(MAX_AGE);
        if (age != null && ageMillis(age) < 0) {
            throw refused("invalid arg '" + MAX_AGE + "' for " + queue + ": invalid_max_age");
        }
        whole(arguments, MAX_BYTES, Long.MAX_VALUE, queue);
        whole(arguments, SEGMENT_BYTES, MAX_ASKED_SEGMENT, queue);
    }

    private static void whole(FieldTable arguments, String name, long most, String queue) {
        FieldValue value = arguments.get(name);
        if (value == null) {
            return;
        } else if (!(value.value() instanceof Long number) || number < 0) {
            throw refused(
                    "invalid arg '" + name + "' for " + queue + ": expected a positive integer");
        } else if (number > most) {
            throw refused("Exceeded max value for " + name);
        }
    }

    /**
     * Returns the configs of a stream's topic. Retention is unlimited unless an argument or a
     * policy limits it; if both do, the smaller limit applies.
     */
    static Map<String, String> configs(FieldTable arguments, Map<String, Object> policies) {
        Map<String, String> configs = new HashMap<>();
        FieldValue age = arguments.get(MAX_AGE);
        long ageMillis =
                least(
                        age == null ? -1 : ageMillis(age),
                        ageMillis(new FieldValue('S', policies.get("max-age"))));
        configs.put("retention.ms", Long.toString(ageMillis));
        configs.put("retention.records", "-1");
        configs.put("cleanup.policy", "delete");
        long bytes = policies.get("max-length-bytes") instanceof Long number ? number : -1;
        configs.put(
                "retention.bytes", Long.toString(least(number(arguments, MAX_BYTES, -1), bytes)));
        long segment = number(arguments, SEGMENT_BYTES, -1);
        if (segment >= 0) {
            long taken = Math.clamp(segment, MIN_SEGMENT, MAX_SEGMENT);
            configs.put("segment.bytes", Long.toString(taken));
        }
        return configs;
    }

    /** Returns the smaller of two limits, where -1 means unlimited. */
    private static long least(long one, long other) {
        return one < 0 || other < 0 ? Math.max(one, other) : Math.min(one, other);
    }

    private static long number(FieldTable arguments, String name, long absent) {
        FieldValue value = arguments.get(name);
        return value != null && value.value() instanceof Long number ? number : absent;
    }

    /**
     * Parses a RabbitMQ duration such as {@code 7D} or {@code 12h} to milliseconds; -1 if invalid.
     */
    public static long ageMillis(FieldValue value) {
        Matcher age = AGE.matcher(value.value() instanceof String text ? text : "");
        if (!age.matches()) {
            return -1;
        }
        long unitMillis =
                switch (age.group(2)) {
                    case "Y" -> 31_536_000_000L;
                    case "M" -> 2_592_000_000L;
                    case "D" -> 86_400_000;
                    case "h" -> 3_600_000;
                    case "m" -> 60_000;
                    default -> 1_000;
                };
        return Math.min(Long.parseLong(age.group(1)), MAX_MILLIS / unitMillis) * unitMillis;
    }

    private static AmqpException refused(String text) {
        return new AmqpException(ReplyCode.PRECONDITION_FAILED, text);
    }
}
