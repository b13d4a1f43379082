// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;

/** Decodes the files of the configuration and the secrets to which they refer. */
public final class ConfigText {
    private ConfigText() {}

    /** Decodes UTF-8, or UTF-16 if a byte order mark says so. The mark is no part of the text. */
    public static String decoded(byte[] bytes) throws IOException {
        try (var reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            return reader.readAllAsString();
        } catch (CharacterCodingException malformed) {
            throw new IOException("it is not UTF-8 text: save it as UTF-8", malformed);
        }
    }

    static String decoded(String file, byte[] bytes) throws ConfigException {
        try {
            return decoded(bytes);
        } catch (IOException malformed) {
            throw new ConfigException(file + ": " + malformed.getMessage());
        }
    }
}
