// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * Checks and compares the values of expressions. A value is null, a Boolean, a String, a List, a
 * Map, or a number: a Long, a BigInteger beyond that range, a finite Double or a {@link
 * VerbatimNumber}. A value of the wrong type causes an {@link IllegalArgumentException}.
 */
final class Values {
    /** The limit on the values that a query reads from one JSON text, or puts into one array. */
    static final int MAX_ELEMENTS = 200_000;

    private Values() {}

    static void requireElements(long count) {
        if (count > MAX_ELEMENTS) {
            throw new IllegalArgumentException(
                    "an array has more than " + MAX_ELEMENTS + " elements");
        }
    }

    /**
     * Returns true if a value's type takes precedence over that of an earlier one in the same
     * series. Numbers come before booleans, and both before strings, since devices report faults as
     * text.
     */
    static boolean outranks(@Nullable Object value, @Nullable Object earlier) {
        return earlier != null && rank(value) > rank(earlier);
    }

    private static int rank(@Nullable Object value) {
        return switch (value) {
            case Number _ -> 3;
            case Boolean _ -> 2;
            case String _ -> 1;
            case null, default -> 0;
        };
    }

    static String type(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case Boolean _ -> "boolean";
            case Number _ -> "number";
            case String _ -> "string";
            case List<?> _ -> "array";
            default -> "object";
        };
    }

    static boolean isTrue(@Nullable Object value) {
        return value != null && bool(value);
    }

    static boolean bool(Object value) {
        if (value instanceof Boolean bool) {
            return bool;
        }
        throw expected("a boolean", value);
    }

    static Number number(Object value) {
        if (value instanceof Number number) {
            return number;
        }
        throw expected("a number", value);
    }

    static double real(Object value) {
        return number(value).doubleValue();
    }

    static long integer(Object value) {
        if (normalized(value) instanceof Long integer) {
            return integer;
        }
        throw expected("a 64-bit integer", value);
    }

    static String text(Object value) {
        if (value instanceof String text) {
            return text;
        }
        throw expected("a string", value);
    }

    static List<?> array(Object value) {
        if (value instanceof List<?> array) {
            return array;
        }
        throw expected("an array", value);
    }

    static Object scalar(Object value) {
        if (value instanceof Number || value instanceof String || value instanceof Boolean) {
            return value;
        }
        throw expected("a number, string or boolean", value);
    }

    /** Returns the same representation for equal numbers, such as 1 and 1.0. */
    static Object normalized(Object value) {
        if (!(value instanceof Number number) || Numbers.isInteger(value)) {
            return value;
        }
        double real = Numbers.finite(number.doubleValue());
        if (real == Math.rint(real) && Math.abs(real) < 0x1p63) {
            return (long) real;
        }
        return real;
    }

    /**
     * Returns a field by its name or an element by its position from 1, or null if there is none.
     */
    static @Nullable Object element(Object container, Object selector) {
        if (selector instanceof String name) {
            return container instanceof Map<?, ?> object ? object.get(name) : null;
        }
        long position = integer(selector);
        if (!(container instanceof List<?> array)) {
            return null;
        }
        long index = position < 0 ? array.size() + position : position - 1;
        return index >= 0 && index < array.size() ? array.get((int) index) : null;
    }

    static boolean notDistinct(@Nullable Object a, @Nullable Object b) {
        return a == null ? b == null : b != null && compare(a, b) == 0;
    }

    static int compare(Object a, Object b) {
        if (a instanceof Number x && b instanceof Number y) {
            return Numbers.compare(x, y);
        }
        if (a instanceof String x && b instanceof String y) {
            return Texts.compare(x, y);
        }
        if (a instanceof Boolean x && b instanceof Boolean y) {
            return x.compareTo(y);
        }
        throw new IllegalArgumentException(
                "cannot compare the types " + type(a) + " and " + type(b));
    }

    static Object least(Object a, Object b) {
        return compare(a, b) <= 0 ? a : b;
    }

    static Object greatest(Object a, Object b) {
        return compare(a, b) >= 0 ? a : b;
    }

    static IllegalArgumentException expected(String wanted, @Nullable Object value) {
        return new IllegalArgumentException(
                "expected " + wanted + ", but found the type " + type(value));
    }
}
