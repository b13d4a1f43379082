// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

class InputLinesTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileOfWindowsGivesItsLinesInUtf8(Charset encoding) throws Exception {
        var lines =
                new InputLines(
                        new ByteArrayInputStream("\ufeff21 °C\r\n\r\na\rb".getBytes(encoding)));

        assertThat(lines.next()).asString(UTF_8).isEqualTo("21 °C");
        assertThat(lines.hasBuffered()).isTrue();
        assertThat(lines.next()).isEmpty();
        assertThat(lines.next()).asString(UTF_8).isEqualTo("a\rb");
        assertThat(lines.next()).isNull();
    }

    @Test
    void otherEncodingsAreRefused() throws Exception {
        var lines = new InputLines(new ByteArrayInputStream("21 °C\n".getBytes(ISO_8859_1)));

        assertThatThrownBy(lines::next).isInstanceOf(CharacterCodingException.class);
    }
}
