// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LogTextTest {
    @Test
    void controlCharactersAreReplacedAndLettersAreKept() {
        assertThat(LogText.printable("Köln\r\nINFO\0\033[2J\205")).isEqualTo("Köln??INFO??[2J?");
    }
}
