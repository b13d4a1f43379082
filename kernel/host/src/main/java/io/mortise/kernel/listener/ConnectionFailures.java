// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.runtime.PluginUse;

import org.jspecify.annotations.Nullable;

/**
 * Detects that a run of a plugin fails all its new connections by its own error. Thread-safe.
 *
 * <p>A connection counts as served once it is established, but may still fail right afterwards. So
 * failures are counted in rounds: a failure takes back its own connection's success, and begins a
 * new round if any other success remains. Connections that were established in an earlier round are
 * not new, and their failures do not count. A connection that was adopted from another run is new
 * and not established.
 */
final class ConnectionFailures implements PluginUse {
    /** The round of a connection that is not established. */
    static final int NO_ROUND = -1;

    /** The round of a connection whose failure is not to be counted. */
    static final int PAST_ROUND = -2;

    private static final int THRESHOLD = 3;

    private int round;
    private long served;
    private long failed;
    private boolean used;
    private @Nullable String lastCause;

    /** Counts an established connection, and returns its round. */
    synchronized int established() {
        served++;
        used = true;
        return round;
    }

    /** Counts a connection that was taken over from another run. */
    synchronized void adopted() {
        used = true;
    }

    /** Counts a failed connection, given the round in which it was established. */
    synchronized void failed(int establishedIn, String cause) {
        if (establishedIn == round) {
            served--;
        } else if (establishedIn != NO_ROUND) {
            return;
        }
        if (served > 0) {
            round = (round + 1) & Integer.MAX_VALUE;
            served = 0;
            failed = 0;
        }
        failed++;
        lastCause = cause;
    }

    /** Returns true if the last few new connections have failed, and none was served since. */
    synchronized boolean isFailingAll() {
        return failed >= THRESHOLD && served == 0;
    }

    @Override
    public synchronized boolean hasServed() {
        return used;
    }

    @Override
    public synchronized @Nullable String defect() {
        return isFailingAll() ? lastCause : null;
    }
}
