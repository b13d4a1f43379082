// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

final class SecretNamesTest {
    @Test
    void similarNamesGetDifferentVariables() {
        List<String> users = List.of("ann@acme", "a-b", "a_b", "A.B", "张", "李");
        var names = new SecretNames("PASSWORD", users);

        assertThat(names.reference("ann@acme")).isEqualTo("${env:PASSWORD_ANN_ACME}");
        assertThat(users.stream().map(names::reference))
                .doesNotHaveDuplicates()
                .allMatch(it -> it.matches("\\$\\{env:PASSWORD(_[A-Z0-9]+)+}"));
    }

    @Test
    void nameWithoutAsciiLettersGetsItsOwnVariable() {
        assertThat(new SecretNames("PASSWORD", List.of("张")).reference("张"))
                .matches("\\$\\{env:PASSWORD_[0-9A-F]{8}}");
    }
}
