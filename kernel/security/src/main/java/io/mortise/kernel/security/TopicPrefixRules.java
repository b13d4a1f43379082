// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.HostRange;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Authorizes an operation on all topics with a name prefix, including future ones. A single rule
 * must allow all of them, and no rule may deny any; doubtful cases are denied. Scans all rules, so
 * it is meant only for administrative requests.
 */
final class TopicPrefixRules {
    private static final String ANY = "*";
    private static final Set<String> ANY_REGEX = Set.of(".*", "^.*", "^.*$");

    /** An anchor and the plain or escaped characters after it that no quantifier makes optional. */
    private static final Pattern LITERAL_START =
            Pattern.compile("\\^((?:(?:[\\w/-]|\\\\[.$/-])(?![?*{])){0,255})");

    /** An expression that matches one name. */
    private static final Pattern ONE_NAME = Pattern.compile(LITERAL_START.pattern() + "\\$");

    /** An expression that matches all names with one prefix. */
    private static final Pattern ONE_PREFIX =
            Pattern.compile(LITERAL_START.pattern() + "(?:\\.\\*)?");

    /**
     * The denial that the AMQP plugin stores for a topic permission of {@code amq.topic}. The group
     * is the expression of the addresses that remain allowed.
     */
    private static final Pattern TOPIC_PERMISSION =
            Pattern.compile(Pattern.quote("^(?!amq\\.)(?!(?s:.*)(?:") + "(.*)\\)\\)");

    private TopicPrefixRules() {}

    static boolean allow(
            Iterable<AccessRule> rules,
            Principal principal,
            List<String> groups,
            String host,
            Operation operation,
            String prefix) {
        int bit = Operations.bit(operation);
        boolean reachesCatchAll =
                (operation == Operation.READ || operation == Operation.WRITE)
                        && CatchAllTopic.NAME.startsWith(prefix);
        boolean allowed = false;
        for (AccessRule stored : rules) {
            AccessRule rule =
                    concerns(stored, principal, groups, host)
                            ? UserPlaceholder.resolve(stored, principal)
                            : null;
            if (rule == null) {
                continue;
            }
            if (rule.effect() == Effect.ALLOW) {
                allowed |=
                        (Operations.allowed(rule.operation()) & bit) != 0
                                && matchesAll(rule, prefix);
            } else if ((Operations.denied(rule.operation()) & bit) != 0
                    && (mayMatch(rule, prefix) || (reachesCatchAll && mayMatchInCatchAll(rule)))) {
                return false;
            }
        }
        return allowed;
    }

    /** Returns true if a rule can match an address that a topic can hold. */
    static boolean mayMatchBelow(AccessRule rule, String topic) {
        if (topic.equals(CatchAllTopic.NAME)) {
            return mayMatchInCatchAll(rule);
        }
        String below = topic + "/";
        if (rule.patternType() != PatternType.REGEX) {
            return mayMatch(rule, below);
        }
        String regex = rule.pattern();
        if (regex.isEmpty() || exempts(regex, below)) {
            return false;
        }
        String start = literalStart(regex);
        return start.startsWith(below)
                || (below.startsWith(start) && !ONE_NAME.matcher(regex).matches());
    }

    /** Returns true if a denial stands for a topic permission that allows all with the prefix. */
    private static boolean exempts(String regex, String prefix) {
        Matcher permission = TOPIC_PERMISSION.matcher(regex);
        if (!permission.matches()) {
            return false;
        }
        String allowed = permission.group(1);
        return ANY_REGEX.contains(allowed)
                || (ONE_PREFIX.matcher(allowed).matches()
                        && prefix.startsWith(literalStart(allowed)));
    }

    private static boolean mayMatchInCatchAll(AccessRule rule) {
        String pattern = rule.pattern();
        boolean regex = rule.patternType() == PatternType.REGEX;
        return !pattern.isEmpty()
                && !(regex && exempts(pattern, ""))
                && CatchAllTopic.mayHold(regex ? literalStart(pattern) : pattern);
    }

    /** Returns a text, possibly empty, with which every match of an expression begins. */
    static String literalStart(String regex) {
        Matcher start = LITERAL_START.matcher(regex);
        return !regex.contains("|") && start.lookingAt() ? start.group(1).replace("\\", "") : "";
    }

    private static boolean concerns(
            AccessRule rule, Principal principal, List<String> groups, String host) {
        return rule.resourceType() == ResourceType.TOPIC
                && rule.tenant().equals(principal.tenant())
                && RulePrincipals.appliesTo(rule, principal, groups)
                && coversHost(rule.host(), host);
    }

    static boolean coversHost(String pattern, String host) {
        if (pattern.equals(ANY) || pattern.equals(host)) {
            return true;
        }
        HostRange hosts = HostRange.parse(pattern);
        return hosts != null && hosts.contains(host);
    }

    /** Returns true if a rule matches all names with the prefix. */
    static boolean matchesAll(AccessRule rule, String prefix) {
        String pattern = rule.pattern();
        return switch (rule.patternType()) {
            case LITERAL -> pattern.equals(ANY);
            case PREFIX -> prefix.startsWith(pattern);
            case FILTER -> pattern.equals("#");
            case REGEX -> ANY_REGEX.contains(pattern);
        };
    }

    private static boolean mayMatch(AccessRule rule, String prefix) {
        String pattern = rule.pattern();
        return matchesAll(rule, prefix)
                || switch (rule.patternType()) {
                    case LITERAL, PREFIX -> pattern.startsWith(prefix);
                    case FILTER -> pattern.startsWith(prefix) || pattern.startsWith("+");
                    case REGEX -> !pattern.isEmpty();
                };
    }
}
