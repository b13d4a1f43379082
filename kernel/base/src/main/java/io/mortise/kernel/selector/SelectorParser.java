// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.selector;

import io.mortise.kernel.selector.Term.Comparison;
import io.mortise.kernel.selector.Term.Kind;
import io.mortise.kernel.selector.Term.Relation;
import io.mortise.kernel.selector.Term.Step;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A recursive-descent parser for selectors, with rules from lowest to highest precedence. */
final class SelectorParser {
    /** The maximum nesting of parentheses and unary operators, which prevents a stack overflow. */
    private static final int MAX_NESTED = 100;

    private final Tokens tokens;
    private int nested;

    private SelectorParser(String text) {
        tokens = new Tokens(text);
    }

    /**
     * Parses a selector.
     *
     * @throws IllegalArgumentException if it is invalid; the message gives the error and its
     *     position
     */
    static Term parse(String text) {
        SelectorParser parser = new SelectorParser(text);
        Term all = parser.condition(parser::either);
        if (parser.tokens.kind() != Tokens.Kind.END) {
            throw parser.tokens.fault("expected the end, found " + parser.tokens.found());
        }
        return all;
    }

    // Type checks.

    private Term condition(Supplier<Term> rule) {
        int at = tokens.at();
        return check(rule.get(), Kind.CONDITION, at);
    }

    private Term number(Supplier<Term> rule) {
        int at = tokens.at();
        return check(rule.get(), Kind.NUMBER, at);
    }

    /** Checks the type of a term. A header is accepted for every type. */
    private static Term check(Term term, Kind wanted, int at) {
        if (term.kind() != wanted && term.kind() != Kind.HEADER) {
            throw Tokens.fault(at, "expected " + name(wanted) + ", found " + name(term.kind()));
        }
        return term;
    }

    private static String name(Kind kind) {
        return switch (kind) {
            case TEXT -> "a text";
            case NUMBER -> "a number";
            case CONDITION -> "a condition";
            case HEADER -> "a header";
        };
    }

    private Term nested(Supplier<Term> rule) {
        nested++;
        if (nested > MAX_NESTED) {
            throw tokens.fault("more than " + MAX_NESTED + " levels of nesting");
        }
        Term found = rule.get();
        nested--;
        return found;
    }

    // Conditions.

    private Term either() {
        int at = tokens.at();
        Term first = both();
        if (!tokens.is("OR")) {
            return first;
        }
        return new Term.Any(joined(at, first, "OR", this::both));
    }

    private Term both() {
        int at = tokens.at();
        Term first = not();
        if (!tokens.is("AND")) {
            return first;
        }
        return new Term.All(joined(at, first, "AND", this::not));
    }

    private List<Term> joined(int at, Term first, String word, Supplier<Term> rule) {
        List<Term> terms = new ArrayList<>();
        terms.add(check(first, Kind.CONDITION, at));
        while (tokens.pass(word)) {
            terms.add(condition(rule));
        }
        return List.copyOf(terms);
    }

    private Term not() {
        return tokens.pass("NOT") ? new Term.Not(nested(() -> condition(this::not))) : predicate();
    }

    private Term predicate() {
        int at = tokens.at();
        Term left = sum();
        Relation relation = relation();
        if (relation != null) {
            tokens.advance();
            int behind = tokens.at();
            return compare(relation, left, sum(), behind);
        }
        if (tokens.pass("IS")) {
            boolean not = tokens.pass("NOT");
            tokens.expect("NULL");
            Term missing = new Term.Missing(check(left, Kind.HEADER, at));
            return not ? new Term.Not(missing) : missing;
        }
        boolean not = tokens.pass("NOT");
        if (tokens.pass("BETWEEN")) {
            return between(left, not, at);
        }
        Term found = special(left, at);
        if (found == null && not) {
            throw tokens.fault("expected BETWEEN, IN or LIKE, found " + tokens.found());
        }
        return found == null ? left : not ? new Term.Not(found) : found;
    }

    /** NOT BETWEEN is not a negation: both forms are false for a typed value that is no number. */
    private Term between(Term left, boolean not, int at) {
        Term lower = number(this::sum);
        tokens.expect("AND");
        Term upper = number(this::sum);
        List<Term> bounds =
                List.of(
                        compare(not ? Relation.LESS : Relation.GREATER_OR_EQUAL, left, lower, at),
                        compare(not ? Relation.GREATER : Relation.LESS_OR_EQUAL, left, upper, at));
        return not ? new Term.Any(bounds) : new Term.All(bounds);
    }

