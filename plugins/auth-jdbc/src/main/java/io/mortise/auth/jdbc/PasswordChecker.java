// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Checks passwords, with at most half of the processors for slow hashes. Logins run on virtual
 * threads, which are not preempted, so more hashes would delay the broker's other virtual threads.
 * Thread-safe.
 */
final class PasswordChecker {
    private final PasswordHash hash;
    private final Duration maxWait;
    private final Semaphore processors =
            new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

    PasswordChecker(PasswordHash hash, Duration maxWait) {
        this.hash = hash;
        this.maxWait = maxWait;
    }

    /**
     * Returns true if the password is that of the row. An empty password or hash never matches.
     *
     * @throws TimeoutException if other logins keep the processors busy
     */
    boolean matches(byte[] password, byte[] salt, byte[] stored)
            throws InvalidRowException, TimeoutException, InterruptedException {
        if (isEmpty(password) || stored.length == 0) {
            return false;
        } else if (!hash.isSlow()) {
            return hash.matches(password, salt, stored);
        } else if (!processors.tryAcquire(maxWait.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException();
        }
        try {
            return hash.matches(password, salt, stored);
        } finally {
            processors.release();
        }
    }

    /** For bcrypt and PBKDF2, a password of zero bytes has the same hash as the empty one. */
    private static boolean isEmpty(byte[] password) {
        for (byte each : password) {
            if (each != 0) {
                return false;
            }
        }
        return true;
    }
}
