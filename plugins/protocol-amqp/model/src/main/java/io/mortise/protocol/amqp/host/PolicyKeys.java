// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.host.Policy.Target;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The keys that policies may set, with RabbitMQ's valid values and error texts. */
final class PolicyKeys {
    private static final Map<String, Rule> RULES = new HashMap<>();

    /** The limits that operator policies may set. If both policies set one, the smaller applies. */
    private static final Set<String> LIMITS =
            Set.of(
                    "expires",
                    "message-ttl",
                    "max-length",
                    "max-length-bytes",
                    "max-in-memory-length",
                    "max-in-memory-bytes");

    static final String DELIVERY_LIMIT = "delivery-limit";
    private static final String RETRY_TYPE = "delayed-retry-type";
    private static final String RETRY_MIN = "delayed-retry-min";
    private static final String RETRY_MAX = "delayed-retry-max";

    /** The keys of mirrored classic queues, which are accepted for compatibility. */
    private static final Set<String> OF_MIRRORS =
            Set.of(
                    "ha-mode",
                    "ha-params",
                    "ha-sync-mode",
                    "ha-sync-batch-size",
                    "ha-promote-on-shutdown",
                    "ha-promote-on-failure",
                    "queue-master-locator");

    private static final Set<String> OTHERS_OF_OPERATORS =
            Set.of(DELIVERY_LIMIT, "queue-version", "overflow", RETRY_TYPE, RETRY_MIN, RETRY_MAX);

    /**
     * The keys that a queue type does not support. A policy with one does not apply to that type.
     */
    private static final Map<Target, Set<String>> FOREIGN =
            Map.of(
                    Target.CLASSIC_QUEUES,
                    Set.of(
                            "max-age",
                            "stream-max-segment-size-bytes",
                            "stream-filter-size-bytes",
                            "initial-cluster-size",
                            DELIVERY_LIMIT,
                            "dead-letter-strategy",
                            "max-in-memory-length",
                            "max-in-memory-bytes",
                            RETRY_TYPE,
                            RETRY_MIN,
                            RETRY_MAX),
                    Target.QUORUM_QUEUES,
                    Set.of(
                            "max-age",
                            "stream-max-segment-size-bytes",
                            "stream-filter-size-bytes",
                            "initial-cluster-size",
                            "queue-mode"),
                    Target.STREAMS,
                    Set.of(
                            DELIVERY_LIMIT,
                            "dead-letter-exchange",
                            "dead-letter-routing-key",
                            "dead-letter-strategy",
                            "max-length",
                            "max-in-memory-length",
                            "max-in-memory-bytes",
                            "message-ttl",
                            "expires",
                            "overflow",
                            "queue-mode",
                            RETRY_TYPE,
                            RETRY_MIN,
                            RETRY_MAX));

    /**
     * The validation rule of a key.
     *
     * @param what the name of the value in error texts
     */
    private record Rule(String what, Predicate<Object> valid) {}

    static {
        Predicate<Object> name = String.class::isInstance;
        add("alternate-exchange", "alternate exchange name", name);
        add("dead-letter-exchange", "dead letter exchange name", name);
        add("dead-letter-routing-key", "dead letter routing key", name);
        add(
                "dead-letter-strategy",
                "dead letter strategy",
                List.of("at-most-once", "at-least-once")::contains);
        add("message-ttl", "message TTL", atLeast(0));
        add("expires", "queue expiry", atLeast(1));
        add("max-length", "maximum length", atLeast(0));
        add("max-length-bytes", "maximum length in bytes", atLeast(0));
        add("max-in-memory-length", "maximum memory in bytes", atLeast(0));
        add("max-in-memory-bytes", "maximum memory in bytes", atLeast(0));
        add(
                "overflow",
                "overflow value",
                List.of("drop-head", "reject-publish", "reject-publish-dlx")::contains);
        add(DELIVERY_LIMIT, "delivery limit", atLeast(Long.MIN_VALUE));
        add("consumer-timeout", "consumer timeout", atLeast(0));
        add(
                RETRY_TYPE,
                "delayed retry type",
                List.of("disabled", "all", "failed", "returned")::contains);
        add(RETRY_MIN, "delayed retry minimum delay", atLeast(1));
        add(RETRY_MAX, "delayed retry maximum delay", atLeast(1));
        add("queue-mode", "queue-mode value", List.of("default", "lazy")::contains);
        add("queue-version", "queue-version value", List.of(1L, 2L)::contains);
        add(
                "queue-leader-locator",
                "queue leader locator value",
                List.of("client-local", "balanced", "random", "least-leaders")::contains);
        Predicate<Object> promotion = List.of("always", "when-synced")::contains;
        add("ha-mode", "ha-mode", List.of("all", "exactly", "nodes")::contains);
        add("ha-params", "ha-params", it -> it instanceof Long || it instanceof List);
        add("ha-sync-mode", "ha-sync-mode", List.of("manual", "automatic")::contains);
        add("ha-sync-batch-size", "ha-sync-batch-size", atLeast(1));
        add("ha-promote-on-shutdown", "ha-promote-on-shutdown", promotion);
        add("ha-promote-on-failure", "ha-promote-on-failure", promotion);
        add(
                "queue-master-locator",
                "queue master locator",
                List.of("min-masters", "client-local", "random")::contains);
        add("initial-cluster-size", "cluster size", atLeast(0));
        add(
                "max-age",
                "max age",
                it -> it instanceof String age && age.matches("[1-9]\\d*[YMDhms]"));
        add("stream-max-segment-size-bytes", "segment size", atLeast(0));
        add("stream-filter-size-bytes", "filter size", atLeast(16));
    }

