// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.PatternType;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds where {@link AccessRule#USER_NAME} ends in a pattern that also matches longer names. */
public final class UserNameBoundary {
    /** Matches the characters of a regular expression that stand for themselves, and must occur. */
    private static final Pattern LITERAL_TEXT =
            Pattern.compile("(?:(?:[^\\\\.\\[{()*+?^$|]|\\\\\\W)(?![?*]|\\{\\d))*+");

    /** Matches a regular expression in which fixed text and anchors surround the user's name. */
    private static final Pattern FIXED_POSITION =
            Pattern.compile(
                    "\\^%1$s\\{user}%1$s(?:\\$|\\.\\*\\$?)?".formatted(LITERAL_TEXT.pattern()));

    private UserNameBoundary() {}

    /**
     * Returns true if the {@link #separator} alone keeps two users from matching one name with a
     * regular expression.
     */
    public static boolean hasFixedPosition(String regex) {
        return FIXED_POSITION.matcher(regex).matches();
    }

    /**
     * Returns the text that separates the user's name from the rest of a matching name.
     *
     * @return an empty string if nothing does, or null if the pattern needs no separator because it
     *     matches whole names or levels, or sets the boundary in another way
     */
    public static @Nullable String separator(PatternType type, String pattern) {
        int start = pattern.indexOf(AccessRule.USER_NAME);
        if (start < 0) {
            return null;
        }
        String rest = pattern.substring(start + AccessRule.USER_NAME.length());
        return switch (type) {
            case LITERAL, FILTER -> null;
            case PREFIX -> rest.split(Pattern.quote(AccessRule.USER_NAME), -1)[0];
            case REGEX -> start == 0 ? "" : separatorInRegex(rest);
        };
    }

    private static @Nullable String separatorInRegex(String rest) {
        Matcher text = LITERAL_TEXT.matcher(rest);
        String literal = text.lookingAt() ? text.group() : "";
        String after = rest.substring(literal.length());
        if (literal.isEmpty()) {
            return after.isEmpty() || after.startsWith(".") ? "" : null;
        }
        return after.equals("$") ? null : literal.replaceAll("\\\\(.)", "$1");
    }

    /**
     * Returns true if a separator ends a user's name unambiguously. With the separator {@code -},
     * that is false for {@code press-7}, whose names would also match the pattern of {@code press}.
     *
     * @param separator a result of {@link #separator}
     */
    public static boolean delimits(@Nullable String separator, String user) {
        return separator == null
                || (!separator.isEmpty()
                        && (user + separator).indexOf(separator, 1) == user.length());
    }
}
