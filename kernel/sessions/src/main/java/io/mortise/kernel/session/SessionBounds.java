// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import java.util.Set;

/**
 * Identifies the sessions that a filter matched at one time, without listing the disconnected ones.
 * A session that has been connected since has a later time of disconnection, or none.
 *
 * @param timeMillis the time at which the filter was applied
 * @param incarnations those of the matching sessions that were not disconnected before that time
 */
public record SessionBounds(long timeMillis, Set<Long> incarnations) {
    boolean covers(StoredSession stored) {
        return coversByTime(stored) || incarnations.contains(stored.incarnation);
    }

    /** Extends the bounds to a session, and returns true. */
    boolean include(StoredSession stored) {
        if (!coversByTime(stored)) {
            incarnations.add(stored.incarnation);
        }
        return true;
    }

    private boolean coversByTime(StoredSession stored) {
        return stored.disconnectedAtMillis != StoredSession.CONNECTED
                && stored.disconnectedAtMillis < timeMillis;
    }
}
