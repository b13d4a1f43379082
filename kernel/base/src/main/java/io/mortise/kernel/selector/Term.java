// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.selector;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A node of a selector's expression tree. A term evaluates only as the type of its kind, except for
 * a header, which is converted to the requested type.
 */
sealed interface Term {
    /** The static type of a term. */
    enum Kind {
        TEXT,
        NUMBER,
        CONDITION,
        HEADER
    }

    Kind kind();

    /** Evaluates the term as text. Returns null if the value is unknown. */
    default @Nullable String text(Headers headers) {
        return null;
    }

    /** Evaluates the term as a number. Returns null if the value is unknown. */
    default @Nullable Number number(Headers headers) {
        return null;
    }

    default Truth truth(Headers headers) {
        return Truth.UNKNOWN;
    }

    /** Evaluates the term as its own type. Returns null if the value is unknown. */
    default @Nullable Object value(Headers headers) {
        return switch (kind()) {
            case TEXT, HEADER -> text(headers);
            case NUMBER -> number(headers);
            case CONDITION -> {
                Truth truth = truth(headers);
                yield truth == Truth.UNKNOWN ? null : truth == Truth.TRUE;
            }
        };
    }

    /**
     * A header's value. In a message without types, it is also a number or a boolean if its text
     * can be parsed as one.
     */
    record Header(String name) implements Term {
        @Override
        public Kind kind() {
            return Kind.HEADER;
        }

        @Override
        public @Nullable String text(Headers headers) {
            return value(headers) instanceof String text ? text : null;
        }

        @Override
        public @Nullable Object value(Headers headers) {
            return headers.get(name);
        }

        @Override
        public @Nullable Number number(Headers headers) {
            if (headers.isTyped()) {
                return value(headers) instanceof Number number ? number : null;
            }
            String text = text(headers);
            return text == null ? null : Numbers.parse(text);
        }

        @Override
        public Truth truth(Headers headers) {
            if (headers.isTyped()) {
                return value(headers) instanceof Boolean flag ? Truth.of(flag) : Truth.UNKNOWN;
            }
            String text = text(headers);
            boolean known = "true".equalsIgnoreCase(text) || "false".equalsIgnoreCase(text);
            return known ? Truth.of("true".equalsIgnoreCase(text)) : Truth.UNKNOWN;
        }
    }

    record Text(String value) implements Term {
        @Override
        public Kind kind() {
            return Kind.TEXT;
        }

        @Override
        public String text(Headers headers) {
            return value;
        }
    }

    record Numeral(Number value) implements Term {
        @Override
        public Kind kind() {
            return Kind.NUMBER;
        }

        @Override
        public Number number(Headers headers) {
            return value;
        }
    }

    record Flag(boolean value) implements Term {
        @Override
        public Kind kind() {
            return Kind.CONDITION;
        }

        @Override
        public Truth truth(Headers headers) {
            return Truth.of(value);
        }
    }

    /** An arithmetic operator and its right operand. */
    record Step(char operator, Term term) {}

    /** A chain of arithmetic operations, evaluated in a loop so that its length uses no stack. */
    record Calculation(Term first, List<Step> steps) implements Term {
        @Override
        public Kind kind() {
            return Kind.NUMBER;
        }

        @Override
        public @Nullable Number number(Headers headers) {
            Number result = first.number(headers);
            for (Step step : steps) {
                Number next = result == null ? null : step.term.number(headers);
                if (result == null || next == null) {
                    return null;
                }
                result = Numbers.calculate(step.operator, result, next);
            }
            return result;
        }
    }

    /** A comparison operator. */
    enum Relation {
        EQUAL,
        DIFFERENT,
        LESS,
        LESS_OR_EQUAL,
        GREATER,
        GREATER_OR_EQUAL;

