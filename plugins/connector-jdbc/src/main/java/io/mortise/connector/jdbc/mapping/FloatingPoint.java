// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Decides whether a double keeps all digits of a decimal number. */
public final class FloatingPoint {
    /** Every double in the normal range keeps this many digits. */
    private static final int SAFE_DIGITS = 15;

    private FloatingPoint() {}

    /** Returns true if the nearest double reads as the number again. */
    public static boolean fitsDouble(BigDecimal number) {
        double nearest = number.doubleValue();
        return Double.isFinite(nearest)
                && ((number.precision() <= SAFE_DIGITS && Math.abs(nearest) >= Double.MIN_NORMAL)
                        || readsAs(number, nearest));
    }

    /** Accepts the shortest form, such as 0.1, and longer ones, such as 0.10000000000000001. */
    private static boolean readsAs(BigDecimal number, double nearest) {
        return BigDecimal.valueOf(nearest).compareTo(number) == 0
                || new BigDecimal(
                                        nearest,
                                        new MathContext(number.precision(), RoundingMode.HALF_EVEN))
                                .compareTo(number)
                        == 0;
    }
}
