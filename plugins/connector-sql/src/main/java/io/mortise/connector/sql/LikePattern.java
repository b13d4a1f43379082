// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.stream.IntStream;

/**
 * A pattern of LIKE. Matching backtracks only to the latest {@code %}, so it is never exponential.
 */
final class LikePattern {
    private static final int MAX_CHARACTERS = 1_000;
    private static final int ANY_TEXT = -1;
    private static final int ANY_CHARACTER = -2;

    private final int[] symbols;
    private final boolean ignoreCase;

    LikePattern(String pattern, String escape, boolean ignoreCase) {
        if (pattern.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "the pattern is longer than " + MAX_CHARACTERS + " characters");
        }
        this.ignoreCase = ignoreCase;
        IntStream.Builder parsed = IntStream.builder();
        boolean escaped = false;
        for (int character : pattern.codePoints().toArray()) {
            if (escaped) {
                parsed.add(fold(character));
                escaped = false;
            } else if (escape.indexOf(character) >= 0) {
                escaped = true;
            } else {
                parsed.add(
                        switch (character) {
                            case '%' -> ANY_TEXT;
                            case '_' -> ANY_CHARACTER;
                            default -> fold(character);
                        });
            }
        }
        if (escaped) {
            throw new IllegalArgumentException("the pattern ends with its escape character");
        }
        this.symbols = parsed.build().toArray();
    }

    boolean matches(String text) {
        int symbol = 0;
        int index = 0;
        int retrySymbol = -1;
        int retryIndex = 0;
        while (index < text.length()) {
            int character = text.codePointAt(index);
            if (symbol < symbols.length && symbols[symbol] == ANY_TEXT) {
                retrySymbol = ++symbol;
                retryIndex = index;
            } else if (symbol < symbols.length
                    && (symbols[symbol] == ANY_CHARACTER || symbols[symbol] == fold(character))) {
                symbol++;
                index += Character.charCount(character);
            } else if (retrySymbol >= 0) {
                retryIndex = text.offsetByCodePoints(retryIndex, 1);
                index = retryIndex;
                symbol = retrySymbol;
            } else {
                return false;
            }
        }
        while (symbol < symbols.length && symbols[symbol] == ANY_TEXT) {
            symbol++;
        }
        return symbol == symbols.length;
    }

    private int fold(int character) {
        return ignoreCase ? Character.toLowerCase(character) : character;
    }
}
