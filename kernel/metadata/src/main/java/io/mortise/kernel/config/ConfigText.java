// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes the files of the configuration and the secrets to which they refer. */
public final class ConfigText {
    private static final String NOT_UTF_8 = "it is not UTF-8 text: save it as UTF-8";

    private ConfigText() {}

    /** Decodes UTF-8, or UTF-16 if a byte order mark says so. The mark is no part of the text. */
    public static String decoded(byte[] bytes) throws IOException {
        try (var reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            String text = reader.readAllAsString();
            // ASCII text in UTF-16 without a mark is valid UTF-8, with NUL between its characters.
            if (text.indexOf(0) >= 0) {
                throw new IOException(NOT_UTF_8);
            }
            return text;
        } catch (CharacterCodingException malformed) {
            throw new IOException(NOT_UTF_8, malformed);
        }
    }

    /**
     * Decodes like {@link #decoded(byte[])}, and falls back to ISO 8859-1. This suits PEM and
     * properties files, whose comments may have any encoding.
     */
    public static String decodedOrLatin1(byte[] bytes) {
        try {
            return decoded(bytes);
        } catch (IOException _) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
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
