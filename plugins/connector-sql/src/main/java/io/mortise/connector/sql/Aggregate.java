// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

/** The aggregate functions. All ignore NULL, and have a state of bounded size. */
enum Aggregate {
    COUNT,
    SUM,
    AVG,
    MIN,
    MAX,
    LAST;

    /**
     * The state of an aggregate in one group.
     *
     * @param value the sum or the chosen value, or null if there is none
     * @param number the count for COUNT and AVG, the time of the value for LAST, the {@link
     *     RecordPlace} of a string or boolean for MIN and MAX, and otherwise 0
     */
    record Partial(@Nullable Object value, long number) {
        static final Partial EMPTY = new Partial(null, 0);
    }

    /** Returns the aggregate that a term calls, or null if it is no such call. */
    static @Nullable Aggregate of(Term term) {
        for (Aggregate aggregate : values()) {
            if (term.is(Term.Kind.FUNCTION, aggregate.name())) {
                return aggregate;
            }
        }
        return null;
    }

    Partial add(Partial partial, Object input, long timeMillis, long place) {
        Object value = partial.value();
        return switch (this) {
            case COUNT -> new Partial(null, partial.number() + 1);
            case SUM -> new Partial(Numbers.add(value == null ? 0L : value, input), 0);
            case AVG ->
                    new Partial(
                            Numbers.add(value == null ? 0L : value, input), partial.number() + 1);
            case MIN, MAX ->
                    value == null || displaces(partial, input) || exceeds(input, value)
                            ? new Partial(Values.scalar(input), input instanceof Number ? 0 : place)
                            : partial;
            case LAST ->
                    value == null || timeMillis >= partial.number()
                            ? new Partial(input, timeMillis)
                            : partial;
        };
    }

    /**
     * Returns true if an input shows that the value of MIN or MAX has the wrong type. Numbers take
     * precedence over booleans, and both over strings, since devices report faults as text.
     */
    boolean displaces(Partial partial, Object input) {
        return (this == MIN || this == MAX)
                && switch (partial.value()) {
                    case String _ -> input instanceof Number || input instanceof Boolean;
                    case Boolean _ -> input instanceof Number;
                    case null, default -> false;
                };
    }

    private boolean exceeds(Object input, Object value) {
        int order = Values.compare(input, value);
        return this == MIN ? order < 0 : order > 0;
    }

    @Nullable Object result(Partial partial) {
        Object value = partial.value();
        return switch (this) {
            case COUNT -> partial.number();
            case AVG -> value == null ? null : Numbers.divide(value, partial.number());
            // A sum that was read from the state may be a VerbatimNumber.
            case SUM -> value == null ? null : Numbers.add(value, 0L);
            case MIN, MAX, LAST -> value;
        };
    }
}
