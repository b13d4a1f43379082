// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** Converts the keys and values of a processor's state to their stored forms, without loss. */
public final class StateText {
    /** Matches unpaired surrogates, which UTF-8 cannot store, and the escape character. */
    private static final Pattern UNSTORABLE = Pattern.compile("[\\p{Cs}\\uFFFF]");

    private static final Pattern ESCAPED = Pattern.compile("\\uFFFF(\\p{XDigit}{4})");
    private static final char ESCAPE = 0xFFFF;

    private StateText() {}

    public static String escape(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= Character.MIN_SURROGATE) {
                return UNSTORABLE
                        .matcher(text)
                        .replaceAll(
                                it -> ESCAPE + HexFormat.of().toHexDigits(it.group().charAt(0)));
            }
        }
        return text;
    }

    public static String unescape(String text) {
        return text.indexOf(ESCAPE) < 0
                ? text
                : ESCAPED.matcher(text)
                        .replaceAll(it -> Character.toString(HexFormat.fromHexDigits(it.group(1))));
    }

    /**
     * Returns one character for each UTF-8 byte of the escaped text. A single character above
     * U+00FF would double the heap of a whole chunk.
     */
    public static String pack(String text) {
        byte[] bytes = escape(text).getBytes(UTF_8);
        return bytes.length == text.length() ? text : new String(bytes, ISO_8859_1);
    }

    static String unpack(String packed) {
        return unescape(new String(packed.getBytes(ISO_8859_1), UTF_8));
    }
}
