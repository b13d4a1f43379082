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
 * Which routing keys of a topic exchange a user may publish with, and bind by.
 *
 * @param write regular expression, found anywhere in the key; {@code {username}} and {@code
 *     {vhost}} in it stand for the names, and {@code {client_id}} for the id of an MQTT client, but
 *     for itself to others; an empty one is for the empty key alone
 * @param read the same
 */
public record TopicPermission(String user, String exchange, String write, String read) {
    private static final Pattern VARIABLE = Pattern.compile("\\{(username|vhost|client_id)}");

    /**
     * Checks what it says.
     *
     * @throws IllegalArgumentException naming the fault
     */
    void check(String virtualHost) {
        for (Operation right : List.of(Operation.WRITE, Operation.READ)) {
            pattern(right, virtualHost);
            String regex = right == Operation.WRITE ? write : read;
            PerlSyntax.check("topic permission", VARIABLE.matcher(regex).replaceAll("name"));
        }
    }

    /**
     * The regular expression for a right, with the names in it, as it is for AMQP clients.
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
                    "'" + regex + "' is no regular expression: " + e.getDescription(), e);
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
