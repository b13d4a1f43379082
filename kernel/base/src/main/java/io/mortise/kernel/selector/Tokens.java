// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.selector;

import java.util.Locale;
import java.util.Set;

/** The tokenizer for selectors. It reads one token at a time. */
final class Tokens {
    /** The type of a token. */
    enum Kind {
        /** A keyword, whose {@link #text} is in upper case. */
        KEYWORD,
        /** A header's name. */
        NAME,
        TEXT,
        NUMBER,
        SYMBOL,
        END
    }

    private static final int MAX_SHOWN = 40;
    private static final Set<String> KEYWORDS =
            Set.of(
                    "NOT", "AND", "OR", "BETWEEN", "LIKE", "IN", "IS", "NULL", "ESCAPE", "TRUE",
                    "FALSE");

    private final String source;
    private int next;
    private int start;
    private Kind kind = Kind.END;
    private String text = "";

    Tokens(String source) {
        this.source = source;
        advance();
    }

    Kind kind() {
        return kind;
    }

    /** Returns the text of the current token, without quotes. */
    String text() {
        return text;
    }

    /** Returns true if the current token is the given keyword or symbol. */
    boolean is(String word) {
        return (kind == Kind.KEYWORD || kind == Kind.SYMBOL) && text.equals(word);
    }

    /** Consumes the current token and returns true if it is the given keyword or symbol. */
    boolean pass(String word) {
        boolean passed = is(word);
        if (passed) {
            advance();
        }
        return passed;
    }

    /** Consumes the given keyword or symbol, and throws if the current token is another one. */
    void expect(String word) {
        if (!pass(word)) {
            throw fault("expected " + word + ", found " + found());
        }
    }

    /** Describes the current token for an error message. */
    String found() {
        return switch (kind) {
            case END -> "the end";
            case TEXT -> "a text";
            case KEYWORD, NAME, NUMBER, SYMBOL ->
                    "'" + text.substring(0, Math.min(text.length(), MAX_SHOWN)) + "'";
        };
    }

    /** Returns the index at which the current token begins. */
    int at() {
        return start;
    }

    IllegalArgumentException fault(String what) {
        return fault(start, what);
    }

    static IllegalArgumentException fault(int at, String what) {
        return new IllegalArgumentException("selector, character " + (at + 1) + ": " + what);
    }

    /** Reads the next token. */
    void advance() {
        while (next < source.length() && Character.isWhitespace(source.charAt(next))) {
            next++;
        }
        start = next;
        if (next == source.length()) {
            kind = Kind.END;
            text = "";
            return;
        }
        char c = source.charAt(next);
        if (c == '\'' || c == '"') {
            kind = c == '"' ? Kind.NAME : Kind.TEXT;
            text = quoted(c);
        } else if (Numbers.digit(c) || c == '.' && Numbers.digit(peek(1))) {
            kind = Kind.NUMBER;
            text = number();
        } else if (Character.isJavaIdentifierStart(c)) {
            word();
        } else {
            kind = Kind.SYMBOL;
            text = symbol(c);
        }
    }

    private int peek(int further) {
        int at = next + further;
        return at < source.length() ? source.charAt(at) : -1;
    }

    /** Reads a quoted token, in which a doubled quote stands for the quote character. */
    private String quoted(char quote) {
        StringBuilder found = new StringBuilder();
        next++;
        while (next < source.length()) {
            char c = source.charAt(next++);
            if (c != quote) {
                found.append(c);
            } else if (peek(0) == quote) {
                found.append(quote);
                next++;
            } else {
                return found.toString();
            }
        }
        throw fault("the opening quote " + quote + " is not closed");
    }

    private String number() {
        digits();
        if (peek(0) == '.') {
            next++;
            digits();
        }
        if (peek(0) == 'e' || peek(0) == 'E') {
            next += peek(1) == '+' || peek(1) == '-' ? 2 : 1;
            digits();
        }
        if ("lLfFdD".indexOf(peek(0)) >= 0) {
            next++;
        }
        if (next < source.length() && inName(source.charAt(next))) {
            throw fault("a number is directly followed by '" + source.charAt(next) + "'");
        }
        return source.substring(start, next);
    }

    private void digits() {
        while (Numbers.digit(peek(0))) {
            next++;
        }
    }

    private void word() {
        while (next < source.length() && inName(source.charAt(next))) {
            next++;
        }
        String found = source.substring(start, next);
        String upper = found.toUpperCase(Locale.ROOT);
        boolean keyword = KEYWORDS.contains(upper);
        kind = keyword ? Kind.KEYWORD : Kind.NAME;
        text = keyword ? upper : found;
    }

    private static boolean inName(char c) {
        return c == '.' || Character.isJavaIdentifierPart(c) && !Character.isIdentifierIgnorable(c);
    }

    private String symbol(char c) {
        boolean two = c == '<' && (peek(1) == '>' || peek(1) == '=') || c == '>' && peek(1) == '=';
        if ("=<>+-*/(),".indexOf(c) < 0) {
            throw fault("unexpected '" + c + "'");
        }
        next += two ? 2 : 1;
        return source.substring(start, next);
    }
}
