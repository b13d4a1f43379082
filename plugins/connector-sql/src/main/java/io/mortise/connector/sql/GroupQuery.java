// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/**
 * A query that aggregates, with or without windows.
 *
 * @param arguments the argument of each aggregate
 * @param grouping describes the windows and the expressions that assign a row to its groups
 * @param aggregateTexts the canonical text of each aggregate
 * @param mayMixHistories true if a call has its history by key only by default, and the query
 *     groups by something that the key does not determine
 */
record GroupQuery(
        InputPlan input,
        List<String> tables,
        Evaluator<InputRow> time,
        List<Evaluator<InputRow>> groups,
        List<Aggregate> aggregates,
        List<Evaluator<InputRow>> arguments,
        Evaluator<GroupRow> having,
        Projection<GroupRow> projection,
        String grouping,
        List<String> aggregateTexts,
        boolean mayMixHistories,
        boolean filters)
        implements Query {
    /** Describes everything on which the meaning of the groups' state depends. */
    String signature() {
        return grouping + " aggregates " + String.join(",", aggregateTexts);
    }
}
