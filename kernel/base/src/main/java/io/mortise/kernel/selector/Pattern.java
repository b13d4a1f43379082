// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.selector;

import java.util.stream.IntStream;

/** A LIKE pattern, in which {@code %} matches any sequence and {@code _} any one character. */
final class Pattern {
    private static final int ANY = -1;
    private static final int ONE = -2;
    private static final int END = -3;

    /** The pattern as code points and the constants ANY, ONE and END. */
    private final int[] parts;

    /**
     * Compiles a pattern.
     *
     * @param escape the character that makes the next one literal, or -1 for none
     * @throws IllegalArgumentException if the pattern ends with the escape character
     */
    Pattern(String text, int escape) {
        IntStream.Builder found = IntStream.builder();
        int[] characters = text.codePoints().toArray();
        for (int i = 0; i < characters.length; i++) {
            int c = characters[i];
            if (c == escape) {
                i++;
                if (i == characters.length) {
                    throw new IllegalArgumentException(
                            "the pattern ends with the escape character");
                }
                found.add(characters[i]);
            } else {
                found.add(c == '%' ? ANY : c == '_' ? ONE : c);
            }
        }
        parts = found.add(END).build().toArray();
    }

    /** Returns true if the text matches. Backtracking to the last {@code %} is sufficient. */
    boolean matches(String text) {
        int[] characters = text.codePoints().toArray();
        int at = 0;
        int part = 0;
        int any = -1;
        int anyFrom = 0;
        while (at < characters.length) {
            int wanted = parts[part];
            if (wanted == ANY) {
                any = part++;
                anyFrom = at;
            } else if (wanted == ONE || wanted == characters[at]) {
                part++;
                at++;
            } else if (any >= 0) {
                part = any + 1;
                at = ++anyFrom;
            } else {
                return false;
            }
        }
        while (parts[part] == ANY) {
            part++;
        }
        return parts[part] == END;
    }
}
