// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.mqtt.codec.TopicSyntax;
import io.mortise.protocol.mqtt.mapping.RequestedFilter;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.security.RegularExpressions;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** One line of {@code topicRewrite}: {@code ACTION FILTER EXPRESSION DESTINATION}. */
final class RewriteRule {
    private static final Set<String> PLACEHOLDERS =
            Set.of(TopicTemplate.CLIENT_ID, TopicTemplate.USER_NAME);

    private final String name;
    private final boolean publish;
    private final boolean subscribe;
    private final byte[] filter;
    private final Pattern expression;
    private final TopicTemplate destination;

    /** Parses a line, or throws {@link IllegalArgumentException}. */
    RewriteRule(String name, String line) {
        List<String> fields = RuleSetting.fields(line);
        if (fields.size() != 4) {
            throw new IllegalArgumentException(
                    "expected ACTION FILTER EXPRESSION DESTINATION, with one rule on each line");
        }
        String action = fields.getFirst();
        this.name = name;
        publish = action.equals("publish") || action.equals("all");
        subscribe = action.equals("subscribe") || action.equals("all");
        if (!publish && !subscribe) {
            throw new IllegalArgumentException("the action must be publish, subscribe or all");
        }
        filter = filter(fields.get(1));
        expression = compile(fields.get(2));
        int groups = expression.matcher("").groupCount();
        destination = new TopicTemplate(name, fields.get(3), PLACEHOLDERS, groups);
        checkDestination(destination.sample());
    }

    private static byte[] filter(String text) {
        if (!TopicSyntax.isFilter(text) || RequestedFilter.prefixLength(text) > 0) {
            throw new IllegalArgumentException(
                    "the filter must be a topic filter without a prefix such as $share/");
        }
        if (text.contains("${")) {
            throw new IllegalArgumentException("only the destination can have placeholders");
        }
        return text.getBytes(UTF_8);
    }

    private static Pattern compile(String text) {
        try {
            return RegularExpressions.compile("(?d)" + text); // Only \n ends a line, as in PCRE.
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "the expression is invalid: " + e.getDescription(), e);
        }
    }

    private void checkDestination(String sample) {
        if (publish && (!TopicSyntax.isName(sample) || RequestedFilter.prefixLength(sample) > 0)) {
            throw new IllegalArgumentException(
                    "the destination of a publish must be a topic name, without wildcards or a"
                            + " prefix such as $share/");
        }
        if (subscribe && (!TopicSyntax.isFilter(sample) || sample.indexOf('\0') >= 0)) {
            throw new IllegalArgumentException("the destination is not a valid topic filter");
        }
    }

    String name() {
        return name;
    }

    boolean appliesToPublish() {
        return publish;
    }

    boolean appliesToSubscribe() {
        return subscribe;
    }

    /**
     * Returns true if the rule's filter matches the topic that begins at {@code start}. A wildcard
     * in the topic is an ordinary level.
     */
    boolean selects(byte[] topic, int start) {
        if (topic[start] == '$' && (filter[0] == '+' || filter[0] == '#')) {
            return false; // [MQTT-4.7.2-1]
        }
        int at = start;
        for (int i = 0; i < filter.length; i++) {
            if (filter[i] == '#') {
                return true;
            } else if (filter[i] == '+') {
                while (at < topic.length && topic[at] != '/') {
                    at++;
                }
            } else if (at == topic.length) { // "a/#" also matches "a".
                return i == filter.length - 2 && filter[i + 1] == '#';
            } else if (filter[i] != topic[at++]) {
                return false;
            }
        }
        return at == topic.length;
    }

    /** Returns the new topic, or null if the expression does not match. */
    @Nullable String apply(String topic, Client client) throws RuleException {
        MatchResult match = BoundedSearch.find(name, expression, topic);
        return match == null ? null : destination.expand(client, match, topic);
    }
}
