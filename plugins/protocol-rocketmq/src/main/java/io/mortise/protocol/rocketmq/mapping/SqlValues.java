// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import org.jspecify.annotations.Nullable;

/**
 * Compares values as RocketMQ's SQL92 filters do. A value is a String, Boolean, Integer, Long or
 * Double, or null if it is unknown. A property is converted to the type of the other operand; if
 * that fails, an {@link IllegalArgumentException} excludes the message, whatever the rest of the
 * filter says.
 */
final class SqlValues {
    private SqlValues() {}

    static @Nullable Boolean equal(@Nullable Object left, @Nullable Object right) {
        if (left == null) {
            return right == null ? true : null;
        }
        if (right == null || (left instanceof String && right instanceof String)) {
            return left.equals(right);
        }
        return compare(left, right) == 0;
    }

    /**
     * Compares two values. Two strings are compared as numbers, and incomparable values yield -1.
     */
    static int compare(Object left, Object right) {
        if (left instanceof Boolean && right instanceof String) {
            throw new IllegalArgumentException(
                    "a string that is compared with a boolean must be the left operand");
        }
        Object first = convert(left, right);
        Object second = convert(right, left);
        if (first instanceof Number a && second instanceof Number b) {
            return a instanceof Double || b instanceof Double
                    ? Double.compare(a.doubleValue(), b.doubleValue())
                    : Long.compare(a.longValue(), b.longValue());
        }
        return first.equals(second) ? 0 : -1;
    }

    private static Object convert(Object value, Object other) {
        if (!(value instanceof String text)) {
            return value;
        }
        return switch (other) {
            case Boolean _ -> Boolean.valueOf(text);
            case Integer _ -> Integer.valueOf(text);
            case Long _ -> Long.valueOf(text);
            default -> Double.valueOf(text);
        };
    }

    static @Nullable Object negate(@Nullable Object value) {
        return switch (value) {
            case Integer number -> -number;
            case Long number -> -number;
            case Double number -> -number;
            case null, default -> null;
        };
    }

    /** Parses a numeric literal. Its value decides between Integer and Long, not its suffix. */
    static Object number(String literal) {
        if (!literal.matches("[0-9]+[lL]?")) {
            double value = Double.parseDouble(literal);
            if (value == 0 || Double.isInfinite(value)) {
                throw new IllegalArgumentException("RocketMQ does not accept " + literal);
            }
            return value;
        }
        long value = Long.parseLong(literal.replaceFirst("[lL]", ""));
        if (value == (int) value) {
            return (int) value;
        }
        return value;
    }
}
