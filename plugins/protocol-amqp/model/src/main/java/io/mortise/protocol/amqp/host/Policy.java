// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.security.RegularExpressions;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.PatternSyntaxException;

/**
 * Arguments for all queues and exchanges whose name matches.
 *
 * @param pattern regular expression, found anywhere in the name
 * @param priority of the policies that match, the one with the highest applies alone
 * @param definition settings as the arguments are called, without their {@code x-}; values are
 *     String, Long, Boolean or a List of them
 */
public record Policy(
        String name, String pattern, Target target, long priority, Map<String, Object> definition) {

    /**
     * @throws IllegalArgumentException naming the fault, as RabbitMQ does
     */
    public Policy {
        try {
            RegularExpressions.compile(pattern);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "pattern should be a regular expression but got '" + pattern + "'", e);
        }
        Map<String, Object> settings = new LinkedHashMap<>();
        definition.forEach(
                (key, value) ->
                        settings.put(key, value instanceof Integer it ? it.longValue() : value));
        if (settings.containsValue(null)) {
            throw new IllegalArgumentException("a policy setting has no value");
        }
        definition = Map.copyOf(settings);
    }

    /** What a policy is for. */
    public enum Target {
        ALL,
        QUEUES,
        CLASSIC_QUEUES,
        QUORUM_QUEUES,
        STREAMS,
        EXCHANGES;

        /** As policies write it. */
        public String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }

        /**
         * The target of that name.
         *
         * @param name null: all
         * @throws IllegalArgumentException there is none
         */
        public static Target of(@Nullable String name) {
            for (Target target : values()) {
                if (name == null || target.wireName().equals(name)) {
                    return target;
                }
            }
            throw new IllegalArgumentException(
                    "apply-to '"
                            + name
                            + "' unrecognised; should be one of: 'queues', 'classic_queues',"
                            + " 'quorum_queues', 'streams', 'exchanges', or 'all'");
        }

        /**
         * Whether it is for queues of a type.
         *
         * @param type as {@link DeclaredQueue#type} says it
         */
        boolean isQueue(Target type) {
            return this == ALL || this == QUEUES || this == type;
        }

        boolean isExchange() {
            return this == ALL || this == EXCHANGES;
        }
    }
}
