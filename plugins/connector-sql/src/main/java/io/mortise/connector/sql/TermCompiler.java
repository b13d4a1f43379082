// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;

/**
 * Compiles operators and scalar functions, with SQL's three-valued logic. Subclasses supply the
 * columns.
 *
 * @param <R> the kind of row
 */
abstract class TermCompiler<R> {
    private final Tables tables;

    TermCompiler(Tables tables) {
        this.tables = tables;
    }

    /**
     * Returns the evaluator of a term that is read directly from the row, or null for any other
     * term.
     */
    abstract @Nullable Evaluator<R> resolve(Term term);

    /** Returns an evaluator that also accounts for its work, if the kind of row needs that. */
    Evaluator<R> metered(Term term, Evaluator<R> evaluator) {
        return evaluator;
    }

    final Evaluator<R> compile(Term term) {
        return metered(term, translate(term));
    }

    private Evaluator<R> translate(Term term) {
        Evaluator<R> resolved = resolve(term);
        if (resolved != null) {
            return resolved;
        }
        if (term.is(Term.Kind.FUNCTION, "lookup")) {
            return tables.lookup(term).compile(term, compileAll(term.arguments()));
        }
        if (term.kind() == Term.Kind.FUNCTION) {
            // An unknown aggregate would otherwise be reported as a fault of its argument.
            Functions.requireKnown(term);
        }
        List<Evaluator<R>> arguments = compileAll(term.arguments());
        Object value = term.value();
        return switch (term.kind()) {
            case LITERAL -> _ -> value;
            case COLUMN ->
                    throw term.invalid(
                            "unknown column "
                                    + term.name()
                                    + "; a field of the message is payload."
                                    + term.name());
            case FUNCTION -> Functions.compile(term, arguments);
            case OPERATOR -> operator(term, arguments);
        };
    }

    final List<Evaluator<R>> compileAll(List<Term> terms) {
        List<Evaluator<R>> compiled = new ArrayList<>();
        for (Term term : terms) {
            compiled.add(compile(term));
        }
        return compiled;
    }

    private Evaluator<R> operator(Term term, List<Evaluator<R>> operands) {
        Evaluator<R> left = operands.getFirst();
        Evaluator<R> right = operands.getLast();
        return switch (term.name()) {
            case "+" -> binary(left, right, Numbers::add);
            case "-" -> binary(left, right, Numbers::subtract);
            case "*" -> binary(left, right, Numbers::multiply);
            case "/" -> binary(left, right, Numbers::divide);
            case "%" -> binary(left, right, Numbers::remainder);
            case "||" -> binary(left, right, Texts::concat);
            case "=" -> comparison(left, right, order -> order == 0);
            case "<>" -> comparison(left, right, order -> order != 0);
            case "<" -> comparison(left, right, order -> order < 0);
            case "<=" -> comparison(left, right, order -> order <= 0);
            case ">" -> comparison(left, right, order -> order > 0);
            case ">=" -> comparison(left, right, order -> order >= 0);
            case Term.ELEMENT -> binary(left, right, Values::element);
            case "unary -" -> unary(left, Numbers::negate);
            case "unary +" -> unary(left, Values::number);
            case "not" -> unary(left, value -> !Values.bool(value));
            case "and" -> junction(left, right, false);
            case "or" -> junction(left, right, true);
            case "is" -> row -> Values.notDistinct(left.evaluate(row), right.evaluate(row));
            case "between" ->
                    row ->
                            between(
                                    left.evaluate(row),
                                    operands.get(1).evaluate(row),
                                    right.evaluate(row));
            case "in" -> row -> in(operands, row);
            case "case" -> row -> conditional(operands, row);
            case "cast" -> binary(left, right, (type, value) -> Casts.cast((String) type, value));
            case "try_cast" ->
                    binary(left, right, (type, value) -> Casts.tryCast((String) type, value));
            case "like", "ilike" -> like(term, left, operands.get(1));
            default -> throw term.invalid("the operator " + term.name() + " is not supported");
        };
    }

    private interface Operation {
        @Nullable Object apply(Object left, Object right);
    }

    private Evaluator<R> unary(Evaluator<R> operand, UnaryOperator<Object> operation) {
        return row -> {
            Object value = operand.evaluate(row);
            return value == null ? null : operation.apply(value);
        };
    }

    private Evaluator<R> binary(Evaluator<R> left, Evaluator<R> right, Operation operation) {
        return row -> {
            Object a = left.evaluate(row);
            Object b = right.evaluate(row);
            return a == null || b == null ? null : operation.apply(a, b);
        };
    }

    private Evaluator<R> comparison(Evaluator<R> left, Evaluator<R> right, IntPredicate test) {
        return binary(left, right, (a, b) -> test.test(Values.compare(a, b)));
    }

    /** Compiles AND, which one false operand decides, or OR, which one true operand decides. */
    private Evaluator<R> junction(Evaluator<R> left, Evaluator<R> right, boolean decisive) {
        return row -> {
            Object a = left.evaluate(row);
            if (a != null && Values.bool(a) == decisive) {
                return a;
            }
            Object b = right.evaluate(row);
            return b == null || Values.bool(b) == decisive ? b : a;
        };
    }

    private static @Nullable Object between(
            @Nullable Object value, @Nullable Object low, @Nullable Object high) {
        if (value == null) {
            return null;
        }
        if ((low != null && Values.compare(value, low) < 0)
                || (high != null && Values.compare(value, high) > 0)) {
            return false;
        }
        return low == null || high == null ? null : true;
    }

    private @Nullable Object in(List<Evaluator<R>> operands, R row) {
        Object value = operands.getFirst().evaluate(row);
        if (value == null) {
            return null;
        }
        Object result = false;
        for (int i = 1; i < operands.size(); i++) {
            Object candidate = operands.get(i).evaluate(row);
            if (candidate == null) {
                result = null;
            } else if (Values.compare(value, candidate) == 0) {
                return true;
            }
        }
        return result;
    }

    private @Nullable Object conditional(List<Evaluator<R>> operands, R row) {
        Object value = operands.getFirst().evaluate(row);
        for (int i = 1; value != null && i < operands.size() - 1; i += 2) {
            if (Values.notDistinct(value, operands.get(i).evaluate(row))) {
                return operands.get(i + 1).evaluate(row);
            }
        }
        return operands.getLast().evaluate(row);
    }

    private Evaluator<R> like(Term term, Evaluator<R> text, Evaluator<R> pattern) {
        boolean ignoreCase = term.name().equals("ilike");
        String escape = String.valueOf(term.arguments().getLast().value());
        if (!(term.arguments().get(1).value() instanceof String constant)) {
            return binary(
                    text,
                    pattern,
                    (a, b) ->
                            new LikePattern(Values.text(b), escape, ignoreCase)
                                    .matches(Values.text(a)));
        }
        try {
            var compiled = new LikePattern(constant, escape, ignoreCase);
            return unary(text, value -> compiled.matches(Values.text(value)));
        } catch (IllegalArgumentException e) {
            throw term.arguments().get(1).invalid(String.valueOf(e.getMessage()));
        }
    }
}
