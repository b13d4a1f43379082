// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;

/**
 * Makes user-supplied text safe for a terminal. Characters that could move the cursor, change
 * colours, trigger terminal responses or reverse the text direction are escaped in JSON notation.
 */
final class Printable {
    private Printable() {}

    /** Escapes a text, including its newlines. */
    static String line(String text) {
        return escaped(text, false);
    }

    /** Escapes a text, but preserves its newlines. */
    static String lines(String text) {
        return escaped(text, true);
    }

    /** Returns a writer that escapes its output as {@link #lines} does. */
    static PrintWriter writer(PrintWriter out) {
        return new PrintWriter(new Escaping(out), true);
    }

    private static String escaped(String text, boolean lines) {
        int first = 0;
        while (first < text.length() && !harmful(text, first, lines)) {
            first++;
        }
        if (first == text.length()) {
            return text;
        }
        var shown = new StringBuilder(text.length() + 16).append(text, 0, first);
        for (int i = first; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!harmful(text, i, lines)) {
                shown.append(c);
            } else if (c == '\n') {
                shown.append("\\n");
            } else if (c == '\r') {
                shown.append("\\r");
            } else if (c == '\t') {
                shown.append("\\t");
            } else {
                shown.append("\\u%04x".formatted((int) c));
            }
        }
        return shown.toString();
    }

    private static boolean harmful(String text, int i, boolean lines) {
        char c = text.charAt(i);
        if (c >= ' ' && c < 0x7F) {
            return false;
        }
        if (c == '\n') {
            return !lines;
        }
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    c != 0x200D; // joins the parts of an emoji
            case Character.SURROGATE -> alone(text, i);
            default -> false;
        };
    }

    private static boolean alone(String text, int i) {
        return Character.isHighSurrogate(text.charAt(i))
                ? i + 1 == text.length() || !Character.isLowSurrogate(text.charAt(i + 1))
                : i == 0 || !Character.isHighSurrogate(text.charAt(i - 1));
    }

    private static final class Escaping extends FilterWriter {
        Escaping(Writer out) {
            super(out);
        }

        @Override
        public void write(int c) throws IOException {
            out.write(lines(String.valueOf((char) c)));
        }

        @Override
        public void write(char[] characters, int from, int length) throws IOException {
            out.write(lines(new String(characters, from, length)));
        }

        @Override
        public void write(String text, int from, int length) throws IOException {
            out.write(lines(text.substring(from, from + length)));
        }
    }
}
