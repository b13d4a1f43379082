// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;

import io.debezium.time.ZonedTimestamp;

import org.jspecify.annotations.Nullable;

import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Converts PostgreSQL's text output to JSON and ISO 8601. */
final class PostgresText {
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final DateTimeFormatter WITH_OFFSET =
            new DateTimeFormatterBuilder()
                    .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
                    .appendOffset("+HH:mm:ss", "Z")
                    .toFormatter(Locale.ROOT);

    private PostgresText() {}

    static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }

    /** Returns a JSON number, or a JSON string for NaN and the infinities. */
    static String number(String text) {
        if (text.equals("-0")) {
            return "-0.0"; // JSON parsers read -0 as the integer 0.
        }
        return NOT_FINITE.contains(text) ? quoted(text) : text;
    }

    static String base64(String hex) {
        if (!hex.startsWith("\\x")) {
            throw new IllegalArgumentException("bytea_output must be hex");
        }
        return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex, 2, hex.length()));
    }

    /** Converts a date or a timestamp without zone. Years outside 1 to 9999 stay as they are. */
    static String local(String text) {
        return isOrdinary(text) ? text.replace(' ', 'T') + "Z" : text;
    }

    static String instant(String text, int digits) {
        return isOrdinary(text)
                ? ZonedTimestamp.toIsoString(
                        OffsetDateTime.parse(text.replace(' ', 'T'), WITH_OFFSET)
                                .atZoneSameInstant(ZoneOffset.UTC),
                        null,
                        digits)
                : text;
    }

    /** A text that ends with Z is a default value that Debezium has already converted. */
    private static boolean isOrdinary(String text) {
        return text.indexOf('-') == 4 && !text.endsWith("BC") && !text.endsWith("Z");
    }

    static String time(String text) {
        return text.startsWith("24") || text.endsWith("Z") ? text : text + "Z";
    }

    /** Restores the text of an hstore, whose keys PostgreSQL sorts by length and then by bytes. */
    static String hstore(Map<?, ?> pairs) {
        Comparator<byte[]> order =
                Comparator.<byte[]>comparingInt(key -> key.length)
                        .thenComparing(Arrays::compareUnsigned);
        return pairs.entrySet().stream()
                .sorted(Comparator.comparing(it -> it.getKey().toString().getBytes(UTF_8), order))
                .map(it -> hstoreString(it.getKey()) + "=>" + hstoreString(it.getValue()))
                .collect(Collectors.joining(", "));
    }

    private static String hstoreString(@Nullable Object text) {
        return text == null
                ? "NULL"
                : '"' + text.toString().replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Converts an array of any dimension. One with explicit bounds stays a string. */
    static String array(String text, char separator, UnaryOperator<String> element) {
        if (!text.startsWith("{")) {
            return quoted(text);
        }
        var json = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            char next = text.charAt(at++);
            if (next == '{' || next == '}') {
                json.append(next == '{' ? '[' : ']');
            } else if (next == separator) {
                json.append(',');
            } else if (next == '"') {
                var content = new StringBuilder();
                for (char each = text.charAt(at++); each != '"'; each = text.charAt(at++)) {
                    content.append(each == '\\' ? text.charAt(at++) : each);
                }
                json.append(element.apply(content.toString()));
            } else {
                int start = at - 1;
                while (text.charAt(at) != separator && text.charAt(at) != '}') {
                    at++;
                }
                String content = text.substring(start, at);
                json.append(content.equals("NULL") ? "null" : element.apply(content));
            }
        }
        return json.toString();
    }
}
