// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.io.IOException;

final class KeyReaderTest {
    private static final String KEYS =
            "{\"keys\": [{\"kty\": \"oct\", \"k\": \"%s\"}]}\r\n".formatted("A".repeat(43));

    @Test
    void readsKeysAfterAByteOrderMark() throws IOException {
        assertThat(KeyReader.read("\uFEFF" + KEYS, true).keys()).hasSize(1);
    }

    @Test
    void namesTheEncodingOfAFileInUtf16() {
        assertThatThrownBy(() -> KeyReader.read(new String(KEYS.getBytes(UTF_16), UTF_8), true))
                .hasMessageContaining("key in UTF-8");
    }
}
