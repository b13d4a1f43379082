// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the edge cases of functions for which DuckDB is no reference. */
class FunctionsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    format_time(parse_time('2026-10-25 02:30', 'Europe/Berlin')) | 2026-10-25T00:30:00Z
                    format_time(parse_time('2026-03-29 02:30', 'Europe/Berlin')) | 2026-03-29T01:30:00Z
                    parse_time('1970-01-01T01:00:00.5+0100', 'Asia/Tokyo') | 500
                    parse_time('1970-01-01', '-01:00') | 3600000
                    parse_time('19700101000001250', '%Y%m%d%H%M%S%g') | 1250
                    parse_time('1970-01-01 00:00:01.25', '%Y-%m-%d %H:%M:%S.%f') | 1250
                    parse_time('01/JAN/70 05:30 +0530', '%d/%b/%y %H:%M %z') | 0
                    parse_time('01/Jan/70 05:30 +05:30', '%d/%b/%y %H:%M %z') | 0
                    parse_time('1970-001 1 pm', '%Y-%j %-I %p') | 46800000
                    format_time(5, '%S.%g %z %%') | 00.005 +0000 %
                    date_part('dow', '2026-03-29T00:00:00Z') | 0
                    div(-9223372036854775808, -1) | 9223372036854775808
                    div(7.9, 2) | 3
                    shift_left(255, 56) | 18374686479671623680
                    base64_bytes('-_8') | [251,255]
                    topic_matches('a', 'a/#') AND NOT topic_matches('a', 'a/+') AND NOT topic_matches('$a', '#') | true
                    """)
    void computes(String expression, String result) throws Exception {
        var run =
                new QueryRun(
                        "SELECT * FROM input",
                        "output.value=" + expression,
                        "errors.tolerance=none");
        assertThat(run.send(1, "").values("out")).containsExactly(result);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    parse_time('2026-02-30', '%Y-%m-%d') ; valid date
                    parse_time('2026-02-03 04', '%Y-%m-%d %I') ; needs %p
                    format_time(1, key) ; time zone
                    parse_json('{} x') ; not JSON
                    from_base64('/w==') ; not UTF-8
                    from_base64('a*') ; not base64
                    to_base64(json_array(256)) ; 0 to 255
                    shift_left(1, 64) ; 0 to 63
                    regexp_replace(payload_text, 'a*b|a', '', 'g') ; passes over the text
                    NULL ; output.value is NULL
                    """)
    void rejects(String expression, String reason) throws Exception {
        var run = new QueryRun("SELECT * FROM input", "output.value=" + expression);
        assertThat(run.send(1, "a".repeat(5_000)).rejections())
                .singleElement()
                .asString()
                .contains(reason);
    }
}
