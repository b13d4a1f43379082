// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.Settings;
import io.mortise.spi.runtime.Clock;

/**
 * Implements {@code window.reconnect.ms}. The wait begins when a task first runs, and again after
 * it has stalled. A quick restart of the same task, as for a new partition, is no outage.
 */
final class ReconnectWait {
    private static final long MIN_STALL_MILLIS = 3_000;

    private final Clock clock;

    /** Zero if there is no wait. */
    private final long waitMillis;

    private final long stallMillis;

    /** The time to run between two waits, so that constant stalls cannot suppress all results. */
    private final long recoveryMillis;

    private long activeMillis;
    private long endMillis;

    ReconnectWait(Settings settings, Clock clock) {
        this.clock = clock;
        this.waitMillis = QuerySettings.integer(settings, QuerySettings.RECONNECT, 0);
        // A device that publishes twice in a gap survives a shorter stall anyway.
        this.stallMillis =
                Math.max(
                        MIN_STALL_MILLIS,
                        QuerySettings.integer(settings, QuerySettings.GAP, 0) / 2);
        this.recoveryMillis = QuerySettings.graceMillis(settings) + MIN_STALL_MILLIS;
    }

    /** Records that the task is running. */
    void markActive() {
        if (waitMillis > 0) {
            long now = clock.wallMillis();
            boolean stalled = now - activeMillis > stallMillis;
            if (endMillis == 0 || (stalled && activeMillis - endMillis > recoveryMillis)) {
                endMillis = now + waitMillis;
            }
            activeMillis = now;
        }
    }

    /** Returns the time before which no session closes. */
    long endMillis() {
        return endMillis;
    }
}
