// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.HostRange;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.RegularExpressions;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security.Client;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The compiled rules of one effect, principal and resource type. A literal topic name also covers
 * the addresses below it. Checks do not allocate, except those by regular expression, by host or by
 * user name. Immutable.
 */
final class RuleMatcher {
    static final RuleMatcher NONE = new RuleMatcher(List.of());

    /**
     * A rule that needs more than a lookup by name.
     *
     * @param hosts null if {@code host} is neither an address nor a network
     * @param regex the compiled pattern for {@link PatternType#REGEX}, otherwise null
     * @param personal whether the text has the placeholder for the user's name
     * @param separator see {@link UserPlaceholder#separator}
     * @param owner null unless the rule allows by a personal regular expression
     */
    private record Pattern(
            String host,
            @Nullable HostRange hosts,
            PatternType type,
            String text,
            java.util.regex.@Nullable Pattern regex,
            int operations,
            Effect effect,
            boolean personal,
            @Nullable String separator,
            @Nullable NameOwner owner) {
        boolean isFor(String peer) {
            return host.equals(ANY) || host.equals(peer) || (hosts != null && hosts.contains(peer));
        }

        boolean finds(Principal user, @Nullable Client client, String name) {
            java.util.regex.Pattern wanted =
                    personal || (client != null && text.contains(AccessRule.CLIENT_ID))
                            ? PersonalRegexes.of(
                                    text,
                                    client == null ? AccessRule.CLIENT_ID : client.id(),
                                    user.name())
                            : Objects.requireNonNull(regex);
            return !text.isEmpty()
                    && RegularExpressions.find(wanted, name, effect == Effect.DENY)
                    && (owner == null || owner.admits(user.name(), name));
        }
    }

    private static final String ANY = "*";

    /** The resource types whose names have no levels, so that a slash is an ordinary character. */
    private static final Set<ResourceType> FLAT =
            Set.of(ResourceType.GROUP, ResourceType.TRANSACTION);

    /** Fewer filters and prefixes are tried one by one, which needs less memory. */
    private static final int MIN_INDEXED = 8;

    private final boolean flat;
    private final int everywhere;

    /** The operations of all rules in {@link #literals} and {@link #index}. */
    private final int named;

    private final LiteralTable literals;
    private final @Nullable PatternIndex index;
    private final Pattern[] patterns;

    RuleMatcher(List<AccessRule> rules) {
        Map<String, Integer> names = new HashMap<>();
        Map<String, Integer> filters = new HashMap<>();
        Map<String, Integer> prefixes = new HashMap<>();
        List<Pattern> others = new ArrayList<>();
        boolean indexed = rules.stream().filter(RuleMatcher::isIndexable).count() >= MIN_INDEXED;
        int every = 0;
        for (AccessRule rule : rules) {
            int operations =
                    rule.effect() == Effect.ALLOW
                            ? Operations.allowed(rule.operation())
                            : Operations.denied(rule.operation());
            boolean literal = rule.patternType() == PatternType.LITERAL;
            boolean personal = rule.refersToUserName();
            if (indexed && isIndexable(rule)) {
                (rule.patternType() == PatternType.FILTER ? filters : prefixes)
                        .merge(rule.pattern(), operations, (a, b) -> a | b);
            } else if (!rule.host().equals(ANY) || !literal || personal) {
                others.add(
                        new Pattern(
                                rule.host(),
                                rule.host().equals(ANY) ? null : HostRange.parse(rule.host()),
                                rule.patternType(),
                                rule.pattern(),
                                regex(rule),
                                operations,
                                rule.effect(),
                                personal,
                                UserPlaceholder.separator(rule),
                                UserPlaceholder.needsOwner(rule)
                                        ? new NameOwner(rule.pattern())
                                        : null));
            } else if (rule.pattern().equals(ANY)) {
                every |= operations;
            } else {
                names.merge(rule.pattern(), operations, (a, b) -> a | b);
            }
        }
        flat = !rules.isEmpty() && FLAT.contains(rules.getFirst().resourceType());
        everywhere = every;
        named =
                Stream.of(names, filters, prefixes)
                        .flatMap(it -> it.values().stream())
                        .reduce(0, (a, b) -> a | b);
        index = indexed ? new PatternIndex(filters, prefixes) : null;
        literals = new LiteralTable(names);
        patterns = others.toArray(Pattern[]::new);
    }

