// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The SQL in one setting. */
record SqlText(String setting, String text) {
    private static final int MAX_CHARACTERS = 16_384;

    /** Characters at which JSqlParser splits even a quoted name, and their substitutes. */
    private static final String SEPARATORS = ".@";

    private static final String SUBSTITUTES = "\1\2";

    /** Backslashes have no meaning in SQL, but JSqlParser lets some of them escape a quote. */
    private static final char BACKSLASH_SUBSTITUTE = '\3';

    private static final Map<String, String> ALTERNATIVES =
            Map.of(
                    "//",
                    "; use div()",
                    "&",
                    "; use bitand()",
                    "~",
                    "; use regexp_matches() or topic_matches()");

    private static final Pattern LEXEME =
            Pattern.compile(
                    "(?<string>'[^']*+')|(?<name>\"[^\"]*+\")|(?<space>--[^\\n"
                        + "]*+|/\\*.*?\\*/|\\s)|::"
                        + "|(?<unsupported>//|/\\*|\\.\\.|\\(\\s*\\+\\s*\\)|['\"`~&^$@?#:{}\\\\])",
                    Pattern.DOTALL);

    /**
     * Returns a text with the same offsets that JSqlParser reads as standard SQL does. It would
     * otherwise end a statement at empty lines, take {@code //} for a comment, and read {@code =~}
     * as two operators.
     */
    String masked() {
        if (text.length() > MAX_CHARACTERS) {
            throw invalid(
                    MAX_CHARACTERS, "the SQL is longer than " + MAX_CHARACTERS + " characters");
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '\t') {
                throw invalid(i, "control characters are not allowed");
            }
        }
        char[] masked = text.replace('\\', BACKSLASH_SUBSTITUTE).toCharArray();
        Matcher lexeme = LEXEME.matcher(text);
        while (lexeme.find()) {
            if (lexeme.group("unsupported") != null) {
                boolean opens = Set.of("'", "\"", "/*").contains(lexeme.group());
                throw invalid(
                        lexeme.start(),
                        lexeme.group()
                                + (opens ? " is not closed" : " is not supported")
                                + ALTERNATIVES.getOrDefault(lexeme.group(), ""));
            } else if (lexeme.group("space") != null) {
                Arrays.fill(masked, lexeme.start(), lexeme.end(), ' ');
            } else if (lexeme.group("name") != null) {
                for (int i = lexeme.start(); i < lexeme.end(); i++) {
                    int separator = SEPARATORS.indexOf(masked[i]);
                    masked[i] = separator < 0 ? masked[i] : SUBSTITUTES.charAt(separator);
                }
            }
        }
        return new String(masked);
    }

    /** Restores the characters of a part of the {@link #masked} text. */
    static String unmask(String part) {
        String restored = part.replace(BACKSLASH_SUBSTITUTE, '\\');
        for (int i = 0; i < SEPARATORS.length(); i++) {
            restored = restored.replace(SUBSTITUTES.charAt(i), SEPARATORS.charAt(i));
        }
        return restored;
    }

    /** Returns the name that an identifier of the masked text stands for. */
    static String name(String identifier) {
        return identifier.startsWith("\"")
                ? unmask(identifier.substring(1, identifier.length() - 1).replace("\"\"", "\""))
                : identifier;
    }

    /** Creates an exception whose message begins with the line and column of an offset. */
    InvalidQueryException invalid(int offset, String problem) {
        String before = text.substring(0, Math.clamp(offset, 0, text.length()));
        long line = 1 + before.chars().filter(it -> it == '\n').count();
        int column = 1 + before.codePointCount(before.lastIndexOf('\n') + 1, before.length());
        return new InvalidQueryException(
                setting, "line " + line + ", column " + column + ": " + unmask(problem));
    }
}
