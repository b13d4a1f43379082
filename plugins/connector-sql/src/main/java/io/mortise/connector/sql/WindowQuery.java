// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/**
 * A compiled query with windows.
 *
 * @param arguments the argument of each aggregate
 * @param signature describes the expressions on which the meaning of the state depends
 */
record WindowQuery(
        PayloadFields fields,
        Evaluator<InputRow> where,
        Evaluator<InputRow> time,
        List<Evaluator<InputRow>> groups,
        List<Aggregate> aggregates,
        List<Evaluator<InputRow>> arguments,
        Evaluator<GroupRow> having,
        Projection<GroupRow> projection,
        String signature) {}
