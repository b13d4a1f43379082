// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/**
 * One group, with the values of GROUP BY and the results of the aggregates.
 *
 * @param endMillis the end of the window; without windows, one more than the latest record's time
 * @param complete false if an aggregate is NULL because it was added after the window had opened
 */
record GroupRow(
        long startMillis, long endMillis, List<?> group, List<?> aggregates, boolean complete) {}
