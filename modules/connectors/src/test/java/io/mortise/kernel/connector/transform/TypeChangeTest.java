// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.record.Header;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class TypeChangeTest {
    /** The header also has entries that are malformed or of a later version. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ReplaceField | renames   | a:x&y    | x%26y=decimal(9,2)&b/c=date[];unchanged
                    ReplaceField | exclude   | b        | a=decimal(9,2)
                    ExtractField | field     | b        | c=date[];unchanged
                    HoistField   | field     | h        | h/a=decimal(9,2)&h/b/c=date[];unchanged
                    Flatten      | delimiter | _        | a=decimal(9,2)&b_c=date[];unchanged
                    Cast         | spec      | a:string | b/c=date[];unchanged
                    MaskField    | fields    | a        | b/c=date[];unchanged
                    """)
    void typesFollowTheirFields(String type, String setting, String value, String expected) {
        var header =
                new Header(
                        FieldTypes.HEADER,
                        "a=decimal(9,2)&%=date&x&y=later&b/c=date[];unchanged".getBytes(UTF_8));
        var record =
                new TransformedRecord(
                        "t", 0, 0, 0, null, "{\"a\":1,\"b\":{}}".getBytes(UTF_8), List.of(header));
        var settings =
                new Settings(
                        Map.of(
                                "transforms",
                                "t",
                                "transforms.t.type",
                                type,
                                "transforms.t." + setting,
                                value));
        Transforms.of(settings, new ArrayList<>()).apply(record);
        assertThat(record.headers())
                .map(it -> new String(it.value(), UTF_8))
                .containsExactly(expected);
    }
}
