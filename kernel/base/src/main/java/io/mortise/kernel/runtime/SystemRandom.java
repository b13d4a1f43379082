// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** Provides the system's secure random number generator. */
public final class SystemRandom {
    private SystemRandom() {}

    /** Returns a thread-safe, cryptographically strong generator that never blocks once seeded. */
    public static RandomGenerator secure() {
        return new SecureRandom();
    }
}
