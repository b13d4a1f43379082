// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing;

/** Chooses the seeds of randomized tests, and prints how to repeat them. */
public final class Seeds {
    private Seeds() {}

    /** Returns the system property {@code mortise.seed}, or else a different seed in each run. */
    public static long choose(Class<?> test) {
        return choose(test, System.nanoTime());
    }

    /** Returns the system property {@code mortise.seed}, or else {@code defaultSeed}. */
    public static long choose(Class<?> test, long defaultSeed) {
        long seed = Long.getLong("mortise.seed", defaultSeed);
        System.out.printf(
                "To repeat the random choices: ./mortise test%s --seed=%s %s%n",
                Boolean.getBoolean("mortise.deep") ? " --deep" : "", seed, test.getName());
        return seed;
    }
}
