// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The aggregate functions. All ignore NULL, and have a state of bounded size. */
enum Aggregate {
    COUNT,
    SUM,
    AVG,
    MIN,
    MAX,
    FIRST,
    LAST,
    STDDEV,
    STDDEV_SAMP,
    STDDEV_POP;

    /** Keeps the sum of squares finite, so that one absurd input cannot reject all later ones. */
    private static final double MAX_DEVIATION_INPUT = 1e140;

    /**
     * The state of an aggregate in one group.
     *
     * @param value the sum or the chosen value; for STDDEV the mean and the sum of squared
     *     deviations from it. Null if there is none
     * @param number the count for COUNT, AVG and STDDEV, the time of the value for FIRST and LAST,
     *     the {@link RecordPlace} of a string or boolean for MIN and MAX, and otherwise 0
     */
    record Partial(@Nullable Object value, long number) {
        static final Partial EMPTY = new Partial(null, 0);

        /** The state of an aggregate that was added after its group had received rows. */
        static final Partial UNKNOWN = new Partial(null, -1);

        boolean isUnknown() {
            return number < 0;
        }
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

    /** Returns the state of a group that has only one input. */
    Partial single(Object input, long timeMillis, long place) {
        return switch (this) {
            case COUNT -> new Partial(null, 1);
            case SUM -> new Partial(Numbers.add(0L, input), 0);
            case AVG -> new Partial(Numbers.add(0L, input), 1);
            case MIN, MAX -> new Partial(Values.scalar(input), input instanceof Number ? 0 : place);
            case FIRST, LAST -> new Partial(input, timeMillis);
            case STDDEV, STDDEV_SAMP, STDDEV_POP -> {
                double real = Values.real(input);
                if (Math.abs(real) > MAX_DEVIATION_INPUT) {
                    throw new IllegalArgumentException("stddev: the number is too large");
                }
                yield new Partial(List.of(real, 0.0), 1);
            }
        };
    }

    /** Combines two states. The second one has the later rows, which decides ties. */
    Partial merge(Partial first, Partial second) {
        Object a = first.value();
        Object b = second.value();
        if (first.isUnknown() || second.isUnknown()) {
            return Partial.UNKNOWN;
        }
        if (this == COUNT) {
            return new Partial(null, first.number() + second.number());
        }
        if (a == null || b == null) {
            return a == null ? second : first;
        }
        return switch (this) {
            case COUNT, SUM, AVG ->
                    new Partial(Numbers.add(a, b), first.number() + second.number());
            case MIN, MAX -> displaces(second, first) || exceeds(b, a) ? second : first;
            case FIRST -> second.number() < first.number() ? second : first;
            case LAST -> second.number() >= first.number() ? second : first;
            case STDDEV, STDDEV_SAMP, STDDEV_POP -> mergeMoments(first, second);
        };
    }

    /** Chan's formula, which stays accurate when the mean is far larger than the deviation. */
    private static Partial mergeMoments(Partial first, Partial second) {
        long count = first.number() + second.number();
        double delta = moment(second, 0) - moment(first, 0);
        double shift = delta * second.number() / count;
        return new Partial(
                List.of(
                        moment(first, 0) + shift,
                        moment(first, 1) + moment(second, 1) + delta * shift * first.number()),
                count);
    }

    private static double moment(Partial partial, int index) {
        return Values.real(Values.array(requireNonNull(partial.value())).get(index));
    }

    /** Returns true for the aggregates whose inputs must be comparable with each other. */
    boolean compares() {
        return this == MIN || this == MAX;
    }

    /** Returns true if one state of MIN or MAX shows that another has a value of the wrong type. */
    boolean displaces(Partial partial, Partial other) {
        return compares() && Values.outranks(partial.value(), other.value());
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
            case MIN, MAX, FIRST, LAST -> value;
            case STDDEV, STDDEV_SAMP, STDDEV_POP -> {
                long degrees = partial.number() - (this == STDDEV_POP ? 0 : 1);
                yield degrees <= 0 ? null : Math.sqrt(moment(partial, 1) / degrees);
            }
        };
    }
}
