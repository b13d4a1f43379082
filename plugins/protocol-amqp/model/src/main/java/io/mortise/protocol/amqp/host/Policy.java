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
 * A set of arguments for all queues and exchanges whose name matches a pattern.
 *
 * @param pattern a regular expression that may match anywhere in the name
 * @param priority only the matching policy with the highest priority applies
 * @param definition the settings, named like the arguments without the {@code x-} prefix; each
 *     value is a String, Long, Boolean or a List of these
 * @param keyRestricted whether the author lacked the rights to use the dead letter routing key with
 *     {@code amq.topic}. No API shows or accepts this flag
 * @param author the user who has set the dead letter exchange or routing key. It is null if the
 *     policy has neither, or was stored without an author
 */
public record Policy(
        String name,
        String pattern,
        Target target,
        long priority,
        Map<String, Object> definition,
        boolean keyRestricted,
        @Nullable RouteAuthor author) {

    /** Creates a policy whose dead letter routing key applies to every exchange. */
    public Policy(
            String name,
            String pattern,
            Target target,
            long priority,
            Map<String, Object> definition) {
        this(name, pattern, target, priority, definition, false, null);
    }

    /**
     * Validates the policy.
     *
     * @throws IllegalArgumentException if it is invalid, with RabbitMQ's error text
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

    /** Returns a copy with the given value of {@link #keyRestricted}. */
    public Policy withKeyRestricted(boolean restricted) {
        return new Policy(name, pattern, target, priority, definition, restricted, author);
    }

    /** Returns a copy with the given {@link #author}. */
    public Policy withAuthor(@Nullable RouteAuthor user) {
        return new Policy(name, pattern, target, priority, definition, keyRestricted, user);
    }

    /**
     * Returns true if the policies are equal except for {@link #keyRestricted} and {@link #author}.
     */
    public boolean hasSameContent(@Nullable Policy other) {
        return other != null && equals(other.withKeyRestricted(keyRestricted).withAuthor(author));
    }

    /** Returns the value of {@code dead-letter-exchange}, or null if it is not set. */
    public @Nullable Object deadLetterExchange() {
        return definition.get("dead-letter-exchange");
    }

    /** Returns the value of {@code dead-letter-routing-key}, or null if it is not set. */
    public @Nullable Object deadLetterRoutingKey() {
        return definition.get("dead-letter-routing-key");
    }

    /** Returns true if the pattern matches a name. This compiles the pattern. */
    public boolean matches(String objectName) {
        return RegularExpressions.find(RegularExpressions.compile(pattern), objectName, false);
    }

    /** The kinds of objects that a policy applies to. */
    public enum Target {
        ALL,
        QUEUES,
        CLASSIC_QUEUES,
        QUORUM_QUEUES,
        STREAMS,
        EXCHANGES;

        /** Returns the name used in a policy's {@code apply-to} field. */
        public String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }

        /**
         * Returns the target with the given name.
         *
         * @param name the name, or null for all
         * @throws IllegalArgumentException if the name is unknown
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
         * Returns true if this target includes queues of a type.
         *
         * @param type as returned by {@link DeclaredQueue#type}
         */
        boolean isQueue(Target type) {
            return this == ALL || this == QUEUES || this == type;
        }

        boolean isExchange() {
            return this == ALL || this == EXCHANGES;
        }
    }
}
