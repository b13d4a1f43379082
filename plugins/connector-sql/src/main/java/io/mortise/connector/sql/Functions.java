// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static io.mortise.connector.sql.StrictFunction.exactly;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.LongBinaryOperator;

/** The scalar functions. */
final class Functions {
    private static final int MAX_ARGUMENTS = 100;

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
            case "json_array" -> {
                requireArguments(call, 0, MAX_ARGUMENTS);
                yield row -> Evaluator.evaluateAll(arguments, row);
            }
            case "json_object" -> object(call, arguments);
            default -> strict(call).compile(call, arguments);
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

    private static StrictFunction strict(Term call) {
        return switch (call.name()) {
            case "abs" -> exactly(1, it -> Numbers.abs(it.get(0)));
            case "sign" -> exactly(1, it -> (long) Math.signum(it.real(0)));
            case "ceil", "ceiling" -> real(Math::ceil);
            case "floor" -> real(Math::floor);
            case "round" ->
                    new StrictFunction(1, 2, it -> Numbers.round(it.get(0), it.integerOr(1, 0)));
            case "sqrt" -> real(Math::sqrt);
            case "exp" -> real(Math::exp);
            case "ln" -> real(Math::log);
            case "log10" -> real(Math::log10);
            case "power", "pow" ->
                    exactly(2, it -> Numbers.finite(Math.pow(it.real(0), it.real(1))));
            case "length" -> exactly(1, it -> Texts.length(it.text(0)));
            case "lower" -> exactly(1, it -> Texts.map(it.text(0), Character::toLowerCase));
            case "upper" ->
                    exactly(
                            1,
                            it ->
                                    Texts.map(
                                            it.text(0),
                                            c -> c == 'ß' ? 'ẞ' : Character.toUpperCase(c)));
            case "trim" -> exactly(1, it -> Texts.trim(it.text(0), true, true));
            case "ltrim" -> exactly(1, it -> Texts.trim(it.text(0), true, false));
            case "rtrim" -> exactly(1, it -> Texts.trim(it.text(0), false, true));
            case "substring", "substr" ->
                    new StrictFunction(
                            2,
                            3,
                            it ->
                                    Texts.substring(
                                            it.text(0),
                                            it.integer(1),
                                            it.integerOr(2, Integer.MAX_VALUE)));
            case "left" -> exactly(2, it -> Texts.left(it.text(0), it.integer(1)));
            case "right" -> exactly(2, it -> Texts.right(it.text(0), it.integer(1)));
            case "replace" -> exactly(3, it -> Texts.replace(it.text(0), it.text(1), it.text(2)));
            case "split_part" ->
                    exactly(
                            3,
                            it ->
                                    Objects.requireNonNullElse(
                                            Texts.part(it.text(0), it.text(1), it.integer(2)), ""));
            case "strpos" -> exactly(2, it -> Texts.position(it.text(0), it.text(1)));
            case "contains" -> exactly(2, it -> it.text(0).contains(it.text(1)));
            case "starts_with" -> exactly(2, it -> it.text(0).startsWith(it.text(1)));
            case "ends_with" -> exactly(2, it -> it.text(0).endsWith(it.text(1)));
            case "array_length" -> exactly(1, it -> (long) Values.array(it.get(0)).size());
            case "string_split" -> exactly(2, it -> Texts.split(it.text(0), it.text(1)));
            case "topic_matches" -> exactly(2, it -> Texts.matchesFilter(it.text(0), it.text(1)));
            case "regexp_matches" -> RegexFunctions.matches(call);
            case "regexp_extract" -> RegexFunctions.extract(call);
            case "regexp_replace" -> RegexFunctions.replace(call);
            case "parse_time" -> TimeFunctions.parse(call);
            case "format_time" -> TimeFunctions.format(call);
            case "date_part" -> TimeFunctions.part(call);
            case "parse_json" -> exactly(1, it -> JsonReader.parse(it.text(0).getBytes(UTF_8)));
            case "to_base64" -> exactly(1, it -> Bytes.toBase64(it.get(0)));
            case "from_base64" ->
                    exactly(
                            1,
                            it -> Texts.decode(Bytes.fromBase64(it.text(0)), "the decoded value"));
            case "base64_bytes" -> exactly(1, it -> Bytes.array(Bytes.fromBase64(it.text(0))));
            case "div" -> exactly(2, it -> Numbers.quotient(it.get(0), it.get(1)));
            case "bitand" -> bits((a, b) -> a & b);
            case "bitor" -> bits((a, b) -> a | b);
            case "bitxor" -> bits((a, b) -> a ^ b);
            case "bitnot" -> exactly(1, it -> ~Values.integer(it.get(0)));
            case "shift_left" -> exactly(2, it -> Numbers.shift(it.get(0), it.integer(1), true));
            case "shift_right" -> exactly(2, it -> Numbers.shift(it.get(0), it.integer(1), false));
            case "unnest" ->
                    throw call.invalid(
                            "UNNEST belongs in FROM: FROM input, UNNEST(payload.list) AS item");
            default -> throw call.invalid("unknown function " + call.name());
        };
    }

    private static StrictFunction bits(LongBinaryOperator operation) {
        return exactly(
                2,
                it -> operation.applyAsLong(Values.integer(it.get(0)), Values.integer(it.get(1))));
    }

    private static StrictFunction real(DoubleUnaryOperator function) {
        return exactly(1, it -> Numbers.finite(function.applyAsDouble(it.real(0))));
    }

    private static <R> Evaluator<R> object(Term call, List<Evaluator<R>> arguments) {
        requireArguments(call, 0, MAX_ARGUMENTS);
        if (call.arguments().size() % 2 != 0) {
            throw call.invalid("json_object takes pairs of a name and a value");
        }
        return row -> {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            for (int i = 0; i < arguments.size(); i += 2) {
                Object name = arguments.get(i).evaluate(row);
                if (name == null) {
                    throw new IllegalArgumentException("json_object: a name is NULL");
                }
                fields.put(Casts.text(name), arguments.get(i + 1).evaluate(row));
            }
            return fields;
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
