// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.SinkRecord;

/** Turns the rows of a query into its results. A task creates a new one at each start. */
interface Operator {
    /**
     * Computes the effects of one record, but emits nothing. {@link QueryState#rollback} undoes
     * them.
     *
     * @param timestampMillis the record's timestamp, capped by the broker's clock
     * @return the step that emits the results. It may still reject the record, before it emits any
     * @throws IllegalArgumentException to reject the record
     */
    Runnable prepare(SinkRecord record, long timestampMillis, RowReader rows);

    /** Emits the results that are due at the end of a batch. */
    default void flush() {}

    /** See {@link KeyedEntries#expire}. */
    default void expire(long timestampMillis) {}
}
