// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Compiles regular expressions that users supply. The syntax is that of {@link Pattern}, extended
 * by POSIX character classes within brackets, as in {@code [[:alnum:]_]}. These classes match only
 * ASCII characters.
 */
public final class RegularExpressions {
    /** Matches quoted or escaped text, a POSIX class, or a bracket. */
    private static final Pattern TOKEN =
            Pattern.compile(
                    "\\\\Q.*?(?:\\\\E|$)|\\\\.|\\[:(\\^?)([a-z]+):]|\\[\\^?]?|]", Pattern.DOTALL);

    private static final Map<String, String> CLASSES =
            Map.ofEntries(
                    Map.entry("alnum", "\\p{Alnum}"),
                    Map.entry("alpha", "\\p{Alpha}"),
                    Map.entry("ascii", "\\p{ASCII}"),
                    Map.entry("blank", "\\p{Blank}"),
                    Map.entry("cntrl", "\\p{Cntrl}"),
                    Map.entry("digit", "\\p{Digit}"),
                    Map.entry("graph", "\\p{Graph}"),
                    Map.entry("lower", "\\p{Lower}"),
                    Map.entry("print", "\\p{Print}"),
                    Map.entry("punct", "\\p{Punct}"),
                    Map.entry("space", "\\p{Space}"),
                    Map.entry("upper", "\\p{Upper}"),
                    Map.entry("word", "\\w"),
                    Map.entry("xdigit", "\\p{XDigit}"));

    /** The number of characters that one search may read, which takes tens of milliseconds. */
    private static final int MAX_READS = 10_000_000;

    /** Ends a search that has reached {@link #MAX_READS}. */
    private static final class SearchAbandoned extends RuntimeException {
        private static final long serialVersionUID = 1;

        SearchAbandoned() {
            super(null, null, false, false);
        }
    }

    /** Counts the reads of one search. */
    private static final class CountedText implements CharSequence {
        private final String text;
        private int reads;

        CountedText(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++reads > MAX_READS) {
                throw new SearchAbandoned();
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private RegularExpressions() {}

    /**
     * Compiles a regular expression.
     *
     * @throws PatternSyntaxException if the expression is invalid
     */
    public static Pattern compile(String regex) {
        return Pattern.compile(regex.contains("[:") ? translatePosixClasses(regex) : regex);
    }

    /**
     * Returns true if the pattern is found in the text. The search is abandoned after it has read
     * ten million characters, because backtracking could otherwise block the thread for years.
     * Backtracking that reads no characters is not limited.
     *
     * @param ifAbandoned the result of an abandoned search
     */
    public static boolean find(Pattern pattern, String text, boolean ifAbandoned) {
        try {
            return pattern.matcher(new CountedText(text)).find();
        } catch (SearchAbandoned _) {
            return ifAbandoned;
        }
    }

    /**
     * Returns the first match of a pattern in a text, or null if there is none. The search is
     * abandoned as by {@link #find}, and then also returns null.
     */
    public static @Nullable MatchResult firstMatch(Pattern pattern, String text) {
        try {
            Matcher matcher = pattern.matcher(new CountedText(text));
            return matcher.find() ? matcher : null;
        } catch (SearchAbandoned _) {
            return null;
        }
    }

    private static String translatePosixClasses(String regex) {
        StringBuilder out = new StringBuilder();
        Matcher token = TOKEN.matcher(regex);
        int depth = 0;
        int copied = 0;
        int from = 0;
        while (token.find(from)) {
            from = token.end();
            String known = depth == 0 ? null : CLASSES.get(String.valueOf(token.group(2)));
            if (known != null) {
                boolean not = !token.group(1).isEmpty();
                out.append(regex, copied, token.start());
                out.append(not ? known.replace("\\p", "\\P").replace("\\w", "\\W") : known);
                copied = from;
            } else if (regex.charAt(token.start()) == '[') {
                depth++;
                from = token.group(2) == null ? from : token.start() + 1;
            } else if (regex.charAt(token.start()) == ']') {
                depth = Math.max(0, depth - 1);
            }
        }
        return out.append(regex, copied, regex.length()).toString();
    }
}