        /** Returns true if the relation holds for {@code order}, a {@code compareTo} result. */
        boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case DIFFERENT -> order != 0;
                case LESS -> order < 0;
                case LESS_OR_EQUAL -> order <= 0;
                case GREATER -> order > 0;
                case GREATER_OR_EQUAL -> order >= 0;
            };
        }
    }

    /**
     * Compares two values.
     *
     * @param as the type as which both are compared; two headers are compared as numbers if both
     *     are numeric, and otherwise as text
     */
    record Comparison(Relation relation, Kind as, Term left, Term right) implements Term {
        @Override
        public Kind kind() {
            return Kind.CONDITION;
        }

        @Override
        public Truth truth(Headers headers) {
            if (headers.isTyped()) {
                return typed(left.value(headers), right.value(headers));
            }
            return switch (as) {
                case TEXT -> texts(headers);
                case NUMBER -> numbers(headers);
                case CONDITION -> truths(headers);
                case HEADER -> {
                    Truth asNumbers = numbers(headers);
                    yield asNumbers == Truth.UNKNOWN ? texts(headers) : asNumbers;
                }
            };
        }

        /** JMS 2.0, 3.8.1.1: only like types are compared, and only numbers have an order. */
        private Truth typed(@Nullable Object one, @Nullable Object other) {
            if (one == null || other == null) {
                return Truth.UNKNOWN;
            }
            if (one instanceof Number first && other instanceof Number second) {
                return Truth.of(holdsAsInJava(first, second));
            }
            boolean comparable = as != Kind.NUMBER && one.getClass() == other.getClass();
            return Truth.of(comparable && relation.holds(one.equals(other) ? 0 : 1));
        }

        /** NaN differs from every number and has no order, and the two zeros are equal. */
        private boolean holdsAsInJava(Number one, Number other) {
            if (Double.isNaN(one.doubleValue()) || Double.isNaN(other.doubleValue())) {
                return relation == Relation.DIFFERENT;
            }
            boolean zeros = one.doubleValue() == 0 && other.doubleValue() == 0;
            return relation.holds(zeros ? 0 : Numbers.compare(one, other));
        }

        private Truth texts(Headers headers) {
            String one = left.text(headers);
            String other = right.text(headers);
            return one == null || other == null
                    ? Truth.UNKNOWN
                    : Truth.of(relation.holds(one.compareTo(other)));
        }

        private Truth numbers(Headers headers) {
            Number one = left.number(headers);
            Number other = one == null ? null : right.number(headers);
            return one == null || other == null
                    ? Truth.UNKNOWN
                    : Truth.of(relation.holds(Numbers.compare(one, other)));
        }

        private Truth truths(Headers headers) {
            Truth one = left.truth(headers);
            Truth other = right.truth(headers);
            return one == Truth.UNKNOWN || other == Truth.UNKNOWN
                    ? Truth.UNKNOWN
                    : Truth.of(relation.holds(one.compareTo(other)));
        }
    }

    record Like(Term text, Pattern pattern) implements Term {
        @Override
        public Kind kind() {
            return Kind.CONDITION;
        }

        @Override
        public Truth truth(Headers headers) {
            Object found = text.value(headers);
            return found == null
                    ? Truth.UNKNOWN
                    : Truth.of(found instanceof String string && pattern.matches(string));
        }
    }

    /**
     * Matches the levels of a text, with {@code +} for any one level and {@code #} for any number.
     */
    record Matches(Term text, List<String> pattern) implements Term {
        @Override
        public Kind kind() {
            return Kind.CONDITION;
        }

        @Override
        public Truth truth(Headers headers) {
            String found = text.text(headers);
            return found == null ? Truth.UNKNOWN : Truth.of(matches(found.split("/", -1)));
        }

        /**
         * After a mismatch only the last {@code #} takes one more level, so the time is at most
         * quadratic.
         */
        private boolean matches(String[] levels) {
            int next = 0;
            int afterHash = -1;
            int hashEnd = 0;
            for (int level = 0; level < levels.length; ) {
                String wanted = next < pattern.size() ? pattern.get(next) : null;
                if ("#".equals(wanted)) {
                    afterHash = ++next;
                    hashEnd = level;
                } else if ("+".equals(wanted) || levels[level].equals(wanted)) {
                    next++;
                    level++;
                } else if (afterHash < 0) {
                    return false;
                } else {
                    next = afterHash;
                    level = ++hashEnd;
                }
            }
            return pattern.subList(next, pattern.size()).stream().allMatch("#"::equals);
        }
    }

    record Missing(Term header) implements Term {
        @Override
        public Kind kind() {
            return Kind.CONDITION;
        }

        @Override
        public Truth truth(Headers headers) {
            return Truth.of(header.value(headers) == null);
        }
    }

    record Not(Term term) implements Term {
        @Override
        public Kind kind() {
            return Kind.CONDITION;
        }

        @Override
        public Truth truth(Headers headers) {
            return term.truth(headers).not();
        }
    }

    /** AND: the minimum of the operands in the order FALSE, UNKNOWN, TRUE. */
    record All(List<Term> terms) implements Term {
        @Override
        public Kind kind() {
            return Kind.CONDITION;
        }

        @Override
        public Truth truth(Headers headers) {
            Truth least = Truth.TRUE;
            for (Term each : terms) {
                Truth next = least == Truth.FALSE ? least : each.truth(headers);
                least = next.compareTo(least) < 0 ? next : least;
            }
            return least;
        }
    }

    /** OR: the maximum of the operands in the order FALSE, UNKNOWN, TRUE. */
    record Any(List<Term> terms) implements Term {
        @Override
        public Kind kind() {
            return Kind.CONDITION;
        }

        @Override
        public Truth truth(Headers headers) {
            Truth most = Truth.FALSE;
            for (Term each : terms) {
                Truth next = most == Truth.TRUE ? most : each.truth(headers);
                most = next.compareTo(most) > 0 ? next : most;
            }
            return most;
        }
    }
}
