// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;

/**
 * Converts between the words of {@code amq.topic} and the levels of addresses, one to one.
 *
 * <p>A word cannot contain a dot, and a level cannot contain {@code / + #}, control characters or
 * noncharacters. Wildcards skip addresses that begin with {@code $}, so the first level avoids that
 * too. On the side that lacks a character, it is written as {@code %} and two hex digits for each
 * byte. Text that looks like such an escape, or like one with {@code 25} repeated after the percent
 * sign, has one {@code 25} more on that side. Every other percent sign stays.
 */
public final class SharedLevels {
    private static final HexFormat ESCAPES = HexFormat.of().withUpperCase().withPrefix("%");
    private static final String PERCENT_DIGITS = "25";

    private SharedLevels() {}

    /** Returns the level of a word, which is the first of its key or a later one. */
    public static String level(String word, boolean first) {
        return isPlain(word) ? word : convert(word, first, true);
    }

    /** Reverses {@link #level}. */
    public static String word(String level, boolean first) {
        return isPlain(level) ? level : convert(level, first, false);
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '%' || c == '.' || c >= 0x7F || isEscapedInLevel(c, true)) {
                return false;
            }
        }
        return true;
    }

    private static String convert(String text, boolean first, boolean toLevel) {
        var out = new StringBuilder(text.length() + 8);
        for (int at = 0; at < text.length(); ) {
            boolean leading = first && at == 0;
            int point = text.codePointAt(at);
            int digits = at + 1;
            while (point == '%' && text.startsWith(PERCENT_DIGITS, digits)) {
                digits += PERCENT_DIGITS.length();
            }
            int escaped = point == '%' ? escapedAt(text, digits) : -1;
            if (escaped >= 0 && isEscaped(escaped, leading, toLevel)) {
                out.append('%').append(PERCENT_DIGITS);
                at++;
            } else if (escaped >= 0 && isEscaped(escaped, leading, !toLevel)) {
                boolean bare = digits == at + 1;
                out.appendCodePoint(bare ? escaped : '%');
                at += bare ? escape(escaped).length() : 1 + PERCENT_DIGITS.length();
            } else {
                out.append(
                        isEscaped(point, leading, toLevel)
                                ? escape(point)
                                : Character.toString(point));
                at += Character.charCount(point);
            }
        }
        return out.toString();
    }

    /** Returns the character whose escape, after its first percent sign, is at an index, or -1. */
    private static int escapedAt(String text, int index) {
        byte[] bytes = new byte[4];
        for (int count = 0, at = index; count < bytes.length && isHex(text, at); at += 3) {
            bytes[count++] = (byte) HexFormat.fromHexDigits(text, at, at + 2);
            int point = new String(bytes, 0, count, UTF_8).codePointAt(0);
            if (text.startsWith(escape(point).substring(1), index)) {
                return point;
            }
        }
        return -1;
    }

    private static boolean isHex(String text, int at) {
        return at + 1 < text.length()
                && HexFormat.isHexDigit(text.charAt(at))
                && HexFormat.isHexDigit(text.charAt(at + 1));
    }

    private static String escape(int point) {
        return ESCAPES.formatHex(Character.toString(point).getBytes(UTF_8));
    }

    private static boolean isEscaped(int point, boolean leading, boolean inLevel) {
        return inLevel ? isEscapedInLevel(point, leading) : point == '.';
    }

    private static boolean isEscapedInLevel(int point, boolean leading) {
        return point == '/'
                || point == '+'
                || point == '#'
                || (leading && point == '$')
                || Character.isISOControl(point)
                || (point >= 0xFDD0 && point <= 0xFDEF)
                || (point & 0xFFFE) == 0xFFFE;
    }
}