    private @Nullable Term special(Term left, int at) {
        if (tokens.pass("IN")) {
            return in(check(left, Kind.HEADER, at));
        } else if (tokens.pass("LIKE")) {
            return like(check(left, Kind.HEADER, at));
        } else if (tokens.kind() == Tokens.Kind.NAME && tokens.text().equals("MATCHES")) {
            // It is no keyword, because JMS allows it as an identifier.
            tokens.advance();
            return new Term.Matches(check(left, Kind.HEADER, at), List.of(text().split("/", -1)));
        }
        return null;
    }

    private @Nullable Relation relation() {
        if (tokens.kind() != Tokens.Kind.SYMBOL) {
            return null;
        }
        return switch (tokens.text()) {
            case "=" -> Relation.EQUAL;
            case "<>" -> Relation.DIFFERENT;
            case "<" -> Relation.LESS;
            case "<=" -> Relation.LESS_OR_EQUAL;
            case ">" -> Relation.GREATER;
            case ">=" -> Relation.GREATER_OR_EQUAL;
            default -> null;
        };
    }

    private static Term compare(Relation relation, Term left, Term right, int at) {
        boolean order = relation != Relation.EQUAL && relation != Relation.DIFFERENT;
        Kind as = left.kind() == Kind.HEADER ? right.kind() : left.kind();
        if (right.kind() != as && right.kind() != Kind.HEADER) {
            throw Tokens.fault(
                    at, name(left.kind()) + " cannot be compared with " + name(right.kind()));
        }
        if (order && as != Kind.NUMBER && as != Kind.HEADER) {
            throw Tokens.fault(at, "only numbers can be compared by order, found " + name(as));
        }
        return new Comparison(relation, order ? Kind.NUMBER : as, left, right);
    }

    private Term in(Term header) {
        List<Term> equal = new ArrayList<>();
        tokens.expect("(");
        do {
            int at = tokens.at();
            equal.add(compare(Relation.EQUAL, header, sum(), at));
        } while (tokens.pass(","));
        tokens.expect(")");
        return new Term.Any(List.copyOf(equal));
    }

    private Term like(Term header) {
        int at = tokens.at();
        String text = text();
        int escape = -1;
        if (tokens.pass("ESCAPE")) {
            int behind = tokens.at();
            String character = text();
            if (character.codePointCount(0, character.length()) != 1) {
                throw Tokens.fault(behind, "ESCAPE must be exactly one character");
            }
            escape = character.codePointAt(0);
        }
        try {
            return new Term.Like(header, new Pattern(text, escape));
        } catch (IllegalArgumentException wrong) {
            throw Tokens.fault(at, wrong.getMessage());
        }
    }

    private String text() {
        if (tokens.kind() != Tokens.Kind.TEXT) {
            throw tokens.fault("expected a text, found " + tokens.found());
        }
        String text = tokens.text();
        tokens.advance();
        return text;
    }

    // Values.

    private Term sum() {
        return calculation("+", "-", this::product);
    }

    private Term product() {
        return calculation("*", "/", this::factor);
    }

    private Term calculation(String one, String other, Supplier<Term> rule) {
        int at = tokens.at();
        Term first = rule.get();
        if (!tokens.is(one) && !tokens.is(other)) {
            return first;
        }
        check(first, Kind.NUMBER, at);
        List<Step> steps = new ArrayList<>();
        while (tokens.is(one) || tokens.is(other)) {
            char operator = tokens.text().charAt(0);
            tokens.advance();
            steps.add(new Step(operator, number(rule)));
        }
        return new Term.Calculation(first, List.copyOf(steps));
    }

    private Term factor() {
        if (tokens.pass("-")) {
            Term of = nested(() -> number(this::factor));
            return new Term.Calculation(new Term.Numeral(0L), List.of(new Step('-', of)));
        } else if (tokens.pass("+")) {
            Term of = nested(() -> number(this::factor));
            return new Term.Calculation(of, List.of());
        } else if (tokens.pass("(")) {
            Term within = nested(this::either);
            tokens.expect(")");
            return within;
        } else if (tokens.kind() == Tokens.Kind.NAME) {
            Term header = new Term.Header(tokens.text());
            tokens.advance();
            return header;
        }
        return literal();
    }

    private Term literal() {
        Term found =
                switch (tokens.kind()) {
                    case TEXT -> new Term.Text(tokens.text());
                    case NUMBER -> numeral();
                    case KEYWORD -> flag();
                    case NAME, SYMBOL, END -> null;
                };
        if (found == null) {
            throw tokens.fault("expected a value, found " + tokens.found());
        }
        tokens.advance();
        return found;
    }

    private @Nullable Term numeral() {
        Number value = Numbers.parseLiteral(tokens.text());
        return value == null ? null : new Term.Numeral(value);
    }

    private @Nullable Term flag() {
        return tokens.is("TRUE") || tokens.is("FALSE") ? new Term.Flag(tokens.is("TRUE")) : null;
    }
}
