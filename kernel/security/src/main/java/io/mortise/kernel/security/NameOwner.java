// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.RegularExpressions;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;

/**
 * Finds the one user to whom a regular expression with {@link AccessRule#USER_NAME} gives a name.
 * Immutable.
 *
 * <p>With {@code ^.*-{user}$}, the name {@code in-press-7} matches for the users {@code 7} and
 * {@code press-7}. The expression is therefore also matched with a wildcard in place of the user,
 * and the text that the wildcard captures is the owner. That depends only on the name, so no two
 * users can own it, whatever the expression is.
 */
final class NameOwner {
    /** Marks the places of the placeholders in a compiled expression. */
    private static final String USER_MARK = "\0user";

    private static final String CLIENT_MARK = "\0client";
    private static final String GROUP = "mortiseUser";

    /** A look-behind needs an upper bound. */
    private static final String ONE_LEVEL = "[^/]{1,1024}";

    private static final String NOTHING = "(?!)";

    private final Pattern withAnyUser;
    private final Pattern withoutUser;
    private final List<String> groups;

    NameOwner(String regex) {
        String marked =
                AccessRule.regex(regex, CLIENT_MARK, USER_MARK)
                        .pattern()
                        .replace(Pattern.quote(CLIENT_MARK), "(?:" + ONE_LEVEL + ")");
        String[] parts = marked.split(Pattern.quote(Pattern.quote(USER_MARK)), -1);
        groups = IntStream.range(1, parts.length).mapToObj(it -> GROUP + it).toList();
        var capturing = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            capturing.append("(?<%s>%s?)".formatted(groups.get(i - 1), ONE_LEVEL)).append(parts[i]);
        }
        withAnyUser = compile(capturing.toString());
        withoutUser = compile(String.join(NOTHING, parts));
    }

    /** An expression that the wildcards make invalid gives no name to anyone. */
    private static Pattern compile(String regex) {
        try {
            return Pattern.compile(regex);
        } catch (PatternSyntaxException _) {
            return Pattern.compile(NOTHING);
        }
    }

    /**
     * Returns true if a user owns a name, or if the name has no owner because an alternative
     * without the placeholder matches it.
     */
    boolean admits(String user, String name) {
        return owns(user, name) || RegularExpressions.find(withoutUser, name, false);
    }

    private boolean owns(String user, String name) {
        MatchResult match = RegularExpressions.firstMatch(withAnyUser, name);
        if (match == null) {
            return false;
        }
        for (String group : groups) {
            String owner = match.namedGroups().containsKey(group) ? match.group(group) : null;
            if (owner != null && !owner.equals(user)) {
                return false;
            }
        }
        return true;
    }
}
