// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/** Arithmetic. It is exact for integers, and uses doubles if either operand is not an integer. */
final class Numbers {
    private static final int MAX_INTEGER_BITS = 128;

    /** Rounding to more places, before or after the point, has no further effect on any number. */
    private static final int MAX_PLACES = 1_001;

    private Numbers() {}

    static boolean isInteger(Object value) {
        return value instanceof Long || value instanceof BigInteger;
    }

    static Object narrow(BigInteger value) {
        return value.bitLength() < Long.SIZE ? (Object) value.longValue() : value;
    }

    static double finite(double value) {
        if (!Double.isFinite(value)) {
            throw new IllegalArgumentException("a result is not a finite number");
        }
        return value;
    }

    static int compare(Number a, Number b) {
        if (a instanceof Long x && b instanceof Long y) {
            return x.compareTo(y);
        }
        if (isInteger(a) && isInteger(b)) {
            return wide(a).compareTo(wide(b));
        }
        return Double.compare(
                a.doubleValue() + 0.0, b.doubleValue() + 0.0); // The sum turns -0.0 into 0.0.
    }

    static Object add(Object a, Object b) {
        return compute(a, b, Math::addExact, BigInteger::add, Double::sum);
    }

    static Object subtract(Object a, Object b) {
        return compute(a, b, Math::subtractExact, BigInteger::subtract, (x, y) -> x - y);
    }

    static Object multiply(Object a, Object b) {
        return compute(a, b, Math::multiplyExact, BigInteger::multiply, (x, y) -> x * y);
    }

    static @Nullable Object divide(Object a, Object b) {
        return Values.real(b) == 0 ? null : finite(Values.real(a) / Values.real(b));
    }

    static @Nullable Object remainder(Object a, Object b) {
        return Values.real(b) == 0
                ? null
                : compute(a, b, (x, y) -> x % y, BigInteger::remainder, (x, y) -> x % y);
    }

    /** Divides, and drops the fraction. */
    static @Nullable Object quotient(Object a, Object b) {
        return Values.real(b) == 0
                ? null
                : Values.normalized(
                        compute(
                                a,
                                b,
                                Math::divideExact,
                                BigInteger::divide,
                                (x, y) -> x / y < 0 ? Math.ceil(x / y) : Math.floor(x / y)));
    }

    /** Shifts a 64-bit integer. A left shift loses no bits, and a right shift keeps the sign. */
    static Object shift(Object value, int bits, boolean left) {
        if (bits < 0 || bits >= Long.SIZE) {
            throw new IllegalArgumentException("the number of bits must be from 0 to 63");
        }
        return narrow(BigInteger.valueOf(Values.integer(value)).shiftLeft(left ? bits : -bits));
    }

    static Object negate(Object value) {
        return multiply(value, -1L);
    }

    static Object abs(Object value) {
        return isInteger(value) ? narrow(wide(value).abs()) : finite(Math.abs(Values.real(value)));
    }

    /** Rounds to a number of decimal places, with halves away from zero. */
    static Object round(Object value, long places) {
        if (isInteger(value)) {
            return narrow(
                    new BigDecimal(wide(value))
                            .setScale(Math.clamp(places, -MAX_PLACES, 0), RoundingMode.HALF_UP)
                            .toBigInteger());
        }
        double real = finite(Values.real(value));
        double scale = Math.pow(10, Math.abs((double) places));
        if (places < 0) {
            return Double.isFinite(scale) ? finite(round(real / scale) * scale) : 0.0;
        }
        double rounded = round(real * scale) / scale;
        return Double.isFinite(rounded) ? rounded : real;
    }

    private static double round(double value) {
        return Math.abs(value) < 0x1p52
                ? Math.copySign((double) Math.round(Math.abs(value)), value)
                : value;
    }

    private static Object compute(
            Object a,
            Object b,
            LongBinaryOperator exact,
            BinaryOperator<BigInteger> wide,
            DoubleBinaryOperator real) {
        if (!isInteger(a) || !isInteger(b)) {
            return finite(real.applyAsDouble(Values.real(a), Values.real(b)));
        }
        if (a instanceof Long x && b instanceof Long y) {
            try {
                return exact.applyAsLong(x, y);
            } catch (ArithmeticException overflow) {
                // Computed with more bits below.
            }
        }
        BigInteger result = wide.apply(wide(a), wide(b));
        if (result.bitLength() >= MAX_INTEGER_BITS) {
            throw new IllegalArgumentException(
                    "an integer result exceeds " + MAX_INTEGER_BITS + " bits");
        }
        return narrow(result);
    }

    private static BigInteger wide(Object integer) {
        return integer instanceof BigInteger big ? big : BigInteger.valueOf((Long) integer);
    }
}
