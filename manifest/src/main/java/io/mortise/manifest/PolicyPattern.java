// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares the regular expression of a policy with the prefix of a manifest. */
final class PolicyPattern {
    private static final String SPECIAL = "\\\\.\\[\\]{}()*+?^$|";

    /** The characters after a leading anchor that stand for themselves, and must occur. */
    private static final Pattern LITERAL_START =
            Pattern.compile("\\^((?:(?:[^" + SPECIAL + "]|\\\\\\W)(?![?*{]))*+)");

    /**
     * Matches quoted or escaped text and character classes, in which no character is an operator.
     */
    private static final Pattern PLAIN_TEXT =
            Pattern.compile("(?s)\\\\Q.*?(?:\\\\E|$)|\\\\.|\\[\\^?+]?+(?:\\\\.|[^\\]])*+]");

    private PolicyPattern() {}

    /** Returns true if a pattern certainly matches only names that begin with the prefix. */
    static boolean isConfinedTo(String pattern, String prefix) {
        Matcher start = LITERAL_START.matcher(pattern);
        return prefix.isEmpty()
                || (start.lookingAt()
                        && start.group(1).replaceAll("\\\\(.)", "$1").startsWith(prefix)
                        && !hasTopLevelAlternative(pattern));
    }

    /** Returns the pattern for all names that begin with a prefix. */
    static String of(String prefix) {
        return "^" + prefix.replaceAll("[" + SPECIAL + "]", "\\\\$0");
    }

    private static boolean hasTopLevelAlternative(String pattern) {
        String operators = PLAIN_TEXT.matcher(pattern).replaceAll("");
        int depth = 0;
        for (int i = 0; i < operators.length(); i++) {
            char c = operators.charAt(i);
            if (c == '(') {
                depth++;
            } else if (c == ')') {
                depth--;
            } else if (c == '|' && depth <= 0) {
                return true;
            }
        }
        return false;
    }
}
