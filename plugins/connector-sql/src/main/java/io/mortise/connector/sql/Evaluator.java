// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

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
}
