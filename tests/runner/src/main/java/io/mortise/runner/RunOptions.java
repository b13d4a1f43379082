// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.runner;

/**
 * The options of one run.
 *
 * @param tier which tests of the selected classes run
 * @param deep whether deep tests run too, and randomized tests use more cases
 * @param strict whether a failed class fails the run without a second run
 */
record RunOptions(Tier tier, boolean deep, boolean strict) {
    /** Divides the tests by the JUnit tag {@code system}. */
    enum Tier {
        DEFAULT,
        SYSTEM,
        BOTH
    }

    /** Returns the JUnit tag expression that matches the tests of this run. */
    String tagExpression() {
        if (deep) {
            return tier == Tier.SYSTEM ? "system | deep" : "any() | none()";
        }
        return switch (tier) {
            case DEFAULT -> "!system & !deep";
            case SYSTEM -> "system & !deep";
            case BOTH -> "!deep";
        };
    }
}
