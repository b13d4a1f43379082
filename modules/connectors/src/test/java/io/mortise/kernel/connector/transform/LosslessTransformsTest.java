// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.transform;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests inputs that Kafka's transforms change silently. Each must be kept or refused. */
class LosslessTransformsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    yyyy-MM-dd'T'HH:mm:ss.SSSSSSX | 2026-03-29T10:00:00.123456Z     | 2026-03-29T10:00:00.123456000
                    yyyy-MM-dd'T'HH:mm:ss.SSS'Z'  | 2026-03-29T10:00:00.123456789Z  | 2026-03-29T10:00:00.123456789
                    yyyy-MM-dd HH:mm:ss.SSS       | 2026-03-29 10:00:00.5           | 2026-03-29T10:00:00.500000000
                    yyyy-MM-dd HH:mm:ss.SSS       | 2026-03-29 10:00:00.1234567891  | refused
                    yyyyMMddHHmmssSSS             | 20260329100007012               | 2026-03-29T10:00:07.012000000
                    yyyy-MM-dd HH:mm:ss           | 2026-03-29 15:00:00+05:00       | 2026-03-29T10:00:00.000000000
                    yyyy-MM-dd HH:mm:ss           | 2026-03-29 10:00:00.25Z         | 2026-03-29T10:00:00.250000000
                    yyyy-MM-dd HH:mm:ssX          | 2026-03-29 15:30:00+05:30       | 2026-03-29T10:00:00.000000000
                    yyyy-MM-dd HH:mm:ssXXX        | 2026-03-29 15:00:00+05          | 2026-03-29T10:00:00.000000000
                    yyyy-MM-dd HH:mm:ss           | 2026-03-29 03:00:00 PM          | refused
                    yyyy-MM-dd hh:mm:ss a         | 2026-03-29 03:00:00 PM          | 2026-03-29T15:00:00.000000000
                    YYYY-MM-dd hh:mm              | 2026-12-29 12:30                | 2026-12-29T12:30:00.000000000
                    yyyy-MM-dd HH:mm:ss.sss       | 2026-03-29 10:00:07.023         | 2026-03-29T10:00:07.023000000
                    yyyy-MM-dd HH:mm:ss           | 2026-03-29 10:00:00 UTC         | 2026-03-29T10:00:00.000000000
                    EEE MMM dd HH:mm:ss zzz yyyy  | Wed Jul 01 12:00:00 CEST 2026   | 2026-07-01T10:00:00.000000000
                    yyyy-MM-dd                    | 2026-07-01Z                     | 2026-07-01T00:00:00.000000000
                    yyyy-MM-dd                    | 2026-07-01T12:00:00.5+02:00     | 2026-07-01T10:00:00.500000000
                    yyyy-MM-dd HH:MM:SS           | 2026-03-29 10:05:07             | refused
                    dd.MM.yyyy                    | 3.4.2026                        | 2026-04-03T00:00:00.000000000
                    dd.MM.yyyy                    | 31.02.2026                      | refused
                    dd.MM.yyyy                    | 03.04.26                        | refused
                    dd/MM/yyyy                    | 03/29/2026                      | refused
                    yyyy-MM                       | 2026-03-12                      | refused
                    yyyy-MM-dd                    | 0001-01-01                      | 0001-01-01T00:00:00.000000000
                    yyyy-MM-dd                    | 1582-10-10                      | 1582-10-10T00:00:00.000000000
                    """)
    void textIsParsedExactly(String pattern, String text, String expected) {
        String actual;
        try {
            actual =
                    new TimestampPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS")
                            .format(new TimestampPattern(pattern).parse(text));
            assertThat(new TimestampPattern(pattern).parse(text)).isEqualTo(expected + "Z");
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining(pattern);
            actual = "refused";
        }
        assertThat(actual).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    TimestampConverter target.type=unix unix.precision=microseconds      | 1774778400123456  | 1774778400123456
                    TimestampConverter target.type=unix unix.precision=nanoseconds       | -1                | -1
                    TimestampConverter target.type=Timestamp unix.precision=microseconds | 1774778400123000  | 1774778400123
                    TimestampConverter target.type=Timestamp unix.precision=microseconds | 1774778400123456  | "2026-03-29T10:00:00.123456Z"
                    TimestampConverter target.type=Time unix.precision=microseconds      | 36000123456       | "10:00:00.123456"
                    TimestampConverter target.type=Timestamp unix.precision=seconds      | 17747784001234567 | out of range
                    TimestampConverter target.type=string format=YYYY-MM-dd'T'ss.S       | 1798502400005     | "2026-12-29T00.005"
                    Flatten delimiter=_                 | {"a":{"b":1},"a_b":2}    | two fields would have the name 'a_b'
                    Flatten delimiter=_                 | {"a":{"b":1},"a_b":null} | {"a_b":1}
                    ReplaceField renames=a:b            | {"a":1,"b":2}            | two fields would have the name 'b'
                    ReplaceField renames=a:b,b:a        | {"a":1,"b":2}            | {"b":1,"a":2}
                    ReplaceField renames=a:b exclude=b  | {"a":1,"b":2}            | {"b":1}
                    Cast spec=float32                   | 1e39                     | range of the floating-point type
                    """)
    void valueIsKeptOrRefused(String transform, String value, String expected) {
        String[] words = transform.split(" ", -1);
        var settings = new HashMap<>(Map.of("transforms", "t", "transforms.t.type", words[0]));
        for (int i = 1; i < words.length; i++) {
            String[] pair = words[i].split("=", 2);
            settings.put("transforms.t." + pair[0], pair[1]);
        }
        List<SettingFault> faults = new ArrayList<>();
        Transforms transforms = Transforms.of(new Settings(settings), faults);
        assertThat(faults).isEmpty();
        var record = new TransformedRecord("a", 0, 0, 0, null, value.getBytes(UTF_8), List.of());
        try {
            transforms.apply(record);
        } catch (IllegalArgumentException e) {
            assertThat(expected).contains(" ");
            assertThat(e).hasMessageContaining(expected);
            return;
        }
        assertThat(new String(Objects.requireNonNull(record.value()), UTF_8)).isEqualTo(expected);
    }
}
