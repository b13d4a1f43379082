// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.ResourceType;

/**
 * Compares the operations and names of two rules, whatever their principals and hosts. Patterns are
 * compared by their fixed beginnings, and doubtful cases count against the right.
 */
final class RuleComparison {
    private RuleComparison() {}

    /** Returns true if a rule without placeholders allows everything that another one concerns. */
    static boolean covers(AccessRule held, AccessRule wanted) {
        if (held.resourceType() != wanted.resourceType()
                || (operations(wanted) & ~operations(held)) != 0) {
            return false;
        }
        String pattern = held.pattern();
        String start = start(wanted);
        return (held.patternType() == wanted.patternType() && pattern.equals(wanted.pattern()))
                || TopicPrefixRules.matchesAll(held, start)
                || switch (held.patternType()) {
                    case LITERAL -> isTopicName(held) && scope(wanted).startsWith(pattern + "/");
                    case FILTER ->
                            (isOneName(wanted)
                                            && !isTopicName(wanted)
                                            && RuleMatcher.matchesFilter(pattern, start))
                                    || (pattern.equals(start(held) + "/#")
                                            && scope(wanted).startsWith(scope(held)));
                    case PREFIX, REGEX -> false;
                };
    }

    /** Returns false only if no request can match both rules. */
    static boolean mayOverlap(AccessRule first, AccessRule second) {
        if (first.resourceType() != second.resourceType()
                || (operations(first) & operations(second)) == 0) {
            return false;
        }
        return scope(first).startsWith(scope(second)) || scope(second).startsWith(scope(first));
    }

    private static int operations(AccessRule rule) {
        return rule.effect() == Effect.ALLOW
                ? Operations.allowed(rule.operation())
                : Operations.denied(rule.operation());
    }

    /** Returns a text with which every name that the rule matches begins. */
    private static String start(AccessRule rule) {
        String pattern = rule.pattern();
        int placeholder = pattern.indexOf(AccessRule.USER_NAME);
        String fixed = placeholder < 0 ? pattern : pattern.substring(0, placeholder);
        return switch (rule.patternType()) {
            case LITERAL -> pattern.equals("*") ? "" : fixed;
            case PREFIX -> fixed;
            case FILTER -> fixed.replaceFirst("(?s)\\+.*|/?#", "");
            case REGEX -> TopicPrefixRules.literalStart(pattern);
        };
    }

    /** Like {@link #start}, with a final slash if the text ends where a level does. */
    private static String scope(AccessRule rule) {
        String start = start(rule);
        boolean wholeLevel =
                isOneName(rule)
                        || (rule.patternType() == PatternType.FILTER
                                && rule.pattern().equals(start + "/#"));
        return wholeLevel ? start + "/" : start;
    }

    /** Returns true if the rule matches one name, and at most the addresses below it. */
    private static boolean isOneName(AccessRule rule) {
        boolean hasLevels =
                rule.patternType() == PatternType.LITERAL
                        || rule.patternType() == PatternType.FILTER;
        return hasLevels && rule.pattern().equals(start(rule));
    }

    private static boolean isTopicName(AccessRule rule) {
        return rule.resourceType() == ResourceType.TOPIC && !rule.pattern().contains("/");
    }
}
