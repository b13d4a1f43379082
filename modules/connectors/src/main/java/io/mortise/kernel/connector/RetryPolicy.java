// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.spi.connector.Settings;

/**
 * The retry policy of a task while the external system is unavailable.
 *
 * @param timeoutMillis how long to retry after the first consecutive failure; negative for no limit
 * @param longestPauseMillis the maximum backoff between two attempts
 */
record RetryPolicy(long timeoutMillis, long longestPauseMillis) {
    private static final long FIRST_PAUSE_MILLIS = 250;

    /**
     * Reads the policy from a connector's settings.
     *
     * @param broker the settings that are common to all connectors
     */
    static RetryPolicy of(Settings broker) {
        return new RetryPolicy(
                broker.integer(ConnectorSettings.RETRY_TIMEOUT),
                broker.integer(ConnectorSettings.RETRY_DELAY));
    }

    /**
     * Returns the backoff after a number of consecutive failures. It doubles up to the maximum, and
     * jitter shortens it by up to half so that tasks which failed together do not retry together.
     *
     * @param chance a random number from 0 (inclusive) to 1 (exclusive)
     */
    long pauseMillis(int failures, double chance) {
        long doubled = FIRST_PAUSE_MILLIS << Math.min(failures - 1, 30);
        long most = Math.min(doubled, longestPauseMillis);
        return most - (long) (chance * most / 2);
    }
}
