// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

/** A decimal number that computes as a double, but keeps all its digits if it is only copied. */
final class VerbatimNumber extends Number {
    private static final long serialVersionUID = 1L;

    private final String text;
    private final double value;

    VerbatimNumber(String text, double value) {
        this.text = text;
        this.value = value;
    }

    @Override
    public int intValue() {
        return (int) value;
    }

    @Override
    public long longValue() {
        return (long) value;
    }

    @Override
    public float floatValue() {
        return (float) value;
    }

    @Override
    public double doubleValue() {
        return value;
    }

    @Override
    public String toString() {
        return text;
    }
}
