// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.connector.sql.Aggregate.Partial;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Computes the partial aggregates of groups. Each list of them is immutable, and indexed by slot.
 */
final class Aggregation {
    /** The longest text of a long or a double, with a separator. */
    static final int NUMBER_BYTES = 25;

    private static final int NESTED_VALUE_HEAP_BYTES = 70;

    private final TaskContext context;
    private final GroupQuery query;
    private final List<Aggregate> aggregates;
    private final AggregateLayout layout;

    /**
     * The values of {@code min} and {@code max} to which the error policy has yet to be applied.
     */
    private final List<Partial> displaced = new ArrayList<>();

    Aggregation(
            TaskContext context, GroupQuery query, QueryState state, Map<String, String> stored) {
        this.context = context;
        this.query = query;
        this.aggregates = query.aggregates();
        this.layout = new AggregateLayout(query, state, stored);
    }

    /** Returns the partials of a group that has only one row. */
    List<Partial> single(InputRow row, long timeMillis) {
        List<Partial> partials = empty();
        long place = RecordPlace.of(row.record());
        for (int i = 0; i < aggregates.size(); i++) {
            Object input = query.arguments().get(i).evaluate(row);
            if (input != null) {
                partials.set(layout.slot(i), aggregates.get(i).single(input, timeMillis, place));
            }
        }
        return partials;
    }

    /**
     * Adds a row to a group.
     *
     * @throws IllegalArgumentException if the row does not fit the group's values
     */
    List<Partial> add(List<Partial> group, List<Partial> row) {
        return combine(group, row, false);
    }

    /** Combines two parts of a group, whose rows can no longer be rejected for their types. */
    List<Partial> merge(List<Partial> earlier, List<Partial> later) {
        return combine(earlier, later, true);
    }

    private List<Partial> combine(List<Partial> earlier, List<Partial> later, boolean accepted) {
        List<Partial> combined = empty();
        for (int i = 0; i < aggregates.size(); i++) {
            Aggregate aggregate = aggregates.get(i);
            Partial first = earlier.get(layout.slot(i));
            Partial second = later.get(layout.slot(i));
            if (accepted && aggregate.displaces(first, second)) {
                displaced.add(second);
                second = Partial.EMPTY;
            } else if (aggregate.displaces(second, first)) {
                displaced.add(first);
            }
            combined.set(layout.slot(i), aggregate.merge(first, second));
        }
        return combined;
    }

    /** Returns true if a row gives {@code min} or {@code max} a string or a boolean. */
    boolean mayBeIncomparable(List<Partial> row) {
        for (int i = 0; i < aggregates.size(); i++) {
            if (aggregates.get(i).compares()
                    && Values.outranks(0L, row.get(layout.slot(i)).value())) {
                return true;
            }
        }
        return false;
    }

    /** Throws as {@link #add} would, without any effect. */
    void requireFit(List<Partial> group, List<Partial> row) {
        for (int i = 0; i < aggregates.size(); i++) {
            var _ = aggregates.get(i).merge(group.get(layout.slot(i)), row.get(layout.slot(i)));
        }
    }

    /** Begins a record, and forgets what a rejected one has left. */
    void begin() {
        displaced.clear();
    }

    /**
     * Accepts the preceding changes, and applies the error policy to the values that they
     * displaced.
     */
    void accept() {
        layout.store();
        for (Partial partial : displaced) {
            if (!QuerySettings.isTolerant(context.settings())) {
                throw new IllegalStateException(
                        RecordPlace.describe(partial.number())
                                + " gave min or max a "
                                + Values.type(partial.value())
                                + ", which cannot be compared with the later values of its group"
                                + " (errors.tolerance is none; set it to all to discard that"
                                + " value)");
            }
            context.output().increment(QueryTask.DISCARDED_VALUES);
        }
        displaced.clear();
    }

    GroupRow result(long startMillis, long endMillis, String key, List<Partial> partials) {
        List<@Nullable Object> results = new ArrayList<>();
        boolean complete = true;
        for (int i = 0; i < aggregates.size(); i++) {
            Partial partial = partials.get(layout.slot(i));
            results.add(partial.isUnknown() ? null : aggregates.get(i).result(partial));
            complete &= !partial.isUnknown();
        }
        return new GroupRow(startMillis, endMillis, JsonReader.parseArray(key), results, complete);
    }

    /** Returns the stored form: the value and the number of each partial. */
    static List<@Nullable Object> encode(List<Partial> partials) {
        List<@Nullable Object> stored = new ArrayList<>();
        for (Partial partial : partials) {
            stored.add(partial.value());
            stored.add(partial.number());
        }
        return stored;
    }

    /** Reads the stored form. An odd last element belongs to the caller. */
    List<Partial> decode(List<?> stored) {
        List<Partial> partials = empty();
        Collections.fill(partials, Partial.UNKNOWN);
        for (int i = 0; i + 1 < stored.size(); i += 2) {
            partials.set(i / 2, new Partial(stored.get(i), (Long) stored.get(i + 1)));
        }
        return partials;
    }

    /**
     * Returns an upper bound on the stored size of a group with its window's start.
     *
     * @throws IllegalArgumentException if a value is too large
     */
    static int checkedSize(String key, List<Partial> partials) {
        int size = NUMBER_BYTES + StateKeys.checkedSize(key, "GROUP BY");
        for (Partial partial : partials) {
            size +=
                    NUMBER_BYTES
                            + switch (partial.value()) {
                                case null -> NUMBER_BYTES;
                                case Long _, Double _ -> NUMBER_BYTES;
                                case Object other ->
                                        Math.max(
                                                NUMBER_BYTES,
                                                StateKeys.checkedSize(
                                                        JsonWriter.text(other), "an aggregate"));
                            };
        }
        return size;
    }

    /** Estimates the heap of the arrays and objects in a group, which is many times their text. */
    static int nestedHeapBytes(List<Partial> partials) {
        int bytes = 0;
        for (Partial partial : partials) {
            bytes += nestedHeapBytes(partial.value(), 0);
        }
        return bytes;
    }

    private static int nestedHeapBytes(@Nullable Object value, int scalarBytes) {
        Collection<?> elements =
                value instanceof Map<?, ?> object
                        ? object.values()
                        : value instanceof List<?> array ? array : null;
        return elements == null
                ? scalarBytes
                : 2 * NESTED_VALUE_HEAP_BYTES
                        + elements.stream()
                                .mapToInt(it -> nestedHeapBytes(it, NESTED_VALUE_HEAP_BYTES))
                                .sum();
    }

    private List<Partial> empty() {
        var partials = new Partial[layout.slotCount()];
        Arrays.fill(partials, Partial.EMPTY);
        return Arrays.asList(partials);
    }
}
