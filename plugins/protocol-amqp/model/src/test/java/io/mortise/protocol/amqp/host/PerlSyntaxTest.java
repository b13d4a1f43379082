// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PerlSyntaxTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".*",
                "^(amq\\.gen.*|amq\\.default)$",
                "^[[:alpha:]_][[:alnum:]]*$",
                "[^[:space:]]",
                "[]a]",
                "[a\\[b]",
                "(?i)^orders",
                "(?-i:a)",
                "\\Q[a[b&&\\E",
                "a{2,3}",
                "^(?!internal\\.)"
            })
    void takesWhatMeansTheSameInBoth(String regex) {
        assertThatCode(() -> PerlSyntax.check("pattern", regex)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            value = {
                "[:alpha:]+ ~ write [[:alpha:]] for a POSIX character class",
                "[[:letters:]] ~ unknown POSIX character class [:letters:]",
                "[a[b] ~ write \\[ for a bracket within [a[b]",
                "[a-z&&b] ~ write &\\& within [a-z&&b]",
                "(?U)a ~ of the flags in (?U), only i, m, s and x are supported",
                "a(?d:b) ~ of the flags in (?d), only i, m, s and x are supported",
                "( ~ pattern should be a regular expression but got '('",
                "*a ~ pattern should be a regular expression but got '*a'"
            })
    void refusesWhatWouldSilentlyMeanSomethingElse(String regex, String fault) {
        assertThatThrownBy(() -> PerlSyntax.check("pattern", regex))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(fault);
    }
}
