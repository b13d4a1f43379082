// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;

/** Operations on strings. Positions and lengths count code points. */
final class Texts {
    /** The limit on a string that a query reads or computes, and on a result. */
    static final int MAX_CHARACTERS = 4 << 20;

    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private Texts() {}

    static void requireLength(long characters) {
        if (characters > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "a string or result is longer than " + MAX_CHARACTERS + " characters");
        }
    }

    static @Nullable String decode(byte @Nullable [] bytes, String subject) {
        if (bytes == null) {
            return null;
        }
        requireLength(bytes.length);
        var text = new String(bytes, UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0
                && !Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new IllegalArgumentException(subject + " is not UTF-8");
        }
        return text;
    }

    static int compare(String a, String b) {
        int common = Math.min(a.length(), b.length());
        for (int i = 0; i < common; i++) {
            if (a.charAt(i) != b.charAt(i)) {
                return Integer.compare(a.codePointAt(i), b.codePointAt(i));
            }
        }
        return Integer.compare(a.length(), b.length());
    }

    static long length(String text) {
        return text.codePointCount(0, text.length());
    }

    static String concat(Object a, Object b) {
        String left = Casts.text(a);
        String right = Casts.text(b);
        requireLength((long) left.length() + right.length());
        return left + right;
    }

    static String map(String text, IntUnaryOperator mapping) {
        var mapped = new StringBuilder(text.length());
        text.codePoints().map(mapping).forEach(mapped::appendCodePoint);
        return mapped.toString();
    }

    static String trim(String text, boolean leading, boolean trailing) {
        int start = 0;
        int end = text.length();
        while (leading
                && start < end
                && Character.getType(text.charAt(start)) == Character.SPACE_SEPARATOR) {
            start++;
        }
        while (trailing
                && start < end
                && Character.getType(text.charAt(end - 1)) == Character.SPACE_SEPARATOR) {
            end--;
        }
        return text.substring(start, end);
    }

    /** A negative position counts from the end, and a negative count selects backwards. */
    static String substring(String text, int position, int count) {
        long start = position < 0 ? length(text) + position : position - 1L;
        return slice(text, Math.min(start, start + count), Math.max(start, start + count));
    }

    static String left(String text, int count) {
        return slice(text, 0, count < 0 ? length(text) + count : count);
    }

    static String right(String text, int count) {
        return slice(text, count < 0 ? -(long) count : length(text) - count, Long.MAX_VALUE);
    }

    private static String slice(String text, long from, long to) {
        int length = (int) length(text);
        return text.substring(
                text.offsetByCodePoints(0, Math.clamp(from, 0, length)),
                text.offsetByCodePoints(0, Math.clamp(to, 0, length)));
    }

    static long position(String text, String part) {
        int index = text.indexOf(part);
        return index < 0 ? 0 : text.codePointCount(0, index) + 1L;
    }

    static String replace(String text, String target, String replacement) {
        if (target.isEmpty()) {
            return text;
        }
        requireLength(
                text.length()
                        + occurrences(text, target) * (replacement.length() - target.length()));
        return text.replace(target, replacement);
    }

    /**
     * Returns a part by its position from 1, or from the end if negative; null if there is none.
     */
    static @Nullable String part(String text, String separator, long position) {
        if (separator.isEmpty()) {
            long character = position < 0 ? length(text) + position : position - 1;
            return slice(text, character, character + 1);
        }
        long index = position < 0 ? occurrences(text, separator) + 1 + position : position - 1;
        int start = 0;
        for (; index >= 0; index--) {
            int end = text.indexOf(separator, start);
            if (index == 0) {
                return text.substring(start, end < 0 ? text.length() : end);
            }
            if (end < 0) {
                break;
            }
            start = end + separator.length();
        }
        return null;
    }

    static List<String> split(String text, String separator) {
        if (separator.isEmpty()) {
            Values.requireElements(text.length());
            return text.isEmpty()
                    ? List.of("")
                    : text.codePoints().mapToObj(Character::toString).toList();
        }
        Values.requireElements(occurrences(text, separator) + 1);
        List<String> parts = new ArrayList<>();
        int start = 0;
        for (int end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, start)) {
            parts.add(text.substring(start, end));
            start = end + separator.length();
        }
        parts.add(text.substring(start));
        return parts;
    }

    /** Returns true if an MQTT topic filter matches a topic (MQTT 5.0, 4.7). */
    static boolean matchesFilter(String topic, String filter) {
        String fault = AddressFilter.fault(filter);
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
        if (topic.startsWith("$") && !filter.startsWith("$")) {
            return false;
        }
        List<String> levels = split(topic, "/");
        List<String> wanted = split(filter, "/");
        for (int i = 0; i < wanted.size(); i++) {
            if (wanted.get(i).equals("#")) {
                return true;
            }
            if (i == levels.size()
                    || !(wanted.get(i).equals("+") || wanted.get(i).equals(levels.get(i)))) {
                return false;
            }
        }
        return levels.size() == wanted.size();
    }

    private static long occurrences(String text, String part) {
        long count = 0;
        for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length())) {
            count++;
        }
        return count;
    }
}
