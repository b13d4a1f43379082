// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.selector;

import org.jspecify.annotations.Nullable;

/** Selector arithmetic. Integers that fit are a {@link Long}, other numbers a {@link Double}. */
final class Numbers {
    private Numbers() {}

    /** Parses a number, or returns null if the text is not a number. */
    static @Nullable Number parse(String text) {
        boolean whole = true;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean sign = c == '+' || c == '-';
            if (c != '.' && c != 'e' && c != 'E' && !sign && !digit(c)) {
                return null;
            }
            whole &= digit(c) || sign && i == 0;
        }
        try {
            return whole ? whole(text) : Double.valueOf(text);
        } catch (NumberFormatException none) {
            return null; // For example an empty string, or two signs.
        }
    }

    /** Like {@link #parse}, for a literal that may end in one of Java's type suffixes. */
    static @Nullable Number parseLiteral(String text) {
        int last = text.length() - 1;
        Number number = parse(text.substring(0, last));
        return switch (text.charAt(last)) {
            case 'l', 'L' -> number instanceof Long ? number : null;
            case 'f', 'F' -> number == null ? null : Double.valueOf(number.floatValue());
            case 'd', 'D' -> number == null ? null : Double.valueOf(number.doubleValue());
            default -> parse(text);
        };
    }

    static boolean digit(int c) {
        return c >= '0' && c <= '9';
    }

    private static Number whole(String text) {
        try {
            return Long.valueOf(text);
        } catch (NumberFormatException large) {
            return Double.valueOf(text);
        }
    }

    static int compare(Number left, Number right) {
        return left instanceof Long one && right instanceof Long other
                ? Long.compare(one, other)
                : Double.compare(left.doubleValue(), right.doubleValue());
    }

    /** Applies an arithmetic operator. Returns null for a division by zero. */
    static @Nullable Number calculate(char operator, Number left, Number right) {
        if (operator == '/' && right.doubleValue() == 0) {
            return null;
        }
        return left instanceof Long one && right instanceof Long other
                ? calculateWhole(operator, one, other)
                : calculateFractions(operator, left.doubleValue(), right.doubleValue());
    }

    private static Number calculateWhole(char operator, long left, long right) {
        return switch (operator) {
            case '+' -> left + right;
            case '-' -> left - right;
            case '*' -> left * right;
            default -> left / right;
        };
    }

    private static Number calculateFractions(char operator, double left, double right) {
        return switch (operator) {
            case '+' -> left + right;
            case '-' -> left - right;
            case '*' -> left * right;
            default -> left / right;
        };
    }
}
