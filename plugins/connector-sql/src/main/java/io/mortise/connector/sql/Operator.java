// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.SinkRecord;

/** Turns the rows of a query into its results. A task creates a new one at each start. */
interface Operator {
    /**
     * Processes the rows of one record.
     *
     * @param timestampMillis the record's timestamp, capped by the broker's clock
     * @throws IllegalArgumentException to reject the record, if nothing was emitted and {@link
     *     QueryState#rollback} undoes all its changes
     */
    void process(SinkRecord record, long timestampMillis, RowReader rows);

    /** Emits the results that are due at the end of a batch. */
    default void flush() {}

    /** Removes the state that has expired by a time of the records. */
    default void expire(long timestampMillis) {}
}
