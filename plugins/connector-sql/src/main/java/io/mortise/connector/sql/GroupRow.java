// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/** One group of a closed window, with the values of GROUP BY and the results of the aggregates. */
record GroupRow(long startMillis, long endMillis, List<?> group, List<?> aggregates) {}
