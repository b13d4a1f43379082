// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.runner;

/**
 * The options of one run.
 *
 * @param tier which tests of the selected classes run
 * @param deep whether deep tests run too, and randomized tests use more cases
 * @param strict whether a failed class fails the run without a second run
 * @param rounds how often the tests run
 */
record RunOptions(Tier tier, boolean deep, boolean strict, Shard shard, int rounds) {
    /** Divides the tests by the JUnit tag {@code system}. */
    enum Tier {
        DEFAULT,
        SYSTEM,
        BOTH
    }

    /** Returns true if {@link #tagExpression} is known to match no test of a class. */
    boolean excludes(TestClass test) {
        return !deep
                && (test.declaresTag("deep")
                        || (tier == Tier.DEFAULT && test.declaresTag("system")));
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
