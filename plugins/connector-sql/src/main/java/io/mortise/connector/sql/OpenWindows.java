// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/** The open windows of a query. A window is closed once the watermark has reached its end. */
interface OpenWindows {
    /** The result of adding a row. */
    enum Outcome {
        COUNTED,
        /**
         * It counts, but repeats the last time of its session. A stopped clock must delay no other
         * result.
         */
        REPEATED,
        /** Some of its windows were closed, and it counts in the others. */
        PARTLY_LATE,
        LATE
    }

    /** Adds a stored group. */
    void restore(String stateKey, List<?> stored);

    /**
     * Adds a row to its open windows. {@link QueryState#rollback} undoes it.
     *
     * @param key the values of GROUP BY as JSON
     * @throws IllegalArgumentException if the row cannot be aggregated
     */
    Outcome add(String key, long timeMillis, InputRow input, long watermarkMillis);

    boolean isEmpty();

    /** Returns the time at which the next window closes. There must be one. */
    long nextEndMillis(long watermarkMillis);

    /** Closes the next window, and returns the time to which the watermark must advance. */
    long closeNext(long watermarkMillis, GroupResults results);

    /** Returns a time that a row of the newest window has reached. There must be one. */
    long newestMillis();

    /** Returns the longest time from a row to the end of its last window. */
    long reachMillis();
}
