// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;

final class ShutdownSafeLoggingTest {
    private static final String PATTERN = "java.util.logging.FileHandler.pattern";

    private final ShutdownSafeLogging manager = new ShutdownSafeLogging();

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsAFileWithAByteOrderMark(Charset charset) throws IOException {
        String text = "\uFEFF" + PATTERN + " = /logs/süd/日志\r\n";

        manager.readConfiguration(new ByteArrayInputStream(text.getBytes(charset)));

        assertThat(manager.getProperty(PATTERN)).isEqualTo("/logs/süd/日志");
    }

    @Test
    void readsTheEncodingOfTheJdk() throws IOException {
        String text = PATTERN + " = /logs/süd\n";

        manager.readConfiguration(new ByteArrayInputStream(text.getBytes(ISO_8859_1)));

        assertThat(manager.getProperty(PATTERN)).isEqualTo("/logs/süd");
    }
}
