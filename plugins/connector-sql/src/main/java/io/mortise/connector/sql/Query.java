// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/** A compiled query. Its expressions have caches, so only one thread may evaluate them. */
sealed interface Query permits SelectQuery, GroupQuery {
    InputPlan input();

    /** Returns the topics that {@code lookup} reads. */
    List<String> tables();

    /** Returns true if the query has a condition or windows, so that a loop of queries can end. */
    boolean filters();
}
