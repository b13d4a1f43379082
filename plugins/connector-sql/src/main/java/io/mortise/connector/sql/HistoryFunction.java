// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.stream.Stream;

/** The functions that read earlier rows with the same key. */
enum HistoryFunction {
    /** The value in an earlier row. */
    LAG,
    /** The latest value that is not NULL, which may be that of this row. */
    LATEST,
    /** True in the first row, and if the value differs from that of the previous row. */
    CHANGED;

    private static final int MAX_DEPTH = 100;

    /** Returns the function that a term calls, or null if it is no such call. */
    static @Nullable HistoryFunction of(Term term) {
        return Stream.of(values())
                .filter(it -> term.is(Term.Kind.FUNCTION, it.name()))
                .findAny()
                .orElse(null);
    }

    /** Checks the arguments of a call, and returns the number of values that it must keep. */
    int depth(Term call) {
        Functions.requireArguments(call, 1, this == LAG ? 3 : 1);
        if (call.arguments().size() == 1) {
            return 1;
        }
        Term offset = call.arguments().get(1);
        if (!(offset.value() instanceof Long rows) || rows < 1 || rows > MAX_DEPTH) {
            throw offset.invalid("the offset must be a constant from 1 to " + MAX_DEPTH);
        }
        return rows.intValue();
    }
}
