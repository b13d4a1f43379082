// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates a user's topic permission for {@code amq.topic} into access rules for other protocols.
 * The rules deny every topic whose address ({@code a/b} for the key {@code a.b}) does not match.
 */
final class SharedTopicRules {
    /** The start of each rule's pattern. It excludes the topics of other exchanges. */
    private static final String BEFORE = "^(?!amq\\.)(?!(?s:.*)(?:";

    private static final String BEHIND = "))";

    /** Matches the places where a dot is literal: quoted, escaped or in brackets. */
    private static final Pattern LITERAL =
            Pattern.compile("\\\\Q.*?\\\\E|\\\\.|\\[(?:\\\\.|[^]\\\\])*]", Pattern.DOTALL);

    private SharedTopicRules() {}

    static List<AccessRule> of(TenantId tenant, String user, Pattern write, Pattern read) {
        return List.of(
                denial(tenant, user, Operation.WRITE, write),
                denial(tenant, user, Operation.READ, read));
    }

    private static AccessRule denial(
            TenantId tenant, String user, Operation operation, Pattern allowed) {
        return AccessRule.of(
                tenant,
                Effect.DENY,
                AccessRule.USER + user,
                "*",
                ResourceType.TOPIC,
                PatternType.REGEX,
                BEFORE + ofClients(ofAddresses(allowed.pattern())) + BEHIND,
                operation);
    }

    /** Returns the rules that {@link #of} created for a user. */
    static List<AccessRule> find(Collection<AccessRule> rules, String user) {
        return rules.stream()
                .filter(
                        rule ->
                                isTranslated(rule)
                                        && rule.principal().equals(AccessRule.USER + user))
                .toList();
    }

    /** Returns true if {@link #of} created the rule. */
    static boolean isTranslated(AccessRule rule) {
        return rule.effect() == Effect.DENY
                && rule.resourceType() == ResourceType.TOPIC
                && rule.patternType() == PatternType.REGEX
                && rule.pattern().startsWith(BEFORE);
    }

    /** Restores the client id placeholder, which is quoted as literal text for AMQP clients. */
    private static String ofClients(String regex) {
        return regex.replace(Pattern.quote(AccessRule.CLIENT_ID), AccessRule.CLIENT_ID);
    }

    /** Converts a routing key expression to an address expression: literal dots become slashes. */
    static String ofAddresses(String regex) {
        return LITERAL.matcher(regex)
                .replaceAll(
                        it ->
                                Matcher.quoteReplacement(
                                        it.group().replace("\\.", "/").replace('.', '/')));
    }
}
