// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides whether one client may read every address of a filter that another client may read. Not
 * thread-safe.
 *
 * <p>An address that only the owner may read matches the filter and an allow rule of the owner.
 * Either it also matches a deny rule of the other client, or none of that client's allow rules. It
 * is therefore enough to test the most general addresses of these intersections: each wildcard is
 * replaced by a text that no rule names, and {@code #} by each number of levels that a rule can
 * distinguish. A regular expression that only one of the clients has is assumed to match
 * everything, so the answer errs towards "no".
 */
final class ReadRights {
    /** After this many steps the answer is "no", because the comparison runs on an event loop. */
    private static final int MAX_STEPS = 200_000;

    private static final List<String> EVERYTHING = List.of("#");

    /** A rule without its user. */
    private record Rule(Effect effect, String host, PatternType type, String pattern) {
        /** Returns the pattern as a filter. A level that ends with {@code +} is a prefix. */
        List<String> levels() {
            return switch (type) {
                case FILTER -> split(pattern);
                case PREFIX -> split(pattern + "+/#");
                case REGEX -> EVERYTHING;
                case LITERAL ->
                        pattern.equals("*")
                                ? EVERYTHING
                                : split(pattern.contains("/") ? pattern : pattern + "/#");
            };
        }
    }

    private final Security security;
    private final Security.Client owner;
    private final Security.Client other;
    private final Set<Rule> ownerRules;
    private final Set<Rule> otherRules;
    private final List<Rule> furtherDenials;
    private int maxLevels;
    private int steps;

    ReadRights(
            Security security,
            SessionMetadata metadata,
            Security.Client owner,
            Security.Client other) {
        this.security = security;
        this.owner = owner;
        this.other = other;
        this.ownerRules = rules(metadata.readRules(owner.principal()));
        this.otherRules = rules(metadata.readRules(other.principal()));
        this.furtherDenials =
                otherRules.stream()
                        .filter(it -> it.effect == Effect.DENY && !appliesToBoth(it))
                        .toList();
    }

    private Set<Rule> rules(List<AccessRule> stored) {
        Set<Rule> rules = new HashSet<>();
        for (AccessRule it : stored) {
            var rule = new Rule(it.effect(), it.host(), it.patternType(), it.pattern());
            rules.add(rule);
            maxLevels = Math.max(maxLevels, rule.levels().size());
        }
        return rules;
    }

    private boolean appliesToBoth(Rule rule) {
        return ownerRules.contains(rule)
                && otherRules.contains(rule)
                && (rule.host.equals("*") || owner.host().equals(other.host()));
    }

    /** Returns true if the other client may read all that the owner may read through a filter. */
    boolean covers(String filter) {
        if (!SubscribeRules.wildcard(filter)) {
            return mayRead(other, filter) || !mayRead(owner, filter);
        }
        List<String> levels = split(filter);
        for (Rule rule : ownerRules) {
            List<String> allowed =
                    rule.effect == Effect.ALLOW ? intersect(levels, rule.levels()) : null;
            if (++steps > MAX_STEPS || (allowed != null && !covers(filter, rule, allowed))) {
                return false;
            }
        }
        return true;
    }

    private boolean covers(String filter, Rule allow, List<String> allowed) {
        if (!appliesToBoth(allow) && losesAny(filter, allow, allowed)) {
            return false;
        }
        for (Rule denial : furtherDenials) {
            List<String> denied = intersect(allowed, denial.levels());
            if (++steps > MAX_STEPS
                    || denial.type == PatternType.REGEX
                    || (denied != null && losesAny(filter, allow, denied))) {
                return false;
            }
        }
        return true;
    }

    private boolean losesAny(String filter, Rule allow, List<String> pattern) {
        List<String> levels = new ArrayList<>(pattern);
        boolean anyDepth = levels.remove("#");
        int deepest = anyDepth ? Math.max(maxLevels, levels.size()) + 1 : levels.size();
        for (; levels.size() <= deepest; levels.add("+")) {
            steps += levels.size();
            String address = String.join("/", levels);
            if (!address.isEmpty()
                    && FilterText.matches(filter, address)
                    && !mayRead(other, address)
                    && (allow.type == PatternType.REGEX || mayRead(owner, address))) {
                return true;
            }
        }
        return false;
    }

    private boolean mayRead(Security.Client client, String address) {
        return security.allowed(client, Operation.READ, ResourceType.TOPIC, address);
    }

    /** Returns the pattern of the addresses that match both patterns, or null if none do. */
    private static @Nullable List<String> intersect(List<String> first, List<String> second) {
        List<String> both = new ArrayList<>();
        for (int i = 0; i < Math.max(first.size(), second.size()); i++) {
            String a = i < first.size() ? first.get(i) : null;
            String b = i < second.size() ? second.get(i) : null;
            if ("#".equals(a) || "#".equals(b)) {
                List<String> rest = "#".equals(a) ? second : first;
                both.addAll(rest.subList(i, rest.size()));
                return both;
            }
            if (a == null || b == null || !(includes(a, b) || includes(b, a))) {
                return null;
            }
            both.add(includes(a, b) ? b : a);
        }
        return both;
    }

    private static boolean includes(String level, String narrower) {
        return level.endsWith("+")
                ? narrower.startsWith(level.substring(0, level.length() - 1))
                : level.equals(narrower);
    }

    private static List<String> split(String filter) {
        return List.of(filter.split("/", -1));
    }
}
