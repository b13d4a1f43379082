// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;

final class SignatureFileTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aSignatureInBase64MayHaveAByteOrderMark(Charset charset) throws IOException {
        String signature = "A".repeat(86);
        Files.writeString(folder.resolve("my.jar.sig"), "\uFEFF" + signature + "\r\n", charset);

        assertThat(SignatureFile.query(folder.resolve("my.jar")))
                .isEqualTo("&signature=" + signature);
    }
}
