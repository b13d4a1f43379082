// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PolicyPatternTest {
    @ParameterizedTest
    @ValueSource(strings = {"^shop-", "^shop\\-.*", "^shop-(a|b)$", "^shop-[|]", "^shop-a?\\|"})
    void acceptsPatternsWithinThePrefix(String pattern) {
        assertThat(PolicyPattern.isConfinedTo(pattern, "shop-")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".*",
                "shop-",
                "^shop",
                "^shop-?",
                "^shop-{0}",
                "^shop-a|b",
                "^shop-[(]|b",
                "^shop-\\(|b",
                "^shop-\\Q(\\E|b"
            })
    void refusesPatternsThatMatchOtherNames(String pattern) {
        assertThat(PolicyPattern.isConfinedTo(pattern, "shop-")).isFalse();
    }

    @Test
    void theSuggestedPatternIsAccepted() {
        assertThat(PolicyPattern.isConfinedTo("^shop.", "shop.")).isFalse();
        assertThat(PolicyPattern.isConfinedTo(PolicyPattern.of("shop."), "shop.")).isTrue();
    }
}
