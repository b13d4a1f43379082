// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.DoubleUnaryOperator;

/** The scalar functions. */
final class Functions {
    private static final int MAX_ARGUMENTS = 100;

    /** A function that returns NULL if any argument is NULL. */
    private record Strict(int minArguments, int maxArguments, Evaluator<Arguments> body) {}

    private static final class Arguments {
        private final Object[] values;

        Arguments(Object[] values) {
            this.values = values;
        }

        Object get(int index) {
            return values[index];
        }

        String text(int index) {
            return Values.text(values[index]);
        }

        double real(int index) {
            return Values.real(values[index]);
        }

        int integer(int index) {
            return Math.clamp(Values.integer(values[index]), Integer.MIN_VALUE, Integer.MAX_VALUE);
        }

        int integerOr(int index, int otherwise) {
            return index < values.length ? integer(index) : otherwise;
        }
    }

    private Functions() {}

    static <R> Evaluator<R> compile(Term call, List<Evaluator<R>> arguments) {
        return switch (call.name()) {
            case "coalesce" -> {
                requireArguments(call, 1, MAX_ARGUMENTS);
                yield row -> coalesce(arguments, row);
            }
            case "nullif" -> {
                requireArguments(call, 2, 2);
                yield row -> {
                    Object value = arguments.getFirst().evaluate(row);
                    return Values.notDistinct(value, arguments.getLast().evaluate(row))
                            ? null
                            : value;
                };
            }
            case "typeof" -> {
                requireArguments(call, 1, 1);
                yield row -> Values.type(arguments.getFirst().evaluate(row));
            }
            case "least" -> fold(call, arguments, null, Values::least);
            case "greatest" -> fold(call, arguments, null, Values::greatest);
            case "concat" -> fold(call, arguments, "", Texts::concat);
            default -> compileStrict(call, arguments);
        };
    }

    static void requireKnown(Term call) {
        var _ = compile(call, List.of());
    }

    static void requireArguments(Term call, int min, int max) {
        int count = call.arguments().size();
        if (count < min || count > max) {
            throw call.invalid(
                    call.name()
                            + " takes "
                            + (min == max ? "" : min + " to ")
                            + max
                            + (max == 1 ? " argument" : " arguments")
                            + ", not "
                            + count);
        }
    }

    private static Strict strict(Term call) {
        return switch (call.name()) {
            case "abs" -> of(1, it -> Numbers.abs(it.get(0)));
            case "sign" -> of(1, it -> (long) Math.signum(it.real(0)));
            case "ceil", "ceiling" -> real(Math::ceil);
            case "floor" -> real(Math::floor);
            case "round" -> new Strict(1, 2, it -> Numbers.round(it.get(0), it.integerOr(1, 0)));
            case "sqrt" -> real(Math::sqrt);
            case "exp" -> real(Math::exp);
            case "ln" -> real(Math::log);
            case "log10" -> real(Math::log10);
            case "power", "pow" -> of(2, it -> Numbers.finite(Math.pow(it.real(0), it.real(1))));
            case "length" -> of(1, it -> Texts.length(it.text(0)));
            case "lower" -> of(1, it -> Texts.map(it.text(0), Character::toLowerCase));
            case "upper" ->
                    of(
                            1,
                            it ->
                                    Texts.map(
                                            it.text(0),
                                            c -> c == 'ß' ? 'ẞ' : Character.toUpperCase(c)));
            case "trim" -> of(1, it -> Texts.trim(it.text(0), true, true));
            case "ltrim" -> of(1, it -> Texts.trim(it.text(0), true, false));
            case "rtrim" -> of(1, it -> Texts.trim(it.text(0), false, true));
            case "substring", "substr" ->
                    new Strict(
                            2,
                            3,
                            it ->
                                    Texts.substring(
                                            it.text(0),
                                            it.integer(1),
                                            it.integerOr(2, Integer.MAX_VALUE)));
            case "left" -> of(2, it -> Texts.left(it.text(0), it.integer(1)));
            case "right" -> of(2, it -> Texts.right(it.text(0), it.integer(1)));
            case "replace" -> of(3, it -> Texts.replace(it.text(0), it.text(1), it.text(2)));
            case "split_part" ->
                    of(
                            3,
                            it ->
                                    Objects.requireNonNullElse(
                                            Texts.part(it.text(0), it.text(1), it.integer(2)), ""));
            case "strpos" -> of(2, it -> Texts.position(it.text(0), it.text(1)));
            case "contains" -> of(2, it -> it.text(0).contains(it.text(1)));
            case "starts_with" -> of(2, it -> it.text(0).startsWith(it.text(1)));
            case "ends_with" -> of(2, it -> it.text(0).endsWith(it.text(1)));
            case "array_length" -> of(1, it -> (long) Values.array(it.get(0)).size());
            case "parse_time" -> of(1, it -> Casts.epochMillis(it.get(0)));
            case "format_time" ->
                    of(1, it -> Instant.ofEpochMilli(Casts.epochMillis(it.get(0))).toString());
            default -> throw call.invalid("unknown function " + call.name());
        };
    }

    private static Strict of(int arguments, Evaluator<Arguments> body) {
        return new Strict(arguments, arguments, body);
    }

    private static Strict real(DoubleUnaryOperator function) {
        return of(1, it -> Numbers.finite(function.applyAsDouble(it.real(0))));
    }

    private static <R> Evaluator<R> compileStrict(Term call, List<Evaluator<R>> arguments) {
        Strict function = strict(call);
        requireArguments(call, function.minArguments(), function.maxArguments());
        return row -> {
            var values = new Object[arguments.size()];
            for (int i = 0; i < values.length; i++) {
                Object value = arguments.get(i).evaluate(row);
                if (value == null) {
                    return null;
                }
                values[i] = value;
            }
            try {
                return function.body().evaluate(new Arguments(values));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(call.name() + ": " + e.getMessage(), e);
            }
        };
    }

    private static <R> @Nullable Object coalesce(List<Evaluator<R>> arguments, R row) {
        for (Evaluator<R> argument : arguments) {
            Object value = argument.evaluate(row);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /** Compiles a function that combines the arguments that are not NULL. */
    private static <R> Evaluator<R> fold(
            Term call,
            List<Evaluator<R>> arguments,
            @Nullable Object initial,
            BinaryOperator<Object> combine) {
        requireArguments(call, 1, MAX_ARGUMENTS);
        return row -> {
            Object result = initial;
            for (Evaluator<R> argument : arguments) {
                Object value = argument.evaluate(row);
                if (value != null) {
                    result = result == null ? value : combine.apply(result, value);
                }
            }
            return result;
        };
    }
}
