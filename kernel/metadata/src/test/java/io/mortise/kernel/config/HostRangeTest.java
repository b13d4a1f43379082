// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Objects;

final class HostRangeTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.0/8, 127.9.9.9, 128.0.0.0",
        "10.0.0.8/29, 10.0.0.15, 10.0.0.16",
        "0.0.0.0/0, 255.1.1.1, ::1",
        "::ffff:10.0.0.0/104, 10.9.9.9, 11.0.0.0",
        "2001:db8::/33, 2001:db8:7fff::, 2001:db8:8000::",
        "::/0, 2001:db8::, 1.1.1.1"
    })
    void holdsWhatBeginsAlike(String network, String inside, String outside) {
        HostRange range = Objects.requireNonNull(HostRange.parse(network));
        assertThat(range.contains(inside)).isTrue();
        assertThat(range.contains(outside)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "::/129", "*", "/8"})
    void isNothingElse(String text) {
        assertThat(HostRange.parse(text)).isNull();
    }

    @Test
    void aMappedNetworkIsNoShorterThanTheMapping() {
        assertThat(HostRange.parse("::ffff:10.0.0.0/8")).isNull();
    }
}
