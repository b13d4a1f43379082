// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * A compiled expression.
 *
 * @param <R> the kind of row that it reads
 */
@FunctionalInterface
interface Evaluator<R> {
    /**
     * Returns one of the types that {@link Values} lists.
     *
     * @throws IllegalArgumentException if the expression has no value for this row
     */
    @Nullable Object evaluate(R row);

    static <R> List<@Nullable Object> evaluateAll(List<Evaluator<R>> expressions, R row) {
        List<@Nullable Object> values = new ArrayList<>(expressions.size());
        for (Evaluator<R> expression : expressions) {
            values.add(expression.evaluate(row));
        }
        return values;
    }
}
