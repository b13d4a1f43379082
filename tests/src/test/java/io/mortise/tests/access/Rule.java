// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import java.util.Locale;
import java.util.regex.Pattern;

/** An access rule, which matches names as "What a rule says" in users-and-rules.md describes. */
record Rule(
        boolean allows,
        String principal,
        String operation,
        Kind kind,
        PatternType type,
        String pattern) {
    enum Kind {
        TOPIC,
        QUEUE,
        EXCHANGE,
        GROUP,
        CLUSTER
    }

    enum PatternType {
        LITERAL,
        PREFIX,
        FILTER,
        REGEX
    }

    /** Parses a text such as {@code deny read topic filter factory/+/set}. */
    static Rule of(String principal, String text) {
        String[] words = text.split(" ", -1);
        return new Rule(
                words[0].equals("allow"),
                principal,
                words[1],
                Kind.valueOf(words[2].toUpperCase(Locale.ROOT)),
                PatternType.valueOf(words[3].toUpperCase(Locale.ROOT)),
                words[4]);
    }

    boolean appliesTo(User user, String wanted, Kind resource) {
        return kind == resource
                && (operation.equals("all") || operation.equals(wanted))
                && (principal.equals("User:*")
                        || principal.equals("User:" + user.name())
                        || user.groups().stream().anyMatch(it -> principal.equals("Group:" + it)));
    }

    boolean matches(User user, String name) {
        String text = pattern.replace("{user}", user.name());
        return switch (type) {
            case LITERAL ->
                    text.equals("*")
                            || text.equals(name)
                            || (kind == Kind.TOPIC && text.equals(name.split("/", 2)[0]));
            case PREFIX -> name.startsWith(text);
            case FILTER -> Names.matches(text, name);
            case REGEX -> Pattern.compile(text).matcher(name).find();
        };
    }

    /** Returns true if the rule counts for a part of a topic, as a connector's check defines it. */
    boolean reachesInto(String topic) {
        if (type == PatternType.REGEX) {
            return !pattern.startsWith("^") || pattern.startsWith("^" + topic);
        }
        return pattern.startsWith(topic + "/") || pattern.startsWith("+/");
    }

    /** Returns true if the pattern names only internal topics. */
    boolean namesInternalTopics() {
        return pattern.startsWith("amq") || pattern.startsWith("rocketmq");
    }

    /** Returns the rule as JSON with single quotes. */
    String json() {
        return "{'effect': '%s', 'principal': '%s', 'operation': '%s', 'resource': '%s', 'patternType': '%s', 'pattern': '%s'}"
                .formatted(
                        allows ? "allow" : "deny",
                        principal,
                        operation,
                        lower(kind),
                        lower(type),
                        pattern);
    }

    @Override
    public String toString() {
        return String.join(
                " ",
                principal,
                allows ? "allow" : "deny",
                operation,
                lower(kind),
                lower(type),
                pattern);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
