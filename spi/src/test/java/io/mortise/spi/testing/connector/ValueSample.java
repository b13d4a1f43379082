// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A sample text and number, used to detect connectors that alter values. They are sent as the
 * fields {@code text} and {@code amount}. Amounts that differ only in trailing zeros are equal.
 */
public record ValueSample(@Nullable String text, @Nullable BigDecimal amount) {
    /** A simple sample that every connector must accept. */
    static final ValueSample ORDINARY = of("tea", "19.99");

    /** Values that fit {@code varchar(100)} and {@code decimal(30,6)}. */
    static final List<ValueSample> VALID =
            List.of(
                    ORDINARY,
                    new ValueSample(null, null),
                    of("", "0"),
                    of("Grüße € 😀", "-0.000001"),
                    of(" \"a\" \\ 'b',\t\r\n ", "1"),
                    of("0000-00-00 null", "1"),
                    of("007", "9007199254740993"),
                    of("a", "18446744073709551615"),
                    of("a", "123456789012.345678"));

    /** Values that JSON can express, but many systems cannot store. */
    static final List<ValueSample> EXTREME =
            List.of(
                    of("cut \ud83d", "1"),
                    of("a\0b", "1"),
                    of("ü".repeat(70_000), "1"),
                    of("a", "1e400"),
                    of("a", "0.1234567890123456789012345678901234567891"));

    public ValueSample {
        amount = amount == null ? null : amount.stripTrailingZeros();
    }

    private static ValueSample of(String text, String amount) {
        return new ValueSample(text, new BigDecimal(amount));
    }

    /** Returns a JSON object with the given id and the two fields. */
    public byte[] toJson(long id) {
        String escaped =
                text == null
                        ? null
                        : text.chars()
                                .mapToObj(it -> "\\u" + HexFormat.of().toHexDigits((char) it))
                                .collect(Collectors.joining("", "\"", "\""));
        return ("{\"id\":" + id + ",\"text\":" + escaped + ",\"amount\":" + amount + "}")
                .getBytes(UTF_8);
    }

    /** Reads the two fields from a JSON object that has each of them once. */
    public static ValueSample fromJson(byte[] bytes) {
        String json = new String(bytes, UTF_8);
        String text = field(json, "\"text\"\\s*:\\s*(?:null|\"((?:[^\"\\\\]++|\\\\.)*+)\")");
        String amount = field(json, "\"amount\"\\s*:\\s*(?:null|\"?([-+.\\deE]+))");
        return new ValueSample(
                text == null
                        ? null
                        : Pattern.compile("\\\\(u....|.)")
                                .matcher(text)
                                .replaceAll(it -> Matcher.quoteReplacement(unescape(it.group()))),
                amount == null ? null : new BigDecimal(amount));
    }

    private static @Nullable String field(String json, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(json);
        assertThat(found.find()).as("%s must contain the fields text and amount", json).isTrue();
        return found.group(1);
    }

    private static String unescape(String escape) {
        return switch (escape.charAt(1)) {
            case 'u' -> Character.toString(HexFormat.fromHexDigits(escape.substring(2)));
            case '/' -> "/";
            default -> escape.translateEscapes();
        };
    }
}
