// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/** Turns a record into the rows that pass WHERE. */
final class RowReader {
    private static final int MAX_ELEMENTS = 10_000;

    private final InputPlan plan;
    private final KeyHistory history;
    private int elements;
    private boolean hasRow;

    RowReader(InputPlan plan, KeyHistory history) {
        this.plan = plan;
        this.history = history;
    }

    /** Calls an action for each row. A row is valid only during that call. */
    void forEach(SinkRecord record, Consumer<InputRow> action) {
        elements = 0;
        hasRow = false;
        unnest(new InputRow(record, plan), 0, action);
    }

    /**
     * Returns a row whose elements are NULL if the record is a tombstone in which UNNEST has found
     * no row, and that row passes WHERE. It enters no history. Must follow {@link #forEach}.
     */
    @Nullable InputRow deletion(SinkRecord record) {
        if (hasRow || record.value() != null || record.key() == null) {
            return null;
        }
        var row = new InputRow(record, plan);
        return Values.isTrue(plan.where().evaluate(row)) ? row : null;
    }

    private void unnest(InputRow row, int slot, Consumer<InputRow> action) {
        if (slot == plan.arrays().size()) {
            hasRow = true;
            history.apply(row);
            // A probe changes the result of WHERE, which must not hide a fault of the row itself.
            if (Values.isTrue(plan.where().evaluate(row)) || history.isProbing()) {
                action.accept(row);
            }
            return;
        }
        Object value = plan.arrays().get(slot).evaluate(row);
        if (value == null) {
            return;
        }
        if (!(value instanceof List<?> array)) {
            throw Values.expected("an array for UNNEST", value);
        }
        elements += array.size();
        if (elements > MAX_ELEMENTS) {
            throw new IllegalArgumentException(
                    "UNNEST finds more than " + MAX_ELEMENTS + " elements in this record");
        }
        for (Object element : array) {
            row.setComputed(slot, element);
            unnest(row, slot + 1, action);
        }
    }
}
