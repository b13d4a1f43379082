// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.RegularExpressions;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The routing keys with which a user may publish to and bind to a topic exchange.
 *
 * @param write a regular expression that may match anywhere in the key; an empty one matches only
 *     the empty key. {@code {username}} and {@code {vhost}} are replaced by the names. {@code
 *     {client_id}} is replaced by the id of an MQTT client and is literal text for other clients
 * @param read the expression for binding keys, with the same syntax
 */
public record TopicPermission(String user, String exchange, String write, String read) {
    private static final Pattern VARIABLE = Pattern.compile("\\{(username|vhost|client_id)}");

    /**
     * Validates both expressions.
     *
     * @throws IllegalArgumentException if an expression is invalid
     */
    void check(String virtualHost) {
        for (Operation right : List.of(Operation.WRITE, Operation.READ)) {
            pattern(right, virtualHost);
            String regex = right == Operation.WRITE ? write : read;
            PerlSyntax.check("topic permission", VARIABLE.matcher(regex).replaceAll("name"));
        }
    }

    /**
     * Compiles the expression of an operation for AMQP clients, with the variables replaced.
     *
     * @param right {@link Operation#WRITE} or {@link Operation#READ}
     * @throws IllegalArgumentException as {@link #check}
     */
    Pattern pattern(Operation right, String virtualHost) {
        String regex = right == Operation.WRITE ? write : read;
        try {
            return RegularExpressions.compile(
                    regex.isEmpty()
                            ? "^$"
                            : VARIABLE.matcher(regex)
                                    .replaceAll(it -> value(it.group(1), virtualHost)));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "'" + regex + "' is not a valid regular expression: " + e.getDescription(), e);
        }
    }

    private String value(String variable, String virtualHost) {
        String value =
                switch (variable) {
                    case "username" -> user;
                    case "vhost" -> virtualHost;
                    default -> AccessRule.CLIENT_ID;
                };
        return Matcher.quoteReplacement(Pattern.quote(value));
    }
}
