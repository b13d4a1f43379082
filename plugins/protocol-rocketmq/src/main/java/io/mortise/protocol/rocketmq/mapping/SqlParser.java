// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compiles RocketMQ's dialect of SQL92, which differs from JMS selectors in its operators, their
 * precedence and its {@linkplain SqlValues conversions}.
 */
final class SqlParser {
    private static final int MAX_CHARACTERS = 65_535;
    private static final int MAX_DEPTH = 100;
    private static final Pattern BLANK =
            Pattern.compile("[ \\t\\n\\r\\f]++|--[^\\n\\r]*+[\\n\\r]|/\\*.*?\\*/", Pattern.DOTALL);
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?<name>[a-z_$][a-z0-9_$]*+)"
                            + "|(?<number>(?:\\d++\\.\\d*+|\\.\\d++)(?:e[+-]?\\d++)?"
                            + "|\\d++e[+-]?\\d++|0|\\d++l?)"
                            + "|(?:'[^']*+')++|<>|<=|>=|[-+=<>(),]|\\z",
                    Pattern.CASE_INSENSITIVE);
    private static final Set<String> KEYWORDS =
            Set.of("NOT AND OR BETWEEN IN IS CONTAINS STARTSWITH ENDSWITH".split(" ", -1));
    private static final Map<String, IntPredicate> ORDERS =
            Map.of("<", it -> it < 0, "<=", it -> it <= 0, ">", it -> it > 0, ">=", it -> it >= 0);
    private static final Map<String, BiPredicate<String, String>> SEARCHES =
            Map.of(
                    "CONTAINS",
                    String::contains,
                    "STARTSWITH",
                    String::startsWith,
                    "ENDSWITH",
                    String::endsWith);

    /**
     * A compiled filter.
     *
     * @param rest the text after the first complete condition, which RocketMQ ignores
     */
    record Parsed(Predicate<Map<String, String>> condition, String rest) {}

    private interface Term {
        @Nullable Object evaluate(Map<String, String> properties);
    }

    /** A term whose value is a Boolean or null. */
    private interface Condition extends Term {}

    private record Literal(@Nullable Object value) implements Term {
        @Override
        public @Nullable Object evaluate(Map<String, String> properties) {
            return value;
        }
    }

    private record Property(String name) implements Term {
        @Override
        public @Nullable Object evaluate(Map<String, String> properties) {
            return properties.get(name);
        }
    }

    private final String source;
    private final Matcher blank;
    private final Matcher token;

    /** The current token in upper case; empty at the end. */
    private String word = "";

    private int depth;

    private SqlParser(String source) {
        this.source = source;
        this.blank = BLANK.matcher(source);
        this.token = TOKEN.matcher(source);
    }

    /** Returns null if RocketMQ would refuse the filter, or if it is too long or too deep. */
    static @Nullable Parsed parse(String source) {
        try {
            require(source.length() <= MAX_CHARACTERS);
            var parser = new SqlParser(source);
            parser.scan(0);
            Condition condition = condition(parser.or());
            return new Parsed(
                    properties -> selects(condition, properties),
                    source.substring(parser.token.start()));
        } catch (IllegalArgumentException refused) {
            return null;
        }
    }

    private static boolean selects(Condition condition, Map<String, String> properties) {
        try {
            return condition.evaluate(properties) instanceof Boolean result && result;
        } catch (IllegalArgumentException notConvertible) {
            return false;
        }
    }

    private Term or() {
        return chain("OR", () -> chain("AND", this::equality));
    }

    private Term chain(String operator, Supplier<Term> operand) {
        List<Term> terms = new ArrayList<>();
        do {
            terms.add(operand.get());
        } while (accept(operator));
        return terms.size() == 1
                ? terms.getFirst()
                : junction(
                        operator.equals("OR"), terms.stream().map(SqlParser::condition).toList());
    }

    /** Evaluates from the left until an operand is {@code decisive}: true for OR, false for AND. */
    private static Condition junction(boolean decisive, List<Condition> operands) {
        return properties -> {
            boolean unknown = false;
            for (Condition operand : operands) {
                Object value = operand.evaluate(properties);
                if (value == null) {
                    unknown = true;
                } else if (value.equals(decisive)) {
                    return decisive;
                }
            }
            return unknown ? null : !decisive;
        };
    }

    private Term equality() {
        int outerDepth = depth;
        Term term = comparison();
        while (word.equals("=") || word.equals("<>") || word.equals("IS")) {
            descend();
            term = equalTo(term);
        }
        depth = outerDepth;
        return term;
    }

    private Condition equalTo(Term left) {
        boolean nullTest = word.equals("IS");
        boolean negated = next().equals("<>") || (nullTest && accept("NOT"));
        Term unknown = new Literal(null);
        Term right = nullTest ? unknown : comparison();
        require(nullTest ? accept("NULL") : !left.equals(unknown) && !right.equals(unknown));
        Condition equal =
                properties ->
                        SqlValues.equal(left.evaluate(properties), right.evaluate(properties));
        return negated ? not(equal) : equal;
    }

    private Term comparison() {
        Term term = unary();
        while (true) {
            boolean negated = accept("NOT");
            if (!negated && ORDERS.containsKey(word)) {
                term = order(term, next(), unary());
            } else if (SEARCHES.containsKey(word)) {
                term = search(term, negated);
            } else if (accept("BETWEEN")) {
                term = between(term, negated);
            } else if (accept("IN")) {
                term = in(term, negated);
            } else {
                require(!negated);
                return term;
            }
            descend();
        }
    }

    private static Condition order(Term left, String operator, Term right) {
        require(isNumeric(left) && isNumeric(right));
        IntPredicate test = ORDERS.get(operator);
        return properties -> {
            Object first = left.evaluate(properties);
            Object second = right.evaluate(properties);
            return first == null || second == null
                    ? null
                    : test.test(SqlValues.compare(first, second));
        };
    }

    private static boolean isNumeric(Term term) {
        return term instanceof Literal literal
                ? literal.value instanceof Number
                : !(term instanceof Condition);
    }

    private Condition between(Term term, boolean negated) {
        Term low = unary();
        require(accept("AND"));
        Term high = unary();
        return junction(
                negated,
                List.of(
                        order(term, negated ? "<" : ">=", low),
                        order(term, negated ? ">" : "<=", high)));
    }

    /**
     * Parses CONTAINS, STARTSWITH or ENDSWITH. A missing property or an empty search string yields
     * false, even with NOT.
     */
    private Condition search(Term term, boolean negated) {
        BiPredicate<String, String> test = SEARCHES.get(word);
        next();
        String wanted = text();
        return properties ->
                !wanted.isEmpty()
                        && term.evaluate(properties) instanceof String value
                        && test.test(value, wanted) != negated;
    }

    private Condition in(Term term, boolean negated) {
        require(term instanceof Property && accept("("));
        Set<String> texts = new HashSet<>();
        do {
            texts.add(text());
        } while (accept(","));
        require(accept(")"));
        return properties ->
                term.evaluate(properties) instanceof String value
                        ? texts.contains(value) != negated
                        : null;
    }

    /** NOT binds more tightly than comparisons do. */
    private Term unary() {
        descend();
        if (accept("+")) {
            return unary();
        } else if (accept("-")) {
            Term operand = unary();
            // A condition is not a number, and BETWEEN would evaluate it twice at each nesting
            // level.
            require(!(operand instanceof Condition));
            return properties -> SqlValues.negate(operand.evaluate(properties));
        } else if (accept("NOT")) {
            return not(condition(unary()));
        } else if (accept("(")) {
            Term inner = or();
            require(accept(")"));
            return inner;
        }
        return primary();
    }

    private Term primary() {
        if (word.startsWith("'")) {
            return new Literal(text());
        } else if (token.group("number") != null) {
            return new Literal(SqlValues.number(next()));
        } else if (word.equals("TRUE") || word.equals("FALSE")) {
            return new Literal(Boolean.valueOf(next()));
        } else if (accept("NULL")) {
            return new Literal(null);
        }
        require(token.group("name") != null && !KEYWORDS.contains(word));
        return new Property(next());
    }

    private static Condition not(Condition operand) {
        return properties -> operand.evaluate(properties) instanceof Boolean value ? !value : null;
    }

    /**
     * Converts a term to a condition. A property by itself is never true, because it is a string.
     */
    private static Condition condition(Term term) {
        if (term instanceof Condition condition) {
            return condition;
        } else if (term instanceof Property) {
            return properties -> term.evaluate(properties) == null ? null : false;
        }
        require(
                term instanceof Literal literal
                        && (literal.value == null || literal.value instanceof Boolean));
        return term::evaluate;
    }

    private String text() {
        require(word.startsWith("'"));
        String quoted = next();
        return quoted.substring(1, quoted.length() - 1).replace("''", "'");
    }

    private boolean accept(String expected) {
        boolean found = word.equals(expected);
        if (found) {
            next();
        }
        return found;
    }

    /** Returns the current token as it is written, and moves to the next. */
    private String next() {
        String written = token.group();
        scan(token.end());
        return written;
    }

    private void scan(int from) {
        int start = from;
        while (blank.region(start, source.length()).lookingAt()) {
            start = blank.end();
        }
        require(token.region(start, source.length()).lookingAt());
        word = token.group().toUpperCase(Locale.ROOT);
    }

    private void descend() {
        require(++depth <= MAX_DEPTH);
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("not in RocketMQ's dialect");
        }
    }
}