    private PolicyKeys() {}

    private static void add(String key, String what, Predicate<Object> valid) {
        RULES.put(key, new Rule(what, valid));
    }

    private static Predicate<Object> atLeast(long least) {
        return it -> it instanceof Long number && number >= least;
    }

    /**
     * Validates a policy definition.
     *
     * @throws IllegalArgumentException if the definition is invalid
     */
    static void check(Policies.Kind kind, Map<String, Object> definition) {
        if (definition.isEmpty()) {
            throw new IllegalArgumentException("no policy provided");
        }
        definition.forEach(
                (key, value) -> {
                    Rule rule = RULES.get(key);
                    boolean forOperators =
                            LIMITS.contains(key) || OTHERS_OF_OPERATORS.contains(key);
                    if (rule == null || kind == Policies.Kind.OPERATOR_POLICY && !forOperators) {
                        throw new IllegalArgumentException(
                                "'" + key + "' is not a recognised policy setting");
                    } else if (!rule.valid.test(value)) {
                        throw new IllegalArgumentException(
                                "'" + value + "' is not a valid " + rule.what);
                    }
                });
        checkRetries(definition);
    }

    private static void checkRetries(Map<String, Object> definition) {
        Object type = definition.getOrDefault(RETRY_TYPE, "disabled");
        long least = (Long) definition.getOrDefault(RETRY_MIN, 0L);
        long most = (Long) definition.getOrDefault(RETRY_MAX, least);
        if (least == 0 && !type.equals("disabled")) {
            throw new IllegalArgumentException(
                    RETRY_MIN + " is required when " + RETRY_TYPE + " is " + type);
        } else if (most < least) {
            throw new IllegalArgumentException(
                    "%s (%d) must not be smaller than %s (%d)"
                            .formatted(RETRY_MAX, most, RETRY_MIN, least));
        }
    }

    /** Returns those of the keys that are stored but have no effect. */
    static Set<String> withoutEffect(Set<String> keys) {
        return keys.stream()
                .filter(OF_MIRRORS::contains)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns true if queues of the type support all the keys.
     *
     * @param artemis whether the queue has a delivery limit although it may be classic
     */
    static boolean areForQueue(Target type, boolean artemis, Set<String> keys) {
        Set<String> foreign = FOREIGN.getOrDefault(type, Set.of());
        return keys.stream()
                        .noneMatch(
                                it ->
                                        foreign.contains(it)
                                                && !(artemis && it.equals(DELIVERY_LIMIT)))
                && (type == Target.CLASSIC_QUEUES || withoutEffect(keys).isEmpty());
    }

    /** Returns the effective value of a key that both a policy and an operator policy set. */
    static Object merge(String key, Object value, Object ofOperator) {
        if (LIMITS.contains(key)) {
            return Math.min((Long) value, (Long) ofOperator);
        }
        return switch (key) {
            case DELIVERY_LIMIT -> smallerLimit((Long) value, (Long) ofOperator);
            case RETRY_MIN -> Math.max((Long) value, (Long) ofOperator);
            case RETRY_MAX -> Math.min((Long) value, (Long) ofOperator);
            default -> ofOperator;
        };
    }

    /** Returns the smaller of two delivery limits, where a negative value means unlimited. */
    static long smallerLimit(long one, long other) {
        return one < 0 || other < 0 ? Math.max(one, other) : Math.min(one, other);
    }
}
