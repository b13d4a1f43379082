// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A parsed expression.
 *
 * @param name the column, function or operator; empty for a literal
 * @param value the value of a literal
 * @param offset where the expression begins in its source
 */
record Term(
        Kind kind,
        String name,
        @Nullable Object value,
        List<Term> arguments,
        SqlText source,
        int offset) {
    /** The operator that selects a field of an object or an element of an array. */
    static final String ELEMENT = "[]";

    /** The operator whose operands are a {@link HistoryFunction} and its PARTITION BY. */
    static final String OVER = "over";

    enum Kind {
        LITERAL,
        COLUMN,
        FUNCTION,
        OPERATOR
    }

    boolean is(Kind expectedKind, String expectedName) {
        return kind == expectedKind && name.equalsIgnoreCase(expectedName);
    }

    Term withArguments(List<Term> replaced) {
        return new Term(kind, name, value, replaced, source, offset);
    }

    /**
     * Returns a text that does not depend on spacing, case or parentheses. It is part of the stored
     * signature of the state, so it must not change between releases.
     */
    String canonical() {
        return switch (kind) {
            case LITERAL -> JsonWriter.text(value);
            case COLUMN -> "$" + name.toLowerCase(Locale.ROOT);
            case FUNCTION, OPERATOR ->
                    arguments.stream()
                            .map(Term::canonical)
                            .collect(Collectors.joining(",", name + "(", ")"));
        };
    }

    /** Converts a string literal, and refuses any other term or a text that the parser rejects. */
    <T> T constant(String subject, Function<String, T> parser) {
        if (!(value instanceof String text)) {
            throw invalid(subject + " must be a string in single quotes");
        }
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    InvalidQueryException invalid(String problem) {
        return source.invalid(offset, problem);
    }
}