    private static boolean isIndexable(AccessRule rule) {
        return rule.host().equals(ANY)
                && !rule.refersToUserName()
                && (rule.patternType() == PatternType.PREFIX
                        || (rule.patternType() == PatternType.FILTER
                                && PatternIndex.accepts(rule.pattern())));
    }

    private static java.util.regex.@Nullable Pattern regex(AccessRule rule) {
        return rule.patternType() == PatternType.REGEX
                ? AccessRule.regex(rule.pattern(), AccessRule.CLIENT_ID)
                : null;
    }

    /** Returns true if a rule concerns the operation and the host, whatever its pattern. */
    boolean concerns(int operation, String host) {
        boolean found = ((everywhere | named) & operation) != 0;
        for (int i = 0; !found && i < patterns.length; i++) {
            found = (patterns[i].operations & operation) != 0 && patterns[i].isFor(host);
        }
        return found;
    }

    boolean matches(
            int operation, Principal user, String host, @Nullable Client client, String name) {
        if ((everywhere & operation) != 0
                || (literals.find(name, 0, name.length()) & operation) != 0) {
            return true;
        }
        int slash = flat ? -1 : name.indexOf('/');
        if (slash >= 0 && (literals.find(name, 0, slash) & operation) != 0) {
            return true;
        }
        if (index != null && (index.find(name) & operation) != 0) {
            return true;
        }
        for (Pattern pattern : patterns) {
            if ((pattern.operations & operation) != 0
                    && matches(pattern, user, client, name, slash)
                    && pattern.isFor(host)) {
                return true;
            }
        }
        return false;
    }

    private static boolean matches(
            Pattern pattern, Principal user, @Nullable Client client, String name, int slash) {
        if (pattern.personal && !UserPlaceholder.applies(pattern.effect, pattern.separator, user)) {
            return false;
        }
        String text =
                pattern.personal
                        ? pattern.text.replace(AccessRule.USER_NAME, user.name())
                        : pattern.text;
        return switch (pattern.type) {
            case PREFIX -> name.startsWith(text);
            case LITERAL ->
                    text.equals(ANY)
                            || text.equals(name)
                            || (slash == text.length() && name.startsWith(text));
            case FILTER -> matchesFilter(text, name);
            case REGEX -> pattern.finds(user, client, name);
        };
    }

    /**
     * Matches a topic filter level by level; {@code #} also matches its parent (MQTT 5.0, 4.7.1).
     */
    static boolean matchesFilter(String filter, String name) {
        int f = 0;
        int n = 0;
        while (true) {
            if (f == filter.length() - 1 && filter.charAt(f) == '#') {
                return true;
            }
            int filterEnd = end(filter, f);
            int nameEnd = end(name, n);
            boolean single = filterEnd - f == 1 && filter.charAt(f) == '+';
            if (!single
                    && (filterEnd - f != nameEnd - n
                            || !filter.regionMatches(f, name, n, nameEnd - n))) {
                return false;
            }
            boolean filterDone = filterEnd == filter.length();
            boolean nameDone = nameEnd == name.length();
            if (filterDone || nameDone) {
                return nameDone && (filterDone || filter.startsWith("/#", filterEnd));
            }
            f = filterEnd + 1;
            n = nameEnd + 1;
        }
    }

    private static int end(String text, int from) {
        int slash = text.indexOf('/', from);
        return slash < 0 ? text.length() : slash;
    }
}
