// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/**
 * A compiled call of a {@link HistoryFunction}.
 *
 * @param id identifies the call in the stored state
 * @param slot the index of its result for {@link InputRow#computed}
 * @param depth the number of values that it keeps for each key
 * @param fallback the result of {@code lag} while a key has too few rows
 * @param keys the expressions of PARTITION BY
 */
record HistoryCall(
        String id,
        int slot,
        HistoryFunction function,
        Evaluator<InputRow> argument,
        int depth,
        Evaluator<InputRow> fallback,
        List<Evaluator<InputRow>> keys) {}
